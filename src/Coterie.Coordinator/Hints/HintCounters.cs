namespace Coterie.Coordinator.Hints;

/// <summary>Statistics of hints and logged batches since startup. Any thread may update them; the metrics read them.</summary>
public sealed class HintCounters
{
    private readonly long[] _dropped = new long[(int)HintDrop.Moved + 1];

    /// <summary>Hints that were made durable.</summary>
    public Counter Stored { get; } = new();

    /// <summary>Hints that their target replica has acknowledged.</summary>
    public Counter Replayed { get; } = new();

    public Counter ReplayedBytes { get; } = new();

    /// <summary>Hint deliveries that were not acknowledged and will be retried.</summary>
    public Counter Unanswered { get; } = new();

    /// <summary>Logged batches over several partitions that were made durable before they were sent.</summary>
    public Counter BatchesStored { get; } = new();

    /// <summary>Logged batches that were rejected unsent because they could not be made durable.</summary>
    public Counter BatchesRefused { get; } = new();

    /// <summary>Interrupted batches that this node finished from its batch log.</summary>
    public Counter BatchesReplayed { get; } = new();

    /// <summary>Batches that were dropped because they were damaged, or old and refused by all replicas.</summary>
    public Counter BatchesDropped { get; } = new();

    /// <summary>Batches replayed so late that no replica accepted one of their mutations. Not counted as replayed.</summary>
    public Counter BatchesTooLate { get; } = new();

    public long Dropped(HintDrop reason) => Interlocked.Read(ref _dropped[(int)reason]);

    internal void HintReplayed(int bytes)
    {
        Replayed.Increment();
        ReplayedBytes.Add(bytes);
    }

    internal void HintDropped(HintDrop reason, long count = 1) => Interlocked.Add(ref _dropped[(int)reason], count);
}
