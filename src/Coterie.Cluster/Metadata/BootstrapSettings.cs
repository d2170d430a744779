using System.Buffers;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata;

/// <summary>The bootstrap settings, identical on every node except for <paramref name="Self"/>.</summary>
/// <param name="Self">This node as it is configured, without tokens.</param>
/// <param name="ClusterName">The name that drivers see.</param>
/// <param name="InitialNodes">The names or peer addresses of all initial members, in the same order on every node.</param>
public sealed record BootstrapSettings(NodeInfo Self, string ClusterName, ImmutableArray<EndPoint> InitialNodes)
{
    /// <summary>Further peers, which join after the bootstrap. A cluster is bootstrapped only if they answer as empty too.</summary>
    public ImmutableArray<EndPoint> FurtherNodes { get; init; } = [];

    /// <summary>Whether the operator asked for a new cluster, even if an older one lists this node.</summary>
    public bool FormsNewCluster { get; init; }

    /// <summary>Whether this node was a member and lost its store. If so, it only rejoins, and never bootstraps a cluster.</summary>
    public bool HasBeenMember { get; init; }

    /// <summary>The member whose store was taken out of service in this data directory. An empty node resumes it at any address.</summary>
    public NodeId? FormerMember { get; init; }

    /// <summary>Whether this node joins an existing cluster instead of bootstrapping one.</summary>
    public bool Joins { get; init; }

    /// <summary>The id or address of a permanently lost node that this one replaces when it joins; empty for none.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>The ids or addresses of nodes on this node's machine, with commas. It matters only when the node joins.</summary>
    public string Beside { get; init; } = "";

    /// <summary>The nodes that vote on the first metadata entry, except other nodes that are known only by name.</summary>
    public ImmutableArray<IPEndPoint> InitialVoters => [.. InitialNodes.Take(Limits.VotersMax).Select(WithOwnAddress).OfType<IPEndPoint>()];

    internal ImmutableArray<EndPoint> AllNodes => InitialNodes.AddRange(FurtherNodes);

    /// <summary>Returns these settings with each name replaced by its address, if one is known.</summary>
    internal BootstrapSettings Resolved(NameResolver names)
    {
        return this with { InitialNodes = [.. InitialNodes.Select(Resolve)], FurtherNodes = [.. FurtherNodes.Select(Resolve)] };

        EndPoint Resolve(EndPoint node) => WithOwnAddress(node) is MemberName name ? names.Resolve(name) ?? node : WithOwnAddress(node);
    }

    /// <summary>
    /// The nodes to send a hello to in this round. In a large cluster, only the voters contact all nodes and propose the bootstrap; the
    /// others contact the voters plus one more node per round, in case no voter replies any more.
    /// </summary>
    internal ImmutableArray<EndPoint> HelloTargets(int round)
    {
        ImmutableArray<EndPoint> voters = [.. InitialNodes.Take(Limits.VotersMax)];
        var greeted = InitialNodes.Length <= WatchPlan.FullMeshMax || voters.Contains(Self.PeerAddress)
            ? AllNodes
            : voters.Add(InitialNodes[voters.Length + ((InitialNodes.IndexOf(Self.PeerAddress) + round) % (InitialNodes.Length - voters.Length))]);
        return greeted.Remove(Self.PeerAddress);
    }

    /// <summary>An order-sensitive hash of the initial list's addresses, which nodes compare to check that their lists match.</summary>
    internal Guid ListHash
    {
        get
        {
            var writer = new ArrayBufferWriter<byte>();
            foreach (var address in InitialNodes.OfType<IPEndPoint>())
            {
                writer.WriteEndPoint(address);
            }

            return new Guid(XxHash128.Hash(writer.WrittenSpan), bigEndian: true);
        }
    }

    /// <summary>Validates the initial list.</summary>
    internal IEnumerable<string> Problems()
    {
        if (InitialNodes.Length > Limits.NodesMax)
        {
            yield return $"The initial list names {InitialNodes.Length} nodes; at most {Limits.NodesMax} are allowed.";
        }

        if (InitialNodes.Distinct().Count() != InitialNodes.Length)
        {
            yield return "The initial list names an address twice.";
        }

        if (!Joins && !InitialNodes.Select(WithOwnAddress).Contains(Self.PeerAddress))
        {
            yield return $"The initial list does not name this node's own peer address, {Self.PeerAddress}.";
        }

        if (!Joins && HasBeenMember && AllNodes.Length == 1)
        {
            yield return "This node has been the only member of a cluster, and its store is gone: restore it, or ask for a new cluster to be formed without its data.";
        }

        if (Joins && InitialNodes.IsEmpty)
        {
            yield return "This node has no data, and Join names no other node: restore its data, or form a new cluster with InitialNodes.";
        }
    }

    private EndPoint WithOwnAddress(EndPoint node) => node.Equals(Self.Name) ? Self.PeerAddress : node;
}
