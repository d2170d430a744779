using System.Collections.Immutable;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>
/// A mutable ring on which tokens are added, removed and shifted. It tracks each node's share of the keys for replication factors 1 to 3.
/// <see cref="TokenPlan"/> uses it to search for a balanced ring.
/// </summary>
/// <remarks>
/// It reimplements the rules of <c>Placement</c>, because a plan evaluates millions of arcs. Ring fractions are doubles, always summed in
/// ring order and node id order, so that every machine gets the same results.
/// </remarks>
internal sealed class RingDraft
{
    private const int FactorMax = 3;

    /// <summary>A shorter arc is not split. Shifts can shrink one until it has no room for another token.</summary>
    private const double ArcMin = 1e-15;

    private static readonly double RingSize = Math.ScaleB(1, 64);

    private readonly List<(long Token, int Node)> _ring = [];
    private readonly int[] _datacenters;
    private readonly int[] _racks;
    private readonly int[] _machines;
    private readonly bool[] _present;
    private readonly bool[] _new;
    private readonly List<Rule> _rules = [];

    // How one more token changes each node's share: _whole is the change from the preceding arcs, and _split scales with the token's position in its arc.
    private readonly double[] _whole;
    private readonly double[] _split;
    private readonly List<int> _touched = [];

    /// <param name="nodes">The nodes in id order, later referred to by index. Those without tokens are not on the ring yet.</param>
    public RingDraft(IReadOnlyList<NodeInfo> nodes)
    {
        var datacenters = nodes.Select(node => node.Datacenter).Distinct().Order(StringComparer.Ordinal).ToList();
        var racks = nodes.Select(node => (node.Datacenter, node.Rack)).Distinct().ToList();
        _datacenters = [.. nodes.Select(node => datacenters.IndexOf(node.Datacenter))];
        _racks = [.. nodes.Select(node => racks.IndexOf((node.Datacenter, node.Rack)))];
        var machines = nodes.Select(node => node.Machine).Distinct().Index().ToDictionary(one => one.Item, one => one.Index);
        _machines = [.. nodes.Select(node => machines[node.Machine])];
        _present = [.. nodes.Select(node => !node.Tokens.IsEmpty)];
        _new = new bool[nodes.Count];
        _whole = new double[nodes.Count];
        _split = new double[nodes.Count];
        _ring.AddRange(nodes.SelectMany((node, i) => node.Tokens.Select(token => (token.Value, i))));
        _ring.Sort();

        for (var factor = 1; factor <= FactorMax; factor++)
        {
            _rules.Add(new Rule(-1, false, factor, nodes.Count));
            for (var datacenter = 0; datacenter < datacenters.Count; datacenter++)
            {
                // With one data centre and no racks to spread over, both strategies place replicas identically.
                var hasRacks = racks.Count(rack => rack.Datacenter == datacenters[datacenter]) > 1;
                if (datacenters.Count > 1 || (hasRacks && factor > 1))
                {
                    _rules.Add(new Rule(datacenter, hasRacks, factor, nodes.Count));
                }
            }
        }

        Measure();
    }

    /// <summary>The fraction of the ring that the node is the first replica of.</summary>
    public double Owned(int node) => _rules[0].Shares[node];

    public ImmutableArray<Token> TokensOf(int node) => [.. _ring.Where(place => place.Node == node).Select(place => new Token(place.Token))];

    /// <summary>The node's token with the smallest arc.</summary>
    public Token SmallestOf(int node) =>
        new(_ring[Enumerable.Range(0, _ring.Count).Where(index => _ring[index].Node == node).MinBy(ArcAt)].Token);

    /// <summary>The fraction of the ring between the previous token and this one.</summary>
    private double ArcAt(int index)
    {
        var arc = unchecked((ulong)(_ring[index].Token - _ring[index == 0 ? _ring.Count - 1 : index - 1].Token));
        return arc == 0 ? 1 : arc / RingSize;
    }

    /// <summary>The relative deviation of the node's share from its fair share, under whichever replication factor makes it largest.</summary>
    public double Distance(int node) => _rules.Max(rule => Math.Abs(rule.Excess(node)));

    /// <summary>The largest relative deviation of any node's share.</summary>
    public double Imbalance() => Enumerable.Range(0, _present.Length).Max(Distance);

