namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks multi-partition unlogged batches. A batch is always atomic within a partition, but must be in all its partitions only if it was
/// acknowledged. For logged batches see <see cref="BatchHistory"/>.
/// </summary>
public sealed class UnloggedBatchHistory
{
    private readonly List<WrittenBatch> _batches = [];

    public IReadOnlyList<WrittenBatch> Batches => _batches;

    /// <param name="partitions">The distinct partitions that the batch writes.</param>
    /// <param name="rows">The number of rows written in each partition.</param>
    public WrittenBatch Begin(IReadOnlyList<int> partitions, int rows)
    {
        var batch = new WrittenBatch(_batches.Count, partitions, rows);
        _batches.Add(batch);
        return batch;
    }

    /// <summary>Checks that a partition shows all rows of the batch or none.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public static string? CheckPartition(WrittenBatch batch, int partition, int seen) => seen == 0 || seen == batch.Rows
        ? null
        : $"{batch} shows {seen} of its {batch.Rows} rows in partition {partition}";

    /// <summary>Checks the final row counts per batch and partition after healing. A missing entry means 0 rows.</summary>
    /// <returns>A description of the first violation, or null if there is none.</returns>
    public string? Check(IReadOnlyDictionary<(int Batch, int Partition), int> seen)
    {
        foreach (var batch in _batches)
        {
            var whole = 0;
            foreach (var partition in batch.Partitions)
            {
                var rows = seen.GetValueOrDefault((batch.Number, partition));
                whole += rows > 0 ? 1 : 0;
                if (CheckPartition(batch, partition, rows) is { } torn)
                {
                    return torn;
                }
            }

            var wrong = batch.Ending switch
            {
                BatchEnding.Acknowledged when whole < batch.Partitions.Count => "was acknowledged",
                BatchEnding.NotApplied when whole > 0 => "was said not to have been applied",
                _ => null,
            };
            if (wrong is not null)
            {
                return $"{batch} {wrong}, and is in {whole} of its {batch.Partitions.Count} partitions";
            }
        }

        return null;
    }
}

public enum BatchEnding : byte
{
    Unknown,
    Acknowledged,
    NotApplied,
}

public sealed class WrittenBatch(int number, IReadOnlyList<int> partitions, int rows)
{
    public int Number { get; } = number;

    public IReadOnlyList<int> Partitions { get; } = partitions;

    public int Rows { get; } = rows;

    public BatchEnding Ending { get; set; }

    public override string ToString() => $"batch {Number} over partitions {string.Join(", ", Partitions)}";
}
