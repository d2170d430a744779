using System.Net;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>Validates the hello replies received during bootstrap. Does no I/O, and reports all problems at once.</summary>
internal static class BootstrapChecks
{
    /// <summary>Finds the configuration errors, in this node and those that replied, that waiting cannot resolve.</summary>
    public static List<string> Problems(BootstrapSettings settings, IReadOnlyList<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        var problems = new List<string>();
        foreach (var (address, hello) in answers)
        {
            if (Denial(settings, address, hello) is { } denial)
            {
                problems.Add(denial);
                continue;
            }

            if (!hello.Node.PeerAddress.Equals(address))
            {
                problems.Add($"The node at {address} calls itself {hello.Node.PeerAddress}: the initial list must name it as it names itself.");
            }

            // The initial list matters only for bootstrap: members of an existing cluster may have changed their addresses.
            var areFounders = !settings.Joins && !settings.FurtherNodes.Contains(address);
            if (areFounders && hello.ClusterId == Model.Ids.ClusterId.None && hello.InitialList != settings.ListHash)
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

    /// <summary>Describes a reply from a cluster that has no such member as this node, if this node may not join; otherwise null.</summary>
    public static string? Denial(BootstrapSettings settings, IPEndPoint address, HelloMessage hello)
    {
        // Without names in the cluster, this node could be a member that lost both its store and its address.
        var mayJoin = settings.Joins || !settings.FurtherNodes.IsEmpty || (settings.Self.Name, hello.Node.Name) is (not null, not null);
        return mayJoin || hello.ClusterId == Model.Ids.ClusterId.None || hello.HasPlaceForReceiver
            ? null
            : $"{address} belongs to the cluster '{hello.ClusterName}' ({hello.ClusterId}), which was formed without this node "
                + $"({settings.Self.Id}): start it with --join {address} to join that cluster.";
    }

    /// <summary>The member that an empty node would be. A named node never becomes a member with another name.</summary>
    public static NodeId? IdentityOf(NodeInfo empty, ClusterMetadata metadata) => metadata.MemberWith(empty.Name)
        ?? (metadata.MemberAt(empty.PeerAddress) is { } there && (empty.Name is null || metadata.Nodes[there].Name is null) ? there : null);

    /// <summary>
    /// Returns this node's id from before it lost its store, if a cluster lists its name or peer address; otherwise null. The caller
    /// must still check whether that member is running at a new address that the cluster does not know yet.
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
    /// Returns the nodes, possibly including this one, that were cluster members and lost their stores. Any such node prevents bootstrap: a
    /// new cluster would silently replace the old one, whose data may still be on its members or be restored by an operator.
    /// </summary>
    public static List<IPEndPoint> FormerMembers(BootstrapSettings settings, IReadOnlyList<(IPEndPoint Address, HelloMessage Hello)> answers) =>
    [
        .. answers.Where(static answer => answer.Hello.HasBeenMember).Select(static answer => answer.Address)
            .Concat(settings.HasBeenMember ? [settings.Self.PeerAddress] : []),
    ];

    /// <summary>
    /// Checks that this node's configuration matches its metadata record. Only the addresses (updated by <see cref="AddressUpdater"/>) and
    /// the rack (for which <see cref="Ring.Moves.RangeMover"/> moves the data) may differ.
    /// </summary>
    /// <exception cref="LeftClusterException">The metadata no longer lists this node.</exception>
    public static List<string> MembershipProblems(BootstrapSettings settings, ClusterMetadata metadata)
    {
        var self = settings.Self;
        var known = metadata.Nodes.GetValueOrDefault(self.Id) ?? throw new LeftClusterException();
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
