using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cli.Cql;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Snapshots;

/// <summary>Prints the nodes' responses to a snapshot request, as JSON or as text.</summary>
internal static class SnapshotOutput
{
    private static readonly (string Name, bool RightAligned)[] Columns = [("node", false), ("snapshot", false), ("taken", false), ("size", true), ("held", true)];

    public static void Show(SnapshotTask task, IReadOnlyList<NodeSnapshots> answers, bool json)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(answers, SnapshotOutputJson.Default.IReadOnlyListNodeSnapshots));
            return;
        }

        string[][] rows = [.. answers.SelectMany(static answer => answer.Snapshots, Row)];
        if (rows.Length > 0)
        {
            ResultTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), Columns, rows);
            Console.WriteLine("held: space that the node would free without the snapshot");
        }

        foreach (var answer in answers)
        {
            if (answer.Problem is not null)
            {
                Console.WriteLine($"{answer.Node}: {answer.Problem}");
            }
            else if (answer.Snapshots.Count == 0)
            {
                Console.WriteLine(task.IsClear ? $"{answer.Node}: {task.Name} was removed" : $"{answer.Node}: there are no snapshots");
            }
        }
    }

    private static string[] Row(NodeSnapshots answer, Host.Admin.Snapshots.SnapshotReport one) =>
    [
        answer.Node,
        one.Name,
        one.Made.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        ByteSize.Describe(one.Bytes),
        ByteSize.Describe(one.HeldBytes),
    ];
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(IReadOnlyList<NodeSnapshots>))]
internal sealed partial class SnapshotOutputJson : JsonSerializerContext;
