using System.Collections.Concurrent;
using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Migrate;

/// <summary>Thread-safe counters of a copy or verification pass, with a limited number of example differences.</summary>
internal sealed class Tally(int rangesTotal)
{
    public const int ExamplesMax = 20;

    private readonly ConcurrentQueue<string> _examples = new();
    private long _rangesDone;
    private long _sourceRows;
    private long _targetRows;
    private long _changed;
    private long _deleted;
    private long _different;

    public int RangesTotal { get; } = rangesTotal;

    public long RangesDone => Interlocked.Read(ref _rangesDone);

    public long SourceRows => Interlocked.Read(ref _sourceRows);

    public long TargetRows => Interlocked.Read(ref _targetRows);

    /// <summary>Rows that were inserted or updated.</summary>
    public long Changed => Interlocked.Read(ref _changed);

    public long Deleted => Interlocked.Read(ref _deleted);

    /// <summary>Rows that differ between the clusters, or that the target rejected.</summary>
    public long Different => Interlocked.Read(ref _different);

    public IReadOnlyCollection<string> Examples => _examples;

    public void CountRange() => Interlocked.Increment(ref _rangesDone);

    public void CountRow(bool inSource, bool inTarget)
    {
        Interlocked.Add(ref _sourceRows, inSource ? 1 : 0);
        Interlocked.Add(ref _targetRows, inTarget ? 1 : 0);
    }

    /// <param name="changes">The changes to one row.</param>
    public void CountChanges(IReadOnlyList<RowChange> changes)
    {
        if (changes is [{ Kind: RowChangeKind.DeleteRow }, ..])
        {
            Interlocked.Increment(ref _deleted);
        }
        else if (changes is [{ Row.IsStatic: false }, ..])
        {
            Interlocked.Increment(ref _changed);
        }
    }

    public void CountDifferent(Func<string> example)
    {
        if (Interlocked.Increment(ref _different) <= ExamplesMax)
        {
            _examples.Enqueue(example());
        }
    }
}
