namespace Coterie.Simulator.Checkers;

/// <summary>A row that is inserted once and deleted at most once.</summary>
/// <param name="Partition">The partition key.</param>
/// <param name="Clustering">The clustering key.</param>
public sealed record TransientRow(int Partition, int Clustering)
{
    /// <summary>When the insert was acknowledged, in ticks. Null if it was not.</summary>
    public long? Inserted { get; set; }

    /// <summary>When the first deletion was begun.</summary>
    public long? DeletionBegun { get; set; }

    public long? Deleted { get; set; }

    /// <summary>The earliest time at which the row can expire; null if it has no TTL.</summary>
    public long? MayExpire { get; set; }

    /// <summary>The time by which the row must have expired; null if there is none.</summary>
    public long? Expired { get; set; }

    /// <summary>Whether a second insert with another TTL was begun.</summary>
    public bool IsOverwritten { get; set; }

    /// <summary>The end time of the first strong read that missed the row after its insert.</summary>
    public long? SeenGone { get; set; }

    public override string ToString() => $"row {Partition}/{Clustering}: inserted {Inserted}, deletion begun {DeletionBegun}, acknowledged {Deleted}, seen gone {SeenGone}"
        + (MayExpire is null ? "" : $", expiring from {MayExpire} to {Expired}");
}

/// <summary>
/// Checks strong reads of rows that are inserted once and deleted once. A row must be visible from its acknowledged insert until a deletion
/// begins, and never again after an acknowledged deletion or a read that missed it.
/// </summary>
public sealed class TransientRows
{
    private readonly List<List<TransientRow>> _partitions = [];

    /// <summary>The first violation, or null if there is none.</summary>
    public string? Wrong { get; private set; }

    public int Deletions { get; private set; }

    public int AddPartition()
    {
        _partitions.Add([]);
        return _partitions.Count - 1;
    }

    public IReadOnlyList<TransientRow> Of(int partition) => _partitions[partition];

    public int Partitions => _partitions.Count;

    public TransientRow Add(int partition)
    {
        var row = new TransientRow(partition, _partitions[partition].Count);
        _partitions[partition].Add(row);
        return row;
    }

    public void BeginDeletion(IEnumerable<TransientRow> rows, long now)
    {
        foreach (var row in rows)
        {
            row.DeletionBegun ??= now;
        }
    }

    public void EndDeletion(IEnumerable<TransientRow> rows, long now)
    {
        Deletions++;
        foreach (var row in rows)
        {
            row.Deleted ??= now;
        }
    }

    /// <param name="seen">The clustering keys that a read of the whole partition returned.</param>
    /// <param name="invoked">When the read began, in ticks.</param>
    /// <param name="ended">When the read ended, in ticks.</param>
    public void Observe(int partition, IReadOnlySet<int> seen, long invoked, long ended)
    {
        foreach (var row in _partitions[partition])
        {
            if (row.Inserted is not { } inserted || inserted >= invoked)
            {
                continue;
            }

            if (!seen.Contains(row.Clustering))
            {
                if (row.MayExpire <= ended)
                {
                    // Another node's clock may be a little behind, so the row may be seen again.
                    continue;
                }

                if (row.DeletionBegun is null || row.DeletionBegun > ended)
                {
                    Report($"is gone, though nobody deleted it: {row}", invoked);
                }

                row.SeenGone = Math.Min(row.SeenGone ?? long.MaxValue, ended);
            }
            else if (row.Deleted < invoked || row.SeenGone < invoked)
            {
                Report($"comes back: {row}", invoked);
            }
            else if (row.Expired < invoked)
            {
                Report($"has expired, and is there: {row}", invoked);
            }
        }
    }

    private void Report(string what, long invoked) => Wrong ??= $"{what}; the read began at {TimeSpan.FromTicks(invoked)} ({invoked})";
}
