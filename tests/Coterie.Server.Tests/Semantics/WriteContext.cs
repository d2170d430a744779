namespace Coterie.Server.Tests.Semantics;

/// <summary>The timestamp and TTL shared by the cells of one statement.</summary>
/// <param name="TimeToLive">The effective TTL; null if nothing expires.</param>
/// <param name="Said">The TTL given in the statement, if any.</param>
internal sealed record WriteStamp(long Timestamp, long Now, int? TimeToLive, int? Said)
{
    public ModelCell Live(byte[] value) => TimeToLive is { } seconds
        ? new ModelCell(Timestamp, ModelKind.Expiring, value, Now + seconds, seconds)
        : new ModelCell(Timestamp, ModelKind.Plain, value);

    public ModelCell Tombstone() => new(Timestamp, ModelKind.Tombstone, []);
}

/// <param name="InText">The statement's own USING TIMESTAMP; null if it has none.</param>
internal sealed record WriteContext(MadeWrite Made, long Timestamp, long? InText, long Now)
{
    public StatementText Statement => Made.Statement;

    /// <summary>Whether to add an IF condition. Only a statement that writes a single row gets one.</summary>
    public bool IsConditional { get; init; }

    public void Add(ModelPartition partition, ModelWrite write) => Made.Writes.Add((partition, write));

    /// <summary>Adds IF EXISTS or IF NOT EXISTS. Only one statement of a batch gets one, so they cannot contradict each other.</summary>
    public void If(ModelPartition partition, byte[][]? row, bool exists)
    {
        if (IsConditional && row is not null && Made.Holds is null)
        {
            Statement.Add(exists ? " IF EXISTS" : " IF NOT EXISTS");
            Made.Holds = partition.Row(row, Now).IsLive == exists;
        }
    }

    public WriteStamp Stamp(Random random, int defaultTimeToLive)
    {
        int? said = random.Next(4) == 0 ? random.Next(5) switch { 0 => 0, 1 => 600_000_000, _ => random.Next(1, 12) } : null;
        var counts = said ?? defaultTimeToLive;
        return new WriteStamp(Timestamp, Now, counts == 0 ? null : counts, said);
    }

    /// <summary>The stamp of a deletion, which has no TTL.</summary>
    public WriteStamp DeletionStamp() => new(Timestamp, Now, null, null);

    public void Using(WriteStamp stamp, Random random)
    {
        var parts = new List<Action>();
        if (InText is { } timestamp)
        {
            parts.Add(() => Statement.Add("TIMESTAMP ").AddLong(timestamp));
        }

        if (stamp.Said is { } seconds)
        {
            parts.Add(() => Statement.Add("TTL ").AddInt(seconds));
        }

        if (parts.Count > 0)
        {
            Statement.Add(" USING ").AddList(" AND ", random.Next(2) == 0 ? parts : Enumerable.Reverse(parts));
        }
    }
}
