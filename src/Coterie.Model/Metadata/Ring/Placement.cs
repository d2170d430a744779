using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// Which nodes keep the keys of each arc of one ring, exactly as Cassandra places them, so that token-aware drivers, which compute
/// the same, send requests to a replica. Immutable.
/// </summary>
/// <remarks>
/// The owner of a token t is the node with the first token ≥ t, wrapping at the end of the ring. Both strategies walk the ring clockwise
/// from there. SimpleStrategy takes the next distinct nodes. NetworkTopologyStrategy fills each data centre named with its own number,
/// passing over a node whose rack it has met already, unless there are fewer racks than copies: then as many repeats are taken,
/// as they come, as there are racks too few. (The rules are those of Cassandra's <c>org.apache.cassandra.locator</c>.)
/// </remarks>
public sealed class Placement
{
    private readonly ReplicationStrategy _strategy;
    private readonly List<Quota> _quotas = [];

    /// <param name="nodes">Those without tokens keep nothing.</param>
    /// <param name="strategy">How many copies, and where.</param>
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

    /// <summary>In order of tokens: one element for each token of each node.</summary>
    public ImmutableArray<(Token Token, NodeInfo Node)> Ring { get; }

    /// <summary>The index in <see cref="Ring"/> of the place that owns the token.</summary>
    public int PlaceOf(Token token) => token.FindRange(Ring.AsSpan(), static place => place.Token) is var at && at < Ring.Length ? at : 0;

    /// <summary>The replicas of the arc that ends at a place of the ring, in placement order.</summary>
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

    /// <summary>What belongs into one data centre, wherever the walk begins.</summary>
    /// <param name="Replicas">No more than it has nodes.</param>
    /// <param name="RackRepeats">How many of them may be in a rack that has one already.</param>
    private sealed record Quota(string Datacenter, int Replicas, int RackRepeats)
    {
        public static Quota Of(string datacenter, int factor, IReadOnlyList<NodeInfo> members) =>
            new(datacenter, Math.Min(factor, members.Count), factor - members.Select(static node => node.Rack).Distinct(StringComparer.Ordinal).Count());
    }

    /// <summary>What is still to be placed in one data centre.</summary>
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
