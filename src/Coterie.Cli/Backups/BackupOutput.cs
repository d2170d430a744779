using System.Globalization;
using System.Text.Json;
using Coterie.Backups.Catalog;
using Coterie.Cli.Cql;
using Coterie.Host.Backups;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Cli.Backups;

/// <summary>Prints the progress and results of <c>coterie backup</c>, as JSON or as text.</summary>
internal sealed class BackupOutput(bool json)
{
    private static readonly (string Name, bool RightAligned)[] Columns = [("node", false), ("linked", true), ("copied", true)];

    private static readonly (string Name, bool RightAligned)[] ListColumns =
        [("name", false), ("kind", false), ("began", false), ("ended", false), ("parts", true), ("size", true), ("state", false)];

    private readonly ProgressLines? _lines = json ? null : new();

    public void Watch(BackupProgress backup) => _lines?.Report(backup.Nodes.Count == 0
        ? "waiting for another backup to end"
        : $"{backup.Nodes.Count(static node => node.Done)} of {backup.Nodes.Count} nodes done, "
            + Share(backup.Nodes.Sum(static node => node.BytesLinked + node.BytesCopied), backup.Nodes.Sum(static node => node.Bytes)));

    public void Watch(VerifyProgress verify) => _lines?.Report($"read {Share(verify.BytesRead, verify.Bytes)}");

    public int Show(BackupList list, bool areDeleted)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(list, PartJson.Default.BackupList));
        }
        else if (areDeleted || list.Backups.Count == 0)
        {
            Console.WriteLine(areDeleted ? $"{list.Backups[0].Name} is deleted" : $"There is no backup in {list.Address}");
        }
        else
        {
            ResultTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), ListColumns, [.. list.Backups.Reverse().Select(RowOf)]);
            foreach (var table in list.Tables ?? [])
            {
                Console.WriteLine(table);
            }
        }

        return ExitCodes.Success;
    }

    public int Show(VerifyProgress verify)
    {
        var verdict = verify.Problems.Count == 0
            ? $"{verify.Backup} is complete and intact: {ByteSize.Describe(verify.BytesRead)} were read"
            : $"{(verify.Backup.Length > 0 ? verify.Backup : "The backup")} failed the check";
        Console.WriteLine(json
            ? JsonSerializer.Serialize(verify, PartJson.Default.VerifyProgress)
            : string.Join(Environment.NewLine, verify.Problems.Append(verdict)));
        return verify.Problems.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
    }

    /// <returns>The exit code: success only if the backup is certain to contain every earlier QUORUM write.</returns>
    public int Show(BackupProgress backup, Func<string, string> labelAt)
    {
        // A cluster without tables has no gaps, even if nothing was written.
        var isWritten = backup.Nodes.Any(static node => node.BytesCopied > 0);
        var isComplete = isWritten && backup.Gaps.Count == 0;
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(backup, BackupJson.Default.BackupProgress));
            return isComplete ? ExitCodes.Success : ExitCodes.Failure;
        }

        string[][] rows = [.. backup.Nodes.Where(static node => node.BytesCopied > 0)
            .Select(node => new[] { labelAt(node.Node), ByteSize.Describe(node.BytesLinked), ByteSize.Describe(node.BytesCopied) })];
        if (rows.Length > 0)
        {
            ResultTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), Columns, rows);
        }

        foreach (var node in backup.Nodes.Where(static node => node.Problem is not null))
        {
            Console.WriteLine($"{labelAt(node.Node)}: {node.Problem}");
        }

        foreach (var gap in isWritten ? backup.Gaps : [])
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"incomplete: {gap.Keyspace}{(gap.Table is null ? "" : "." + gap.Table)}, "
                    + $"tokens above {gap.After} up to {gap.End}: missing {string.Join(", ", gap.Missing.Select(labelAt))}"));
        }

        var promise = backup.Datacenter is { } only
            ? $"every leaderless write that was acknowledged at LOCAL_QUORUM in {only}, and may lack others"
            : backup.MissingDatacenters is { } missing
            ? $"every write that was acknowledged at QUORUM, but may lack those at LOCAL_QUORUM in {string.Join(", ", missing)}"
            : "every write that was acknowledged before it began";
        Console.WriteLine(isComplete ? $"{backup.Name} is complete: it has {promise}"
            : isWritten ? $"{backup.Name} is incomplete"
            : "No backup was made");
        return isComplete ? ExitCodes.Success : ExitCodes.Failure;
    }

    private static string Share(long done, long all) => ByteSize.Describe(done) + (all > done ? $" of {ByteSize.Describe(all)}" : "");

    private static string[] RowOf(BackupManifest backup) =>
    [
        backup.Name,
        JsonNamingPolicy.SnakeCaseLower.ConvertName(backup.Kind.ToString()),
        BackupSource.Describe(backup.Began),
        BackupSource.Describe(backup.Ended),
        backup.Parts.Count.ToString(CultureInfo.InvariantCulture),
        backup.Bytes > 0 ? ByteSize.Describe(backup.Bytes) : "",
        !backup.Complete ? "incomplete"
            : backup.Datacenter is { } only ? $"complete for {only}"
            : backup.MissingDatacenters is { } missing ? $"complete, without {string.Join(", ", missing)}"
            : "complete",
    ];
}
