using System.Globalization;
using System.Text.Json;
using Coterie.Cli.Cql;
using Coterie.Host.Backups;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Cli.Backups;

/// <summary>Prints the result of a backup, as JSON or as text.</summary>
internal static class BackupOutput
{
    private static readonly (string Name, bool RightAligned)[] Columns = [("node", false), ("linked", true), ("copied", true)];

    /// <returns>The exit code: success only if the backup is certain to contain every earlier QUORUM write.</returns>
    public static int Show(BackupProgress backup, bool json, Func<string, string> labelAt)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(backup, BackupJson.Default.BackupProgress));
            return backup.Gaps.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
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

        foreach (var gap in backup.Gaps)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"incomplete: {gap.Keyspace}{(gap.Table is null ? "" : "." + gap.Table)}, "
                    + $"tokens above {gap.After} up to {gap.End}: missing {string.Join(", ", gap.Missing.Select(labelAt))}"));
        }

        Console.WriteLine(backup.Gaps.Count == 0 ? $"{backup.Name} is complete: it has every write that was acknowledged before it began" : $"{backup.Name} is incomplete");
        return backup.Gaps.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
    }
}
