using System.Collections.Immutable;

namespace Coterie.Repair.Exchanges;

/// <summary>Thread-safe statistics of repair exchanges. Byte counts include the frame headers between the two nodes.</summary>
public sealed class ExchangeFigures
{
    private long _rangesCompared;
    private long _rangesEqual;
    private long _rowsRead;
    private long _rowsDifferent;
    private long _rowsSent;
    private long _bytesSent;
    private long _leavesWrong;
    private ImmutableSortedSet<NodeId> _suspects = [];

    /// <summary>Ranges of keys whose hashes were compared.</summary>
    public long RangesCompared => Volatile.Read(ref _rangesCompared);

    /// <summary>Compared ranges whose hashes were equal.</summary>
    public long RangesEqual => Volatile.Read(ref _rangesEqual);

    /// <summary>Entries read from the stores of both sides.</summary>
    public long RowsRead => Volatile.Read(ref _rowsRead);

    /// <summary>Rows that differed, whether they were sent or, in a dry run, not.</summary>
    public long RowsDifferent => Volatile.Read(ref _rowsDifferent);

    /// <summary>Rows sent in either direction.</summary>
    public long RowsSent => Volatile.Read(ref _rowsSent);

    /// <summary>Bytes of all messages between the two nodes.</summary>
    public long BytesSent => Volatile.Read(ref _bytesSent);

    /// <summary>Summed leaves whose replicas had got the same writes, but had different rows.</summary>
    public long LeavesWrong => Volatile.Read(ref _leavesWrong);

    /// <summary>The replicas that may have caused <see cref="LeavesWrong"/>.</summary>
    internal IReadOnlySet<NodeId> Suspects => Volatile.Read(ref _suspects);

    /// <summary>The increase from <paramref name="before"/> to <paramref name="after"/>.</summary>
    internal static ExchangeFigures Difference(ExchangeFigures after, ExchangeFigures before)
    {
        var difference = new ExchangeFigures();
        difference.Add(after);
        difference.Count(-before.RangesCompared, -before.RangesEqual, -before.RowsRead, -before.RowsDifferent, -before.RowsSent, -before.BytesSent);
        difference._leavesWrong -= before.LeavesWrong;
        return difference;
    }

    public void Add(ExchangeFigures other)
    {
        ArgumentNullException.ThrowIfNull(other);
        Count(other.RangesCompared, other.RangesEqual, other.RowsRead, other.RowsDifferent, other.RowsSent, other.BytesSent);
        Interlocked.Add(ref _leavesWrong, other.LeavesWrong);
    }

    internal void AddWrongLeaf(List<NodeId> suspects)
    {
        Interlocked.Increment(ref _leavesWrong);
        ImmutableInterlocked.Update(ref _suspects, known => known.Union(suspects));
    }

    internal void Count(long rangesCompared = 0, long rangesEqual = 0, long rowsRead = 0, long rowsDifferent = 0, long rowsSent = 0, long bytesSent = 0)
    {
        Interlocked.Add(ref _rangesCompared, rangesCompared);
        Interlocked.Add(ref _rangesEqual, rangesEqual);
        Interlocked.Add(ref _rowsRead, rowsRead);
        Interlocked.Add(ref _rowsDifferent, rowsDifferent);
        Interlocked.Add(ref _rowsSent, rowsSent);
        Interlocked.Add(ref _bytesSent, bytesSent);
    }
}