    /// <summary>The sum of the squared relative deviations of all shares, which the planner minimizes.</summary>
    public double Unevenness() => _rules.Sum(rule => Enumerable.Range(0, _present.Length).Sum(node => rule.Excess(node) * rule.Excess(node)));

    /// <summary>How far the node's share is below its fair share, under whichever replication factor makes the shortfall largest.</summary>
    public double Shortage(int node) => -_rules.Min(rule => rule.Excess(node));

    /// <summary>All tokens as they are now, for <see cref="Restore"/>.</summary>
    public ImmutableArray<(long Token, int Node)> Save() => [.. _ring];

    public void Restore(ImmutableArray<(long Token, int Node)> saved)
    {
        _ring.Clear();
        _ring.AddRange(saved);
        Measure();
    }

    /// <summary>Adds a node to the ring, which changes the fair shares.</summary>
    public void Admit(int node)
    {
        _present[node] = _new[node] = true;
        Measure();
    }

    /// <summary>Gives the node this token, or the next free one, and returns the token used.</summary>
    public Token Put(Token token, int node)
    {
        var value = token.Value;
        var index = ~_ring.BinarySearch((value, -1));
        while (value == long.MinValue || (index < _ring.Count && _ring[index].Token == value))
        {
            value++;
            index = ~_ring.BinarySearch((value, -1));
        }

        _ring.Insert(index, (value, node));
        Account(index, 1);
        return new Token(value);
    }

    public void Remove(Token token, int node)
    {
        var index = _ring.BinarySearch((token.Value, node));
        Account(index, -1);
        _ring.RemoveAt(index);
    }

    /// <summary>Finds the best position for one more token of the node, which should then hold the given fraction of its fair share.</summary>
    /// <param name="tries">How many evenly spread arcs to sample. Sampling suffices, because a large ring has good positions everywhere.</param>
    public Token BestPlace(int node, double part, int tries)
    {
        var stride = 1 + (_ring.Count / tries);
        var best = (Cost: double.MaxValue, Index: 0, Where: 0.5);
        for (var index = _ring.Count % stride; index < _ring.Count; index += stride)
        {
            var (cost, where) = Try(index, node, part);
            if (cost < best.Cost && ArcAt(index) >= ArcMin)
            {
                best = (cost, index, where);
            }
        }

        var (token, _) = _ring[best.Index];
        return new Token(unchecked(token - (long)(ulong)((1 - best.Where) * ArcAt(best.Index) * RingSize)));
    }

    private (double Cost, double Where) Try(int index, int node, double part)
    {
        // The cost is quadratic in the position within the arc. Nodes far from their fair share weigh more. So does the node that gets the token, because it
        // takes data from many nodes and would otherwise accumulate their errors.
        double constant = 0, linear = 0, square = 0;
        foreach (var rule in _rules)
        {
            if (!rule.Concerns(_datacenters[node]))
            {
                continue;
            }

            Trace(rule, index, node);
            foreach (var other in _touched)
            {
                var (whole, split) = (_whole[other], _split[other]);
                _whole[other] = _split[other] = 0;
                if (whole != 0 || split != 0)
                {
                    var fair = rule.Fair[other];
                    var excess = rule.Shares[other] - (other == node ? fair * part : fair);
                    var weight = (other == node ? 3 : 1 + (400 * excess * excess / (fair * fair))) / (fair * fair);
                    constant += ((2 * excess) + whole) * whole * weight;
                    linear += 2 * (excess + whole) * split * weight;
                    square += split * split * weight;
                }
            }
        }

        var where = square == 0 ? 0.5 : Math.Clamp(-linear / (2 * square), 0.1, 0.9);
        return (constant + (((square * where) + linear) * where), where);
    }

