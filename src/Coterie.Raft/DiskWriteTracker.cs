namespace Coterie.Raft;

/// <summary>Tracks what of Raft's persistent state is on disk. One write is in flight at a time, and it batches all unwritten changes.</summary>
internal sealed class DiskWriteTracker(RaftLog log, HardState state)
{
    private LogPosition? _writing;
    private int _ticksOfWrite;
    private int _ticksOfLastWrite;

    /// <summary>The term and vote that are on disk, or will be once the write in flight completes.</summary>
    public HardState State { get; private set; } = state;

    public bool IsWriting { get; private set; }

    /// <summary>How long the last write took, or the one in flight has taken if that is longer.</summary>
    public int WriteTicks => Math.Max(_ticksOfWrite, _ticksOfLastWrite);

    public void Tick() => _ticksOfWrite += IsWriting ? 1 : 0;

    /// <summary>Returns the next disk write, or null if nothing has changed.</summary>
    public RaftWrite? TakeWrite(HardState state)
    {
        if (state == State && log.Stable == log.LastIndex)
        {
            return null;
        }

        var write = new RaftWrite(state == State ? null : state, log.Unstable());
        State = state;
        _writing = write.Last;
        IsWriting = true;
        return write;
    }

    public void Written()
    {
        Check.That(IsWriting);
        IsWriting = false;
        (_ticksOfLastWrite, _ticksOfWrite) = (_ticksOfWrite, 0);
        if (_writing is { } last)
        {
            log.SetStable(last);
            _writing = null;
        }
    }
}
