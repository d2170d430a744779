using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// Computes the replicas of each token range exactly as Cassandra does, so that token-aware drivers, which do the same computation, send
/// requests to a replica. Immutable.
/// </summary>
/// <remarks>
/// A token t is owned by the node with the first token ≥ t, wrapping around. Both strategies walk the ring clockwise from there.
/// SimpleStrategy takes the next distinct nodes. NetworkTopologyStrategy fills each data centre up to its replication factor and skips
/// racks that are already used. With fewer racks than replicas, it accepts as many repeats as there are racks missing, in ring order.
/// (These are the rules of Cassandra's <c>org.apache.cassandra.locator</c>.)
/// In addition, a machine gets a second replica only when every machine has one. With enough racks, that changes nothing.
/// </remarks>
public sealed class Placement
{
    private readonly List<Quota> _quotas;

    /// <param name="nodes">The members. Those without tokens get no replicas.</param>
    /// <param name="strategy">The keyspace's replication strategy.</param>
    public Placement(IEnumerable<NodeInfo> nodes, ReplicationStrategy strategy)
    {
        Ring = [.. nodes.SelectMany(static node => node.Tokens.Select(token => (token, node))).OrderBy(static pair => pair.token).ThenBy(static pair => pair.node.Id)];
        var members = Ring.Select(static place => place.Node).DistinctBy(static node => node.Id).ToList();
        _quotas = strategy switch
        {
            SimpleStrategy { ReplicationFactor: var factor } => [new Quota(null, Math.Min(factor, members.Count), RackRepeats: factor)],
            NetworkTopologyStrategy topology =>
            [
                .. topology.ReplicationFactors.Select(pair =>
                    Quota.Of(pair.Key, pair.Value, members.FindAll(node => node.Datacenter == pair.Key))),
            ],
            _ => throw new InvalidOperationException($"The strategy {strategy.GetType().Name} is not known."),
        };
    }

    /// <summary>Every token with its node, in token order.</summary>
    public ImmutableArray<(Token Token, NodeInfo Node)> Ring { get; }

    /// <summary>The index in <see cref="Ring"/> of the entry that owns the token.</summary>
    public int PlaceOf(Token token) => token.FindRange(Ring.AsSpan(), static place => place.Token) is var at && at < Ring.Length ? at : 0;

    /// <summary>The replicas of the range that ends at this ring index, in placement order.</summary>
    public List<NodeInfo> ReplicasAt(int place)
    {
        var quotas = _quotas.ConvertAll(static quota => new OpenQuota(quota));
        var chosen = new List<NodeInfo>();

        // The first walk fills all quotas, unless nodes share machines. The second walk of a round matters only while the nodes of a
        // machine change their rack one by one.
        for (var perMachine = 1; quotas.Exists(static quota => !quota.IsFull); perMachine++)
        {
            Walk(place, quotas, chosen, perMachine, mindsRacks: true);
            Walk(place, quotas, chosen, perMachine, mindsRacks: false);
        }

        return chosen;
    }

    /// <summary>Goes round the ring once at most, and adds the nodes that the quotas accept.</summary>
    /// <param name="perMachine">The most replicas that a machine may have.</param>
    private void Walk(int start, List<OpenQuota> quotas, List<NodeInfo> chosen, int perMachine, bool mindsRacks)
    {
        var open = quotas.Count(static quota => !quota.IsFull);
        for (var step = 0; step < Ring.Length && open > 0; step++)
        {
            var node = Ring[(start + step) % Ring.Length].Node;
            if (QuotaOf(node, quotas) is { IsFull: false } quota && HasRoom(node, chosen, perMachine) && quota.TryTake(node, mindsRacks))
            {
                chosen.Add(node);
                open -= quota.IsFull ? 1 : 0;
            }
        }
    }

    private static OpenQuota? QuotaOf(NodeInfo node, List<OpenQuota> quotas)
    {
        foreach (var quota in quotas)
        {
            if (quota.Covers(node))
            {
                return quota;
            }
        }

        return null;
    }

    /// <summary>Whether the node is not chosen yet, and its machine has fewer replicas than the limit.</summary>
    private static bool HasRoom(NodeInfo node, List<NodeInfo> chosen, int perMachine)
    {
        foreach (var other in chosen)
        {
            if (other.Id == node.Id || (other.Machine == node.Machine && --perMachine == 0))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The replica quota of one data centre, the same for every range.</summary>
    /// <param name="Datacenter">Null for SimpleStrategy, whose one quota covers all nodes.</param>
    /// <param name="Replicas">The replication factor, capped at the node count.</param>
    /// <param name="RackRepeats">How many replicas may share a rack with an earlier one.</param>
    private sealed record Quota(string? Datacenter, int Replicas, int RackRepeats)
    {
        public static Quota Of(string datacenter, int factor, List<NodeInfo> members) =>
            new(datacenter, Math.Min(factor, members.Count), factor - members.Select(static node => node.Rack).Distinct(StringComparer.Ordinal).Count());
    }

    /// <summary>The unfilled part of a quota while the replicas of one range are chosen.</summary>
    private sealed class OpenQuota(Quota quota)
    {
        private readonly HashSet<string> _racksMet = new(StringComparer.Ordinal);
        private int _left = quota.Replicas;
        private int _rackRepeatsLeft = quota.RackRepeats;

        public bool IsFull => _left <= 0;

        public bool Covers(NodeInfo node) => quota.Datacenter is null || quota.Datacenter == node.Datacenter;

        public bool TryTake(NodeInfo node, bool mindsRacks)
        {
            if (!_racksMet.Add(node.Rack) && _rackRepeatsLeft-- <= 0 && mindsRacks)
            {
                return false;
            }

            _left--;
            return true;
        }
    }
}
