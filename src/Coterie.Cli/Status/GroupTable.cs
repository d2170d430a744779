using System.Globalization;
using Coterie.Cli.Cql;

namespace Coterie.Cli.Status;

/// <summary>Prints one row for each Raft group of the leader-based keyspaces, then a line for each member that lags.</summary>
internal static class GroupTable
{
    public static void Show(IReadOnlyList<GroupView> groups)
    {
        if (groups.Count == 0)
        {
            return;
        }

        Console.WriteLine("Raft groups of the leader-based keyspaces");
        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [("group", false), ("leader", false), ("term", true), ("followers", false), ("up to date", true)],
            [.. groups.Select(Row)]);
        foreach (var line in groups.SelectMany(Lags))
        {
            Console.WriteLine(line);
        }
    }

    public static string[] Row(GroupView group) =>
    [
        group.Id,
        group.Leader ?? "none",
        group.Term.ToString(CultureInfo.InvariantCulture),
        string.Join('\n', group.Members.Where(member => member != group.Leader)),
        $"{group.Applied.Count(applied => applied >= group.Committed)} of {group.Members.Count}",
    ];

    public static IEnumerable<string> Lags(GroupView group) =>
        group.Members.Zip(group.Applied)
            .Where(member => member.Second < group.Committed)
            .Select(member => $"{member.First} has applied {member.Second} of the {group.Committed} log entries of group {group.Id}");
}
