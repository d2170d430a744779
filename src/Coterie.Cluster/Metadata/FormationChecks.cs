using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>What formation makes of the answers to its hellos. Pure. All problems are told at once.</summary>
internal static class FormationChecks
{
    /// <summary>Problems that no waiting will solve, among this node and those that have answered.</summary>
    public static List<string> Problems(FormationSettings settings, IReadOnlyList<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        var problems = new List<string>();
        foreach (var (address, hello) in answers)
        {
            if (!settings.Joins && hello.ClusterId != Model.Ids.ClusterId.None && !hello.KnowsReceiver && hello.MemberThere is null)
            {
                problems.Add(
                    $"{address} belongs to the cluster '{hello.ClusterName}' ({hello.ClusterId}), which was formed without this node "
                    + $"({settings.Self.Id}): start it with --join {address} to join that cluster.");
                continue;
            }

            if (!hello.Node.PeerAddress.Equals(address))
            {
                problems.Add($"The node at {address} calls itself {hello.Node.PeerAddress}: the initial list must name it as it names itself.");
            }

            // A list is for forming a cluster: one that is there may have members at other addresses by now.
            if (!settings.Joins && hello.ClusterId == Model.Ids.ClusterId.None && hello.InitialList != settings.ListHash)
            {
                problems.Add($"{address} was started with a different initial list from this node: all nodes need the same list, in the same order.");
            }

            if (hello.ClusterName != settings.ClusterName)
            {
                problems.Add($"{address} was started with the cluster name '{hello.ClusterName}', this node with '{settings.ClusterName}'.");
            }
        }

        var all = answers.Select(answer => (answer.Address, answer.Hello.Node.Id)).Append((Address: settings.Self.PeerAddress, settings.Self.Id));
        foreach (var twins in all.GroupBy(node => node.Id).Where(group => group.Count() > 1))
        {
            problems.Add($"{string.Join(" and ", twins.Select(node => node.Address))} have the same node id, {twins.Key}: one runs on a copy of the other's data.");
        }

        return problems;
    }

    /// <summary>
    /// The member that this node was before it lost its store: a cluster knows one at its peer address. Whether that one answers elsewhere, at an address that the
    /// cluster does not have yet, is to be asked. Null: none.
    /// </summary>
    public static NodeId? LostIdentity(IReadOnlyList<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        foreach (var (_, hello) in answers)
        {
            if (hello.ClusterId != Model.Ids.ClusterId.None && !hello.KnowsReceiver && hello.MemberThere is { } member)
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>
    /// Those that have been members of a cluster and lost their stores, this node among them. One is enough that no cluster is formed: there was one, with data
    /// that its members may still hold or that an operator may restore, and a new one under its name and addresses would take its place without a word.
    /// </summary>
    public static List<IPEndPoint> FormerMembers(FormationSettings settings, IReadOnlyList<(IPEndPoint Address, HelloMessage Hello)> answers) =>
    [
        .. answers.Where(static answer => answer.Hello.HasBeenMember).Select(static answer => answer.Address)
            .Concat(settings.HasBeenMember ? [settings.Self.PeerAddress] : []),
    ];

    /// <summary>
    /// What the cluster knows this node as and what it is now must be the same, but for its addresses, which <see cref="AddressKeeper"/> has changed, and its rack, for which
    /// <see cref="Ring.RingKeeper"/> has its rows moved.
    /// </summary>
    public static List<string> MembershipProblems(FormationSettings settings, ClusterMetadata metadata)
    {
        var self = settings.Self;
        if (!metadata.Nodes.TryGetValue(self.Id, out var known))
        {
            return [$"This node ({self.Id}) is not a member of the cluster '{metadata.ClusterName}' ({metadata.ClusterId}) that its data belongs to. {new LeftClusterException().Message}"];
        }

        var problems = new List<string>();
        Compare("data centre", known.Datacenter, self.Datacenter, "Have it leave, then join the other data centre with an empty data directory");
        Compare("cluster name", metadata.ClusterName, settings.ClusterName, "It cannot be changed");
        if (metadata.FormatLevel < MembershipChange.Since)
        {
            Compare("rack", known.Rack, self.Rack, $"It can be changed from format level {MembershipChange.Since} on");
        }

        return problems;

        void Compare(string what, string before, string now, string advice)
        {
            if (before != now)
            {
                problems.Add($"The {what} of this node was {before} and is {now} now. {advice}.");
            }
        }
    }
}
