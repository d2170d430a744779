using Coterie.Host.Configuration;
using Coterie.Model.Schema;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// Finds the weak points of a cluster's layout. A healthy cluster can have them too, so they are reported as advice and not as problems.
/// </summary>
internal static class LayoutAdvice
{
    /// <summary>A node counts as overloaded if it stores more than this multiple of its data centre's mean.</summary>
    private const double Overload = 1.2;

    /// <summary>The most cores that are recommended for one node. One thread commits its writes, so it cannot use many more.</summary>
    private const int CoresOfNodeMax = 6;

    /// <summary>The advice for provisional factors. It names no ALTER KEYSPACE, which would keep them from rising.</summary>
    private const string AddMachines =
        "The copies rise to three by themselves, once a data centre has three healthy machines and each of its disks has room for them.";

    public static IEnumerable<Finding> Of(ClusterSurvey survey) => OfPlacement(survey).Concat(UnusedCores(survey));

    private static IEnumerable<Finding> UnusedCores(ClusterSurvey survey) =>
        from one in survey.Answering
        where one.Report.Cores >= 2 * CoresOfNodeMax
        let nodes = survey.Members.Count(other => other.Peer.MachineId == one.Member.Peer.MachineId)
        group one.Member by (Cores: one.Report.Cores!.Value, Nodes: nodes) into same
        let advised = Math.Min(MachineSettings.NodesMax, ((same.Key.Cores * same.Key.Nodes) + CoresOfNodeMax - 1) / CoresOfNodeMax)
        where advised > same.Key.Nodes
        select new Finding
        {
            Kind = FindingKinds.UnusedCores,
            Effect = $"Writes cannot use most cores of {List(same)}",
            Cause = $"{(same.Count() == 1 ? "it has" : "each has")} {same.Key.Cores}, and one thread commits all writes of a node",
            Next = $"Run one node for every four to six cores: set `Nodes` to {advised}, and restart one machine at a time. "
                + "Each node needs 1 GB of memory, so raise a container's limit first, or choose fewer.",
        };

    private static IEnumerable<Finding> OfPlacement(ClusterSurvey survey)
    {
        var datacenters = survey.Members.Where(static member => member.Peer is { Removed: false, Membership: Membership.Member })
            .GroupBy(static member => member.Peer.Datacenter).OrderBy(static same => same.Key, StringComparer.Ordinal).ToList();
        if (survey.Placement is not { } placement || survey.Newest!.Moving is not null)
        {
            return [];
        }

        var losses = datacenters.Count > 1 ? datacenters.Select(same => LossOf(survey, placement, same.Key)) : [];
        return losses.Concat(datacenters.Select(same => UnevenRacks(placement, same.Key, [.. same])))
            .Append(SharedMachines(survey, placement)).Append(OneCopy(placement, datacenters)).Append(TwoCopies(placement))
            .OfType<Finding>();
    }

    /// <summary>Finds keyspaces with one copy although there are nodes for more.</summary>
    private static Finding? OneCopy(PlacementReport placement, List<IGrouping<string, Member>> datacenters)
    {
        var single = (
            from layout in placement.Layouts
            where layout.Level == "QUORUM" && layout.Quorums.Any(static quorum => quorum.Nodes.Count == 1)
            from keyspace in layout.Keyspaces
            select (Keyspace: keyspace, Layout: layout)).OrderBy(static one => one.Keyspace, StringComparer.Ordinal).ToList();
        if (single.Count == 0 || datacenters.Sum(static members => members.Count()) < 2)
        {
            return null;
        }

        // The statement names every data centre that has rows, as ALTER KEYSPACE requires. It adds others only if these
        // have no second node, and asks for no more copies than there are nodes, which could make quorums impossible.
        var (example, itsLayout) = single.FirstOrDefault(one => IsChosen(placement, one.Keyspace), single[0]);
        var used = datacenters.FindAll(members => members.Any(member => itsLayout.ShareOf(member.Peer.Id) > 0));
        var factors = (used.Sum(static members => members.Count()) > 1 ? used : datacenters)
            .Select(static members => $"{CqlText.Text(members.Key)}: {Math.Min(3, members.Count())}");
        return new Finding
        {
            Kind = FindingKinds.OneCopy,
            Effect = $"The failure of one node would stop requests for {List(single.Select(static one => one.Keyspace))}, "
                + "and the loss of its disk would lose rows",
            Cause = "there is only one copy",
            Next = !IsChosen(placement, example) ? AddMachines
                : $"Raise the replication factor of each keyspace, as in `ALTER KEYSPACE {CqlText.Name(example)} "
                    + $"WITH replication = {{'class': 'NetworkTopologyStrategy', {string.Join(", ", factors)}}}`.",
        };
    }

    /// <summary>Finds keyspaces whose quorum is both of their copies, as can be left after the loss of a region.</summary>
    private static Finding? TwoCopies(PlacementReport placement)
    {
        var keyspaces = placement.Layouts
            .Where(static layout => layout.Level == "QUORUM" && layout.Quorums.Any(static quorum => quorum.Nodes.Count == 2))
            .SelectMany(static layout => layout.Keyspaces).Order(StringComparer.Ordinal).ToList();
        return keyspaces.Count == 0 ? null : new Finding
        {
            Kind = FindingKinds.TwoCopies,
            Effect = $"The failure of one node would stop QUORUM for {List(keyspaces)}",
            Cause = "there are only two copies, and a quorum needs both",
            Next = !keyspaces.Exists(keyspace => IsChosen(placement, keyspace)) ? AddMachines
                : "Keep three copies: add a node if there are only two, and raise the replication factor with `ALTER KEYSPACE`.",
        };
    }

