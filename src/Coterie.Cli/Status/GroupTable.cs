using Coterie.Cli.Cql;

namespace Coterie.Cli.Status;

/// <summary>Prints one row for each Raft group of the leader-based keyspaces.</summary>
internal static class GroupTable
{
    /// <summary>The members are asked at different moments, so under load they always differ by a few log entries.</summary>
    private const int NormalLagMax = 100;

    public static void Show(IReadOnlyList<GroupView> groups)
    {
        if (groups.Count == 0)
        {
            return;
        }

        Console.WriteLine("Leader-based keyspaces are kept by Raft groups. A group takes writes while a majority of its members is up.");
        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [("group", false), ("leader", false), ("followers", false), ("up to date", true)],
            [.. groups.Select(Row)]);
    }

    public static string[] Row(GroupView group) =>
    [
        group.Id,
        group.Leader ?? "none",
        string.Join('\n', group.Members.Zip(group.Applied).Where(member => member.First != group.Leader)
            .Select(member => member.First + Remark(group.Committed - member.Second))),
        $"{group.Applied.Count(applied => group.Committed - applied <= NormalLagMax)} of {group.Members.Count}",
    ];

    private static string Remark(long? lag) => lag switch
    {
        null => " (no answer)",
        > NormalLagMax => $" ({lag} log entries behind)",
        _ => "",
    };
}
