using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>The state of a Raft group, combined from the status reports of its members.</summary>
/// <param name="Members">The members, in order of node id.</param>
/// <param name="Leader">The leader in the highest known term, or null if no member claims to lead in it.</param>
/// <param name="Term">The highest term of any member.</param>
/// <param name="Committed">The highest commit index of any member.</param>
/// <param name="Applied">Each member's applied index, in the order of <paramref name="Members"/>; null if it does not respond.</param>
internal sealed record GroupView(string Id, IReadOnlyList<string> Members, string? Leader, long Term, long Committed, IReadOnlyList<long?> Applied)
{
    /// <summary>The members that are recovering lost data. Their copies may be incomplete, whatever their applied index is.</summary>
    public IReadOnlyList<string> Recovering { get; init; } = [];

    public static IReadOnlyList<GroupView> Of(IReadOnlyList<NodeView> views, Func<PeerReport, string> nameOf)
    {
        var names = views.ToDictionary(static view => view.Node.Id, view => nameOf(view.Node), StringComparer.Ordinal);
        var leaders = new GroupLeaders(views.Select(static view => view.Report).OfType<StatusReport>());
        var recovering = views.Where(static view => view.Report?.Incomplete > 0).Select(view => nameOf(view.Node)).ToList();
        return
        [
            .. from view in views
               where view.Report is not null
               from one in view.Report!.Groups
               group (view.Node.Id, Group: one) by one.Id into members
               orderby members.Key
               let reports = members.ToDictionary(static one => one.Id, static one => one.Group, StringComparer.Ordinal)
               let state = Of(members.Key, reports, leaders, names)
               select state with { Recovering = [.. state.Members.Intersect(recovering)] },
        ];
    }

    private static GroupView Of(string id, Dictionary<string, GroupReport> reports, GroupLeaders leaders, Dictionary<string, string> names)
    {
        var members = reports.Values.First().Members;
        var leader = reports.FirstOrDefault(one => leaders.Leads(one.Value)).Key;
        return new GroupView(
            id,
            [.. members.Select(member => names.GetValueOrDefault(member, member))],
            leader is null ? null : names[leader],
            reports.Values.Max(static one => one.Term),
            reports.Values.Max(static one => one.Committed),
            [.. members.Select(member => reports.TryGetValue(member, out var report) ? report.Applied : (long?)null)]);
    }
}