    /// <summary>Computes the share changes if the node gets a token in the arc that ends at this index.</summary>
    private void Trace(Rule rule, int index, int node)
    {
        Span<int> replicas = stackalloc int[FactorMax];
        _touched.Clear();
        for (var back = 0; back < _ring.Count; back++)
        {
            var arc = index - back;
            arc += arc < 0 ? _ring.Count : 0;
            if (back > 0 && _ring[arc].Node == node)
            {
                return;
            }

            var after = replicas[..Walk(rule, arc, index, node, replicas)];
            if (!after.Contains(node))
            {
                return;
            }

            var length = ArcAt(arc);
            var changes = back == 0 ? _split : _whole;
            foreach (var other in after)
            {
                changes[other] += length;
                _touched.Add(other);
            }

            foreach (var other in replicas[..Walk(rule, arc, -1, -1, replicas)])
            {
                changes[other] -= length;
                _touched.Add(other);
            }
        }
    }

    /// <summary>Adds the contribution of the token at this index to the shares, or subtracts it.</summary>
    private void Account(int index, int sign)
    {
        // Remove the token temporarily, and compute the effect of inserting it.
        var place = _ring[index];
        var arc = ArcAt(index);
        _ring.RemoveAt(index);
        var next = index == _ring.Count ? 0 : index;
        if (_ring.Count > 0)
        {
            var where = arc / ArcAt(next);
            foreach (var rule in _rules)
            {
                if (rule.Concerns(_datacenters[place.Node]))
                {
                    Trace(rule, next, place.Node);
                    foreach (var node in _touched)
                    {
                        rule.Shares[node] += sign * (_whole[node] + (where * _split[node]));
                        _whole[node] = _split[node] = 0;
                    }
                }
            }
        }

        _ring.Insert(index, place);
    }

    /// <summary>
    /// Shifts tokens between their neighbours to even out shares that are more than <paramref name="tolerance"/> from the mean. Returns the
    /// fraction of the ring moved between existing nodes; data for new nodes has to move anyway.
    /// </summary>
    /// <param name="slides">The effect of shifting each token, from <see cref="Slides"/>.</param>
    /// <param name="worth">The minimum gain for which a token is shifted.</param>
    /// <param name="limit">The maximum fraction of the ring to move.</param>
    public double Slide((Rule Rule, int Node, int Sign)[][] slides, double tolerance, double worth, double limit)
    {
        var moved = 0.0;
        for (var index = 0; index < slides.Length && moved < limit; index++)
        {
            double slope = 0, curvature = 0;
            foreach (var (rule, node, sign) in slides[index])
            {
                var excess = rule.Excess(node);
                if (Math.Abs(excess) > tolerance)
                {
                    var scale = _rules[0].Fair[node] / rule.Fair[node];
                    slope += sign * (excess - (Math.Sign(excess) * tolerance)) * scale;
                    curvature += scale / rule.Fair[node];
                }
            }

            if (slope == 0 || Math.Abs(slope) < worth)
            {
                continue;
            }

            var way = Math.Clamp(-slope / curvature, -0.8 * ArcAt(index), 0.8 * ArcAt(index + 1 == _ring.Count ? 0 : index + 1));
            var (token, owner) = _ring[index];
            if (!_new[owner])
            {
                way = Math.Clamp(way, moved - limit, limit - moved);
            }

            var value = unchecked(token + (long)(way * RingSize));
            if (value == long.MinValue || value > token != way > 0)
            {
                // Token order must be preserved, so no token may cross the end of the ring.
                continue;
            }

            _ring[index] = (value, owner);
            moved += _new[owner] ? 0 : Math.Abs(way);
            foreach (var (rule, node, sign) in slides[index])
            {
                rule.Shares[node] += sign * way;
            }
        }

        return moved;
    }

    /// <summary>For each token, the shares that grow or shrink if it shifts forward. Valid until the token order changes.</summary>
    public (Rule Rule, int Node, int Sign)[][] Slides(bool onlyNew)
    {
        var slides = new (Rule, int, int)[_ring.Count][];
        Span<int> here = stackalloc int[FactorMax];
        Span<int> next = stackalloc int[FactorMax];
        var changes = new List<(Rule, int, int)>();
        for (var index = 0; index < slides.Length; index++)
        {
            changes.Clear();
            foreach (var rule in onlyNew && !_new[_ring[index].Node] ? [] : _rules)
            {
                var mine = here[..Walk(rule, index, -1, -1, here)];
                var others = next[..Walk(rule, index + 1 == _ring.Count ? 0 : index + 1, -1, -1, next)];
                for (var i = 0; i < mine.Length; i++)
                {
                    if (!others.Contains(mine[i]))
                    {
                        changes.Add((rule, mine[i], 1));
                    }

                    if (!mine.Contains(others[i]))
                    {
                        changes.Add((rule, others[i], -1));
                    }
                }
            }

            slides[index] = [.. changes];
        }

        return slides;
    }

