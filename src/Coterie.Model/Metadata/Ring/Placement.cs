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
/// </remarks>
public sealed class Placement
{
    private readonly ReplicationStrategy _strategy;
    private readonly List<Quota> _quotas = [];

    /// <param name="nodes">The members. Those without tokens get no replicas.</param>
    /// <param name="strategy">The keyspace's replication strategy.</param>
    public Placement(IEnumerable<NodeInfo> nodes, ReplicationStrategy strategy)
    {
        _strategy = strategy;
        Ring = [.. nodes.SelectMany(static node => node.Tokens.Select(token => (token, node))).OrderBy(static pair => pair.token).ThenBy(static pair => pair.node.Id)];
        if (strategy is NetworkTopologyStrategy topology)
        {
            var members = Ring.Select(static place => place.Node).DistinctBy(static node => node.Id).ToLookup(static node => node.Datacenter, StringComparer.Ordinal);
            _quotas = [.. topology.ReplicationFactors.Select(pair => Quota.Of(pair.Key, pair.Value, [.. members[pair.Key]]))];
        }
    }

    /// <summary>Every token with its node, in token order.</summary>
    public ImmutableArray<(Token Token, NodeInfo Node)> Ring { get; }

    /// <summary>The index in <see cref="Ring"/> of the entry that owns the token.</summary>
    public int PlaceOf(Token token) => token.FindRange(Ring.AsSpan(), static place => place.Token) is var at && at < Ring.Length ? at : 0;

    /// <summary>The replicas of the range that ends at this ring index, in placement order.</summary>
    public List<NodeInfo> ReplicasAt(int place) => _strategy switch
    {
        SimpleStrategy simple => Next(place, simple.ReplicationFactor),
        NetworkTopologyStrategy => NextByDatacenter(place),
        _ => throw new InvalidOperationException($"The strategy {_strategy.GetType().Name} is not known."),
    };

    private List<NodeInfo> Next(int start, int count)
    {
        var chosen = new List<NodeInfo>(count);
        for (var step = 0; step < Ring.Length && chosen.Count < count; step++)
        {
            var node = Ring[(start + step) % Ring.Length].Node;
            if (!Has(chosen, node))
            {
                chosen.Add(node);
            }
        }

        return chosen;
    }

    private List<NodeInfo> NextByDatacenter(int start)
    {
        var quotas = _quotas.ConvertAll(static quota => new OpenQuota(quota));
        var open = quotas.Count(static quota => !quota.IsFull);
        var chosen = new List<NodeInfo>();
        for (var step = 0; step < Ring.Length && open > 0; step++)
        {
            var node = Ring[(start + step) % Ring.Length].Node;
            if (quotas.Find(quota => quota.Datacenter == node.Datacenter) is { IsFull: false } quota && !Has(chosen, node) && quota.TryTake(node))
            {
                chosen.Add(node);
                open -= quota.IsFull ? 1 : 0;
            }
        }

        return chosen;
    }

    private static bool Has(List<NodeInfo> chosen, NodeInfo node) => chosen.Exists(other => other.Id == node.Id);

    /// <summary>The replica quota of one data centre, the same for every range.</summary>
    /// <param name="Replicas">The replication factor, capped at the data centre's node count.</param>
    /// <param name="RackRepeats">How many replicas may share a rack with an earlier one.</param>
    private sealed record Quota(string Datacenter, int Replicas, int RackRepeats)
    {
        public static Quota Of(string datacenter, int factor, IReadOnlyList<NodeInfo> members) =>
            new(datacenter, Math.Min(factor, members.Count), factor - members.Select(static node => node.Rack).Distinct(StringComparer.Ordinal).Count());
    }

    /// <summary>The unfilled part of a data centre's quota during one walk of the ring.</summary>
    private sealed class OpenQuota(Quota quota)
    {
        private readonly HashSet<string> _racksMet = new(StringComparer.Ordinal);
        private int _left = quota.Replicas;
        private int _rackRepeatsLeft = quota.RackRepeats;

        public string Datacenter => quota.Datacenter;

        public bool IsFull => _left <= 0;

        public bool TryTake(NodeInfo node)
        {
            if (!_racksMet.Add(node.Rack) && _rackRepeatsLeft-- <= 0)
            {
                return false;
            }

            _left--;
            return true;
        }
    }
}
