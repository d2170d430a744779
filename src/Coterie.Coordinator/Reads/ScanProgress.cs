using Coterie.Coordinator.Reads.Rows;
using Coterie.Model.Reads;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Reads;

/// <summary>Tracks a read that takes several steps: the rows so far, and the limit for the next request. Pure.</summary>
/// <remarks>
/// The limit grows while steps return too few rows. Otherwise, if one replica has a thousand rows that another has deleted, requesting one
/// live row at a time would take a thousand steps.
/// </remarks>
internal sealed class ScanProgress(ReadCommand command, CoordinatorCounters counters, ILogger logger, bool withDeletions = false)
{
    private const int GrowthPerStep = 4;

    private readonly RowAccumulator _rows = new(command, withDeletions);
    private int _extra;
    private int _fruitless;

    public int Live => _rows.Live;

    public bool HasRows => _rows.HasRows;

    public bool IsFull => _rows.IsFull;

    public bool WasCut => _rows.WasCut;

    /// <summary>Whether the read must give up, because too many consecutive steps found only dead rows.</summary>
    public bool MustGiveUp { get; private set; }

    /// <summary>How many live rows to ask for next.</summary>
    public int NextLimit => (int)Math.Min(Math.Max((long)command.Limit - _rows.Live, _extra), Math.Max(command.Limit, Limits.PageRowsMax));

    /// <param name="hasMore">Whether the range stopped short and will be read further.</param>
    public void Add(in RangeResult result, bool hasMore)
    {
        var before = _rows.Live;
        _rows.Add(result.Partitions);
        if (!hasMore || _rows.IsFull)
        {
            return;
        }

        counters.ShortReads.Increment();
        _extra = Math.Min(Math.Max(_extra, GrowthPerStep) * GrowthPerStep, Limits.PageRowsMax);
        _fruitless = _rows.Live > before ? 0 : _fruitless + 1;
        if (_fruitless >= Limits.FruitlessReadsMax)
        {
            CoordinatorLog.Fruitless(logger, command.Table, _fruitless);
            MustGiveUp = true;
        }
    }

    public IReadOnlyList<PartitionRows> Finish() => _rows.Finish();
}