    /// <summary>Recomputes every node's actual and fair share.</summary>
    public void Measure()
    {
        Span<int> replicas = stackalloc int[FactorMax];
        foreach (var rule in _rules)
        {
            var members = Enumerable.Range(0, _present.Length).Where(node => _present[node] && rule.Concerns(_datacenters[node])).ToList();
            var racks = members.CountBy(node => _racks[node]).ToList();
            var machines = members.CountBy(node => _machines[node]).ToDictionary();
            rule.Copies = Math.Min(rule.Factor, machines.Count);
            rule.RackRepeats = rule.Factor - racks.Count;
            Array.Clear(rule.Shares);
            for (var index = 0; index < _ring.Count; index++)
            {
                foreach (var node in replicas[..Walk(rule, index, -1, -1, replicas)])
                {
                    rule.Shares[node] += ArcAt(index);
                }
            }

            // Racks of different sizes cannot be balanced against each other, and neither can machines that each take one of several copies.
            var byRack = rule.HasRacks && racks.Any(rack => rack.Value != racks[0].Value);
            foreach (var peers in members.GroupBy(node => (byRack ? _racks[node] : _datacenters[node], rule.Copies > 1 ? machines[_machines[node]] : 0)))
            {
                var mean = peers.Sum(node => rule.Shares[node]) / peers.Count();
                foreach (var node in peers)
                {
                    rule.Fair[node] = mean > 0 ? mean : (double)rule.Copies / members.Count;
                }
            }
        }
    }

    /// <summary>
    /// Computes the replicas of the arc that ends at <paramref name="start"/>, as if <paramref name="guest"/> had a token just before index
    /// <paramref name="before"/>.
    /// </summary>
    private int Walk(Rule rule, int start, int before, int guest, Span<int> replicas)
    {
        var count = 0;
        var repeatsLeft = rule.RackRepeats;
        var index = start;
        for (var step = 0; step < _ring.Count && count < rule.Copies; step++)
        {
            if (index == before)
            {
                Meet(rule, guest, replicas, ref count, ref repeatsLeft);
                if (count == rule.Copies)
                {
                    break;
                }
            }

            Meet(rule, _ring[index].Node, replicas, ref count, ref repeatsLeft);
            index = index + 1 == _ring.Count ? 0 : index + 1;
        }

        return count;
    }

    private void Meet(Rule rule, int node, Span<int> replicas, ref int count, ref int repeatsLeft)
    {
        if (!rule.Concerns(_datacenters[node]))
        {
            return;
        }

        var isRepeat = false;
        for (var i = 0; i < count; i++)
        {
            if (_machines[replicas[i]] == _machines[node])
            {
                return;
            }

            isRepeat |= rule.HasRacks && _racks[replicas[i]] == _racks[node];
        }

        if (!isRepeat || repeatsLeft-- > 0)
        {
            replicas[count++] = node;
        }
    }

    /// <summary>One replication strategy with one factor. NetworkTopologyStrategy has a separate rule per data centre.</summary>
    internal sealed class Rule(int datacenter, bool hasRacks, int factor, int nodes)
    {
        public bool HasRacks => hasRacks;

        public int Factor => factor;

        /// <summary>The number of replicas per key: the replication factor, or the number of machines if that is smaller.</summary>
        /// <remarks>Further replicas, which share a machine, are not balanced.</remarks>
        public int Copies { get; set; }

        /// <summary>How many replicas may be placed on a rack that already has one.</summary>
        public int RackRepeats { get; set; }

        /// <summary>The fraction of the ring that each node stores.</summary>
        public double[] Shares { get; } = new double[nodes];

        /// <summary>The fraction that each node would store if it and its peers were perfectly balanced.</summary>
        public double[] Fair { get; } = new double[nodes];

        public bool Concerns(int other) => datacenter < 0 || datacenter == other;

        public double Excess(int node) => Fair[node] == 0 ? 0 : (Shares[node] / Fair[node]) - 1;
    }
}
