namespace Coterie.Raft.Tests.Harness;

/// <summary>One member: its disk and, while it runs, its core and its operations in progress.</summary>
internal sealed class SimulatedMember(int id, Membership first)
{
    private int _ticksOfWrite;
    private int _ticksOfSlowestWrite;

    public int Id { get; } = id;

    public SimulatedDisk Disk { get; set; } = new(first);

    /// <summary>Null while the member is down.</summary>
    public RaftCore? Core { get; set; }

    public bool IsPaused { get; set; }

    public bool IsRunning => Core is not null && !IsPaused;

    public Machine Machine { get; set; }

    public RaftWrite? Writing
    {
        get;
        set => (field, _ticksOfWrite) = (value, 0);
    }

    public List<RaftMessage> AfterWriting { get; } = [];

    public RaftFetch? Fetch { get; set; }

    /// <summary>The term and commit index that the other members reported after this one lost its disk.</summary>
    public (long Term, long Committed)? Answer { get; set; }

    /// <summary>Whether the member stops being passive once its next write is durable.</summary>
    public bool EndsPassive { get; set; }

    /// <summary>The lowest index that each read must see, by read id.</summary>
    public Dictionary<long, long> ReadFloors { get; } = [];

    public List<ConfirmedRead> ConfirmedReads { get; } = [];

    public List<long> RefusedReads { get; } = [];

    /// <summary>For each peer, this member's ticks since it last heard from that peer.</summary>
    public int[] TicksSinceHeard { get; } = new int[9];

    /// <summary>The last index handed to the state machine since the member started.</summary>
    public long GivenOut { get; set; }

    public Membership SeenMembership { get; set; } = first;

    public long SeenCommitted { get; set; }

    public long SeenLeaderTerm { get; set; }

    public (LogPosition Last, LogPosition Before) SeenLog { get; set; }

    public override string ToString() => Core is not { } core
        ? $"{Id} down"
        : $"{Id} {core.Role} term {core.Term} leader {core.Leader} log {core.Log.Before}..{core.Log.Last} stable {core.Log.Stable} committed {core.Log.Committed} applied {Machine.Applied}"
            + (Writing is null ? "" : " writing") + (Fetch is null ? "" : " fetching") + (core.IsPassive ? " passive" : "");

    /// <summary>Counts a tick against the write in flight, and returns the ticks of the slowest write so far.</summary>
    public int CountWriteTick() => _ticksOfSlowestWrite = Math.Max(_ticksOfSlowestWrite, Writing is null ? 0 : ++_ticksOfWrite);
}
