using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Ring;

/// <summary>An immutable map from a keyspace's tokens to replicas for one epoch. Lookups are allocation-free binary searches.</summary>
/// <remarks>Invariant: <c>_ends</c> is strictly ascending, and <c>_sets[i]</c> keeps the tokens in (<c>_ends[i - 1]</c>, <c>_ends[i]</c>].</remarks>
public sealed class ReplicaMap
{
    private readonly long[] _ends;
    private readonly ReplicaSet[] _sets;
    private readonly ReplicaSet[] _writtenTo;
    private readonly ReplicaGroup[] _groups;
    private readonly IReadOnlyList<PlacedRange> _placed;

    private ReplicaMap(IReadOnlyList<PlacedRange> placed, ImmutableSortedSet<NodeId> gone, ReplicationStrategy strategy, ReplicationStrategy toCome, string localDatacenter)
    {
        _placed = placed;
        _ends = [.. placed.Select(static range => range.End.Value)];
        var sets = new KnownSets(strategy, toCome, localDatacenter);
        _sets = [.. placed.Select(range => sets.Of(range, isWrite: false))];
        _writtenTo = placed.Any(static range => range.Step is not null) ? [.. placed.Select(range => sets.Of(range, isWrite: true))] : _sets;
        ReplicationFactors = strategy.FactorsSeenFrom(localDatacenter);
        Ranges = InOrder(_ends, _sets);
        Groups = ReplicaGroup.Of(placed, gone);
        _groups = new ReplicaGroup[_ends.Length];
        foreach (var group in Groups)
        {
            foreach (var span in group.Ranges)
            {
                _groups.AsSpan(IndexOf(new Token(span.Start.Value + 1))..(IndexOf(span.End) + 1)).Fill(group);
            }
        }
    }

    /// <summary>The keyspace's replication factor in each data centre. SimpleStrategy's whole factor is listed under this node's data centre.</summary>
    public ImmutableSortedDictionary<string, int> ReplicationFactors { get; }

    /// <summary>All ranges in token order, covering each token once. Empty before bootstrap.</summary>
    public ImmutableArray<TokenRange> Ranges { get; }

    /// <summary>The ranges grouped by their replicas. Together they cover each token once.</summary>
    public ImmutableArray<ReplicaGroup> Groups { get; }

    public static ReplicaMap Create(ClusterMetadata metadata, KeyspaceSchema keyspace, string localDatacenter) =>
        new(PlacedRange.AllOf(metadata, keyspace), metadata.Ring.Gone, keyspace.Replication, metadata.Ring.Change?.ReplicationOf(keyspace) ?? keyspace.Replication, localDatacenter);

    /// <summary>Creates the map for a ring on which no ranges are moving.</summary>
    public static ReplicaMap Create(IEnumerable<NodeInfo> nodes, ReplicationStrategy strategy, string localDatacenter) =>
        new(PlacedRange.AllOf(nodes, strategy), [], strategy, strategy, localDatacenter);

    /// <summary>The replicas that serve the token; <see cref="ReplicaSet.Empty"/> before bootstrap.</summary>
    public ReplicaSet Lookup(Token token) => In(_sets, token);

    /// <summary>The replicas that receive writes for the token, including its future replicas.</summary>
    public ReplicaSet LookupForWrite(Token token) => In(_writtenTo, token);

    /// <summary>Whether the token is moving to other replicas.</summary>
    public bool IsMoving(Token token) => LookupForWrite(token) is var replicas && (replicas.Answering < replicas.Count || replicas.Present < replicas.Count);

    /// <summary>The token's replica group; null before bootstrap.</summary>
    public ReplicaGroup? GroupOf(Token token) => _ends.Length == 0 ? null : _groups[IndexOf(token)];

    /// <summary>For each node the fraction of the ring it is a replica of: the fractions add up to the number of copies.</summary>
    public ImmutableSortedDictionary<NodeId, double> Ownership()
    {
        var owned = new SortedDictionary<NodeId, double>();
        var start = Token.Minimum;
        foreach (var range in _placed)
        {
            var fraction = ((double)range.End.Value - start.Value) / Math.ScaleB(1, 64);
            start = range.End;
            foreach (var node in range.Present)
            {
                owned[node.Id] = owned.GetValueOrDefault(node.Id) + fraction;
            }
        }

        return owned.ToImmutableSortedDictionary();
    }

    private ReplicaSet In(ReplicaSet[] sets, Token token) => _ends.Length == 0 ? ReplicaSet.Empty : sets[IndexOf(token)];

    private int IndexOf(Token token)
    {
        var ends = _ends;
        var low = 0;
        var high = ends.Length - 1;
        while (low < high)
        {
            var middle = (int)((uint)(low + high) >> 1);
            if (ends[middle] < token.Value)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private static ImmutableArray<TokenRange> InOrder(long[] ends, ReplicaSet[] sets)
    {
        var ranges = ImmutableArray.CreateBuilder<TokenRange>(ends.Length);
        var start = Token.Minimum;
        for (var i = 0; i < ends.Length; i++)
        {
            var end = new Token(ends[i]);
            ranges.Add(new TokenRange(start, end, sets[i]));
            start = end;
        }

        return ranges.MoveToImmutable();
    }

    /// <summary>Interns replica sets, so that ranges with the same replicas in the same order and role share one instance.</summary>
    private sealed class KnownSets(ReplicationStrategy present, ReplicationStrategy toCome, string localDatacenter)
    {
        private readonly Dictionary<(string Role, GroupId? Group, NodeSequence Replicas), ReplicaSet> _sets = [];
        private readonly Dictionary<(ReplicaSet Present, ReplicaSet ToCome, bool IsJoint), ReplicaSet> _moving = [];

        public ReplicaSet Of(PlacedRange range, bool isWrite)
        {
            // If a range's move is suspended, its replicas were chosen under earlier replication factors, so take the factors from those replicas.
            var (strategy, role) = range.Tenure.HeldBack is null ? (present, "present") : (CopiesOf(range.Present, present), "held back");
            if (range.ToCome is null || (range.Step == RingStep.Filling && !isWrite))
            {
                return Of(range, range.Present, strategy, role);
            }

            // Without the absent nodes, there may be fewer replicas than the factors ask for. They count as in a range that is held back.
            var from = Of(range, range.Present, strategy, role);
            var to = range.Later is null
                ? Of(range, range.ToCome, toCome, "to come")
                : Of(range, range.ToCome, CopiesOf(range.ToCome, toCome), "interim");
            var isJoint = range.Step == RingStep.Joint;
            return _moving.TryGetValue((from, to, isJoint), out var set) ? set
                : _moving[(from, to, isJoint)] = ReplicaSet.Moving(from, to, isJoint, localDatacenter);
        }

        private ReplicaSet Of(PlacedRange range, IReadOnlyList<NodeInfo> replicas, ReplicationStrategy copies, string role)
        {
            var key = (role, range.Group?.Id, new NodeSequence(replicas));
            return _sets.TryGetValue(key, out var set) ? set
                : _sets[key] = new ReplicaSet([.. replicas.Select(static node => node.Id)], [.. replicas.Select(static node => node.Datacenter)], localDatacenter, copies, range.Group?.Id);
        }

        private static ReplicationStrategy CopiesOf(IReadOnlyList<NodeInfo> replicas, ReplicationStrategy kind) => kind is SimpleStrategy
            ? new SimpleStrategy(replicas.Count)
            : new NetworkTopologyStrategy(replicas.CountBy(static node => node.Datacenter).ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
