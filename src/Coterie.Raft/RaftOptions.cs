namespace Coterie.Raft;

/// <summary>Raft's timeouts and limits. Times are in ticks, which the core's owner supplies at a steady rate; sizes are in bytes.</summary>
public sealed record RaftOptions
{
    /// <summary>The minimum election timeout. A follower waits one to two times this long for a leader, then campaigns.</summary>
    public int ElectionTicks { get; init; } = 12;

    public int HeartbeatTicks { get; init; } = 2;

    /// <summary>The maximum delay of an election after the connection to the leader is lost. The delay is random, to avoid split votes.</summary>
    public int SuspicionTicks { get; init; } = 4;

    /// <summary>The maximum size of the entries in one message. A single larger entry is still sent.</summary>
    public int MessageBytesMax { get; init; } = 512 * 1024;

    /// <summary>The maximum number of unanswered append messages per follower.</summary>
    public int InFlightMax { get; init; } = 64;

    /// <summary>The size of uncommitted entries above which the leader refuses proposals.</summary>
    public int UncommittedBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>The maximum size of the committed entries that are handed out for applying at a time.</summary>
    public int ApplyBytesMax { get; init; } = 1024 * 1024;

    /// <summary>The maximum number of reads that wait for the leader to confirm its leadership.</summary>
    public int PendingReadsMax { get; init; } = 100_000;
}
