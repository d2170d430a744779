using Coterie.Model.Keys;
using Coterie.Model.Reads;

namespace Coterie.Replica.Reads.Tombstones;

/// <summary>
/// An immutable interval tree of a partition's range tombstones, to find those that cover given rows without a scan. It is stored in an
/// array, with a short list of recent additions.
/// </summary>
/// <remarks>Invariant: nodes are sorted by start. The middle of each subarray is a subtree's root, and stores its greatest end.</remarks>
internal sealed class RangeTree
{
    private const int RecentMax = 64;

    private readonly Node[] _nodes;
    private readonly Node[] _recent = [];

    /// <param name="ranges">Range tombstones with valid keys.</param>
    public RangeTree(IEnumerable<RangeDeletion> ranges)
    {
        _nodes = [.. ranges.Select(static range => new Node(range))];
        Array.Sort(_nodes, static (left, right) => left.Start.SequenceCompareTo(right.Start));
        SetGreatestEnds(0, _nodes.Length);
    }

    private RangeTree(Node[] nodes, Node[] recent) => (_nodes, _recent) = (nodes, recent);

    public int Count => _nodes.Length + _recent.Length;

    /// <summary>Returns a copy with one more tombstone; null if one with the same bounds exists and would have to be merged.</summary>
    public RangeTree? With(RangeDeletion range)
    {
        var added = new Node(range);
        if (Array.Exists(_recent, added.IsOfSameRows) || HasSameRows(added))
        {
            return null;
        }

        return _recent.Length < RecentMax
            ? new RangeTree(_nodes, [.. _recent, added])
            : new RangeTree(_nodes.Concat(_recent).Append(added).Select(static node => node.Range));
    }

    /// <summary>Adds the tombstones that overlap <c>start ≤ key &lt; end</c> to the list.</summary>
    public void AddOverlapping(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, List<RangeDeletion> destination)
    {
        Visit(0, _nodes.Length, start, end, destination);
        foreach (var node in _recent)
        {
            if (node.Start.SequenceCompareTo(end) < 0 && node.End.SequenceCompareTo(start) > 0)
            {
                destination.Add(node.Range);
            }
        }
    }

    private bool HasSameRows(Node sought)
    {
        int low = 0, high = _nodes.Length;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = _nodes[middle].Start.SequenceCompareTo(sought.Start) < 0 ? (middle + 1, high) : (low, middle);
        }

        for (; low < _nodes.Length && _nodes[low].Start.SequenceEqual(sought.Start); low++)
        {
            if (sought.IsOfSameRows(_nodes[low]))
            {
                return true;
            }
        }

        return false;
    }

    private void Visit(int low, int high, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, List<RangeDeletion> destination)
    {
        if (low == high)
        {
            return;
        }

        var middle = (low + high) / 2;
        var node = _nodes[middle];
        if (node.GreatestEnd.AsSpan().SequenceCompareTo(start) <= 0)
        {
            return;
        }

        Visit(low, middle, start, end, destination);
        if (node.Start.SequenceCompareTo(end) >= 0)
        {
            return;
        }

        if (node.End.SequenceCompareTo(start) > 0)
        {
            destination.Add(node.Range);
        }

        Visit(middle + 1, high, start, end, destination);
    }

    private byte[] SetGreatestEnds(int low, int high)
    {
        if (low == high)
        {
            return [];
        }

        var middle = (low + high) / 2;
        var (left, right) = (SetGreatestEnds(low, middle), SetGreatestEnds(middle + 1, high));
        var greatest = left.AsSpan().SequenceCompareTo(right) < 0 ? right : left;
        var own = _nodes[middle].End;
        return _nodes[middle].GreatestEnd = own.SequenceCompareTo(greatest) > 0 ? own.ToArray() : greatest;
    }

    private sealed class Node
    {
        private readonly int _endAt;

        public Node(RangeDeletion range)
        {
            Range = range;
            EntryKey.ReadRangeTombstone(range.EntryKey.Span, out _, out var end);
            _endAt = range.EntryKey.Length - end.Length;
        }

        public bool IsOfSameRows(Node other) => Range.EntryKey.Span.SequenceEqual(other.Range.EntryKey.Span);

        public RangeDeletion Range { get; }

        public byte[] GreatestEnd { get; set; } = [];

        public ReadOnlySpan<byte> Start => Range.EntryKey.Span[EntryKey.RangeStartAt.._endAt];

        public ReadOnlySpan<byte> End => Range.EntryKey.Span[_endAt..];
    }
}
