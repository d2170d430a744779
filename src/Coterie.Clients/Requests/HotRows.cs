namespace Coterie.Clients.Requests;

/// <summary>The partitions that recently had no room for an increment's id. For a minute, their increments are sent without ids.</summary>
/// <remarks>It is a fixed table in which a partition displaces another. A displaced one costs one more refusal.</remarks>
internal sealed class HotRows(TimeProvider time)
{
    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(1);

    private readonly Entry?[] _entries = new Entry?[1_024];

    public void Add((string?, string) table, long? token) => Slot(token) = new Entry(table, token, time.GetTimestamp());

    public bool Has((string?, string) table, long? token) =>
        Slot(token) is { } entry && (entry.Table, entry.Token) == (table, token) && time.GetElapsedTime(entry.Since) < Kept;

    private ref Entry? Slot(long? token) => ref _entries[(ulong)token.GetValueOrDefault() % (ulong)_entries.Length];

    private sealed record Entry((string?, string) Table, long? Token, long Since);
}
