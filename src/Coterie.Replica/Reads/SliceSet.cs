using Coterie.Model.Reads;

namespace Coterie.Replica.Reads;

/// <summary>A read command's slices, as offsets into its bytes, for iteration in both directions and search. Reused across reads.</summary>
internal sealed class SliceSet
{
    private readonly List<(Range Start, Range End)> _slices = [];

    /// <summary>Single-row slices that replace the command's slices; null if the command's own are used.</summary>
    private List<(byte[] Start, byte[] End)>? _rows;

    public int Count => _rows?.Count ?? _slices.Count;

    public void Load(ReadCommandReader command)
    {
        _slices.Clear();
        while (command.NextSlice(out var start, out var end))
        {
            _slices.Add((start, end));
        }
    }

    /// <summary>Replaces the slices with the given rows, whose entry keys must be in order.</summary>
    public void Load(IEnumerable<byte[]> rows) => _rows = [.. rows.Select(static row => (row, (byte[])[.. row, 0x00]))];

    public ReadOnlySpan<byte> Start(in ReadCommandReader command, int index) => _rows is null ? command.Bytes(_slices[index].Start) : _rows[index].Start;

    public ReadOnlySpan<byte> End(in ReadCommandReader command, int index) => _rows is null ? command.Bytes(_slices[index].End) : _rows[index].End;

    public bool Contains(in ReadCommandReader command, ReadOnlySpan<byte> rowKey)
    {
        var index = FirstEndingAfter(command, rowKey);
        return index < Count && Start(command, index).SequenceCompareTo(rowKey) <= 0;
    }

    /// <summary>Whether any row of a slice may lie in <c>start ≤ key &lt; end</c>.</summary>
    public bool Overlaps(in ReadCommandReader command, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        var index = FirstEndingAfter(command, start);
        return index < Count && Start(command, index).SequenceCompareTo(end) < 0;
    }

    private int FirstEndingAfter(in ReadCommandReader command, ReadOnlySpan<byte> key)
    {
        int low = 0, high = Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (End(command, middle).SequenceCompareTo(key) <= 0)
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
}
