using Coterie.Cli.Cql;
using Coterie.Host.Admin.Findings;

namespace Coterie.Cli.Status;

/// <summary>Prints the Raft groups of the leader-based keyspaces: one line for all healthy ones, and a row for each other.</summary>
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

        Console.WriteLine(Summary(groups));
        if (groups.Where(static group => !IsHealthy(group)).Select(Row).ToList() is [_, ..] rows)
        {
            ResultTable.Write(
                ResultTable.CreateConsole(!Console.IsOutputRedirected),
                [("group", false), ("leader", false), ("followers", false), ("up to date", true)],
                rows);
        }
    }

    public static string Summary(IReadOnlyList<GroupView> groups)
    {
        var healthy = groups.Where(IsHealthy).ToList();
        var leaders = healthy.Select(static group => group.Leader!).Order(StringComparer.Ordinal);
        return $"Raft groups of leader-based keyspaces: {healthy.Count} of {groups.Count} healthy"
            + (healthy.Count > 0 ? $", led by {FindingText.List(leaders)}" : "")
            + (healthy.Count < groups.Count ? ". A group takes writes while a majority of its members is up." : "");
    }

    public static string[] Row(GroupView group) =>
    [
        group.Id,
        group.Leader ?? "none",
        string.Join('\n', Remarks(group).Where(member => member.Name != group.Leader).Select(static member => member.Name + member.Remark)),
        $"{Remarks(group).Count(static member => member.Remark is null)} of {group.Members.Count}",
    ];

    private static bool IsHealthy(GroupView group) =>
        group.Leader is not null && Remarks(group).All(static member => member.Remark is null);

    /// <summary>Each member with the reason why it is not up to date, or with null if it is.</summary>
    private static IEnumerable<(string Name, string? Remark)> Remarks(GroupView group) =>
        group.Members.Zip(group.Applied, (name, applied) => (name, (group.Committed - applied) switch
        {
            null => " (no answer)",
            _ when group.Recovering.Contains(name) => " (recovering lost data)",
            > NormalLagMax and var lag => $" ({lag} log entries behind)",
            _ => null,
        }));
}
