namespace Coterie.Repair;

public sealed record RepairOptions
{
    /// <summary>Whether background anti-entropy runs. <c>coterie repair</c> works either way.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>The interval between comparisons of a table's ranges with one peer.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The pause after a failed comparison.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The pause before retrying a comparison that a range move is waiting for. It is short, as the peer may just be one step behind.</summary>
    public TimeSpan AwaitedRetryPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long to let a returning peer receive its hints before comparing with it.</summary>
    public TimeSpan PauseAfterReturn { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The rate limit of this node's background repairs, in entries read per second on both sides together.</summary>
    public int RowsPerSecond { get; init; } = 20_000;

    /// <summary>The timeout of one request between the two replicas.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
