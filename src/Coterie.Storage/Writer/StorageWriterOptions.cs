namespace Coterie.Storage.Writer;

public sealed record StorageWriterOptions
{
    /// <summary>The maximum number of queued writes; further writes are rejected.</summary>
    public int QueuedWritesMax { get; init; } = Limits.WriterQueuedWritesMax;

    /// <summary>The maximum number of queued bytes; writes beyond it are rejected.</summary>
    public long QueuedBytesMax { get; init; } = Limits.WriterQueuedBytesMax;

    /// <summary>A batch takes no further write once it has this many bytes.</summary>
    public int BatchBytesMax { get; init; } = Limits.WriterBatchBytesMax;

    public SyncMode Sync { get; init; } = SyncMode.Group;

    /// <summary>
    /// The fsync interval of <see cref="SyncMode.Periodic"/>. A busy node syncs its clock ceiling about once a second anyway, so a longer
    /// interval would save little, and a much shorter one would defeat the mode's purpose.
    /// </summary>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(1);
}