    private static bool IsChosen(PlacementReport placement, string keyspace) => placement.Provisional?.Contains(keyspace) != true;

    private static Finding? SharedMachines(ClusterSurvey survey, PlacementReport placement)
    {
        var keyspaces = (
            from layout in placement.Layouts
            where layout.Quorums.Any(quorum => survey.MembersOf(quorum.Nodes).CountBy(MachineOf).Any(static copies => copies.Value > 1))
            from keyspace in layout.Keyspaces
            select keyspace).Order(StringComparer.Ordinal).ToList();
        return keyspaces.Count == 0 ? null : new Finding
        {
            Kind = FindingKinds.SharedMachine,
            Effect = $"The loss of one machine would take several copies of {List(keyspaces)}",
            Cause = "there are fewer machines than copies",
            Next = "Add machines until each copy has its own.",
        };

        static string MachineOf(Member member) => member.Peer.MachineId;
    }

    /// <summary>Says what would stop in the other data centres if this one were lost or cut off; null if nothing would.</summary>
    private static Finding? LossOf(ClusterSurvey survey, PlacementReport placement, string datacenter)
    {
        var layouts = placement.Layouts.Where(static layout => layout.Level == "QUORUM").ToList();
        var gone = KeyspacesWhere(quorum => Outside(quorum) == 0);
        var stopped = KeyspacesWhere(quorum => Outside(quorum) < quorum.Needed).Except(gone).ToList();
        var leaderless = stopped.Except(placement.LeaderBased).ToList();
        var leaderBased = stopped.Intersect(placement.LeaderBased).ToList();
        var hasVoters = Outside(placement.Voters) < placement.Voters.Needed;
        string?[] effects =
        [
            gone.Count > 0 ? $"all requests for some or all keys of {List(gone)}" : null,
            leaderBased.Count > 0 ? $"all writes to {List(leaderBased)}" : null,
            leaderless.Count > 0 ? $"QUORUM, SERIAL and feeds in {List(leaderless)}" : null,
            hasVoters ? "changes of the schema" : null,
        ];
        var what = gone.Count + stopped.Count == 0 ? "voters" : hasVoters ? "copies and of the voters" : "copies";
        return Array.TrueForAll(effects, static effect => effect is null) ? null : new Finding
        {
            Kind = FindingKinds.DatacenterNeeded,
            Effect = $"The loss of {datacenter} would stop {string.Join("; ", effects.OfType<string>())}",
            Cause = $"it has half or more of the {what}",
            Next = "To survive it, use three data centres, each with less than half of the nodes and copies. The third may be one node.",
        };

        int Outside(QuorumReport quorum) => survey.MembersOf(quorum.Nodes).Count(member => member.Peer.Datacenter != datacenter);

        List<string> KeyspacesWhere(Func<QuorumReport, bool> holds) =>
        [
            .. layouts.Where(layout => layout.Quorums.Any(holds)).SelectMany(static one => one.Keyspaces).Order(StringComparer.Ordinal),
        ];
    }

    private static Finding? UnevenRacks(PlacementReport placement, string datacenter, List<Member> members)
    {
        var racks = members.CountBy(static member => member.Peer.Rack).OrderBy(static rack => rack.Key, StringComparer.Ordinal).ToList();
        var machines = members.ToLookup(static member => member.Peer.MachineId, static member => member.Peer.Id);

        // Find the most overloaded node in a rack that has fewer nodes than the largest. Its machine as a whole must be overloaded
        // too: a machine with fewer nodes than the others stores more on each node, and uneven racks are not the cause of that.
        var worst = (
            from layout in placement.Layouts
            where layout.Level == "QUORUM" && racks.DistinctBy(static rack => rack.Value).Count() > 1
            let mean = members.Average(member => layout.ShareOf(member.Peer.Id))
            from member in members
            let share = layout.ShareOf(member.Peer.Id)
            where share > mean * Overload && racks.Single(rack => rack.Key == member.Peer.Rack).Value < racks.Max(static rack => rack.Value)
            where machines[member.Peer.MachineId].Sum(layout.ShareOf) > mean * members.Count / machines.Count * Overload
            orderby share / mean descending
            select (layout, member, share, mean)).FirstOrDefault();
        return worst.member is null ? null : new Finding
        {
            Kind = FindingKinds.UnevenRacks,
            Effect = $"{worst.member.Name} stores {Percent(worst.share)} of the rows of {List(worst.layout.Keyspaces)}, "
                + $"where an even share is {Percent(worst.mean)}",
            Cause =
                $"the racks of {datacenter} are uneven: {List(racks.Select(static rack => $"{rack.Key} has {Count(rack.Value, "node")}"))}",
            Next = "Add nodes until all racks have equally many. `coterie ring` shows what each node stores.",
        };
    }
}
