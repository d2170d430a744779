using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Cql.Plans;
using Coterie.Model.Reads;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Execution;

/// <summary>Builds one result page: chooses the next read and its row limit, and where the page ends. Pooled; does no I/O.</summary>
/// <remarks>
/// Invariant: a read never requests more rows than the page has room for, so a page ends where reading ended, and resumes after the last
/// entry received, live or dead. If the projector returns fewer rows than it was given, reading continues.
/// </remarks>
internal sealed class ResultPage
{
    /// <summary>A page ends after this many reads that replicas stopped early, as they do after many non-matching rows or a batch of index matches.</summary>
    private const int StopsOfPage = 16;

    /// <summary>The most reads that run beside the current one.</summary>
    private const int ReadsAheadMax = 16;

    // Large replies at once would overload a replica. So each small row that has been read lets a few more reads run ahead, and a large one none.
    private const int SmallRowBytesMax = 16 * 1024;
    private const int ReadsAheadPerRow = 4;

    private readonly Queue<(int Command, ValueTask<ReadOutcome> Outcome)> _ahead = [];
    private IReadOnlyList<ReadCommand> _reads = [];
    private IRowProjector? _projector;
    private FrameWriter? _rows;
    private bool _isAggregate;
    private int _command;
    private int _turn;
    private int _aheadAllowed;
    private int _limitLeft;
    private int _pageLeft;
    private ResumePoint? _after;
    private int _filtered;
    private int _partitionLimit;
    private PagePosition? _restOfGroups;

    /// <summary>The outcomes of the reads from <see cref="_knownFrom"/> on that were made together; null if missing or taken.</summary>
    private ReadOutcome?[] _known = [];
    private int _knownFrom;
    private bool _triesMany;

    /// <summary>The rows already returned from the current partition, if there is a PER PARTITION LIMIT.</summary>
    private int _taken;

    /// <summary>The number of rows in the page.</summary>
    public int Count { get; private set; }

    public ReplicaReport? Report { get; set; }

    /// <summary>Where the next page starts, or null. As in Cassandra, a full page below the LIMIT always has a next page, which may be empty.</summary>
    public PagePosition? Rest => _restOfGroups ?? (IsFull && _limitLeft > 0 ? new PagePosition(_command, _limitLeft, _after) { Taken = _taken } : null);

    private bool IsFull => _pageLeft == 0;

    /// <param name="partitionLimit">The most rows to return per partition.</param>
    /// <param name="pageSize">0 to return everything in one page, as Cassandra does for clients that do not page.</param>
    public void Begin(IReadOnlyList<ReadCommand> reads, IRowProjector projector, in PagePosition position, int partitionLimit, int pageSize, bool isAggregate, FrameWriter rows)
    {
        _reads = reads;
        _projector = projector;
        _rows = rows;
        _isAggregate = isAggregate;
        (_command, _turn) = (position.Command, 0);
        _after = position.After;
        _taken = isAggregate ? 0 : position.Taken;
        _partitionLimit = isAggregate ? int.MaxValue : partitionLimit;
        _limitLeft = isAggregate ? int.MaxValue : position.Left;
        _pageLeft = pageSize == 0 || isAggregate ? int.MaxValue : Math.Min(pageSize, Limits.PageRowsMax);
        _restOfGroups = null;
        projector.BeginGroups(new GroupPosition(position.After, position.Taken, position.Left), pageSize == 0 ? int.MaxValue : Math.Min(pageSize, Limits.PageRowsMax));
        Count = _filtered = _aheadAllowed = _knownFrom = 0;
        _triesMany = true;
    }

    /// <summary>Releases the references to the current request, so that the page can be pooled.</summary>
    public void Clear()
    {
        _reads = [];
        _known = [];
        _projector = null;
        _rows = null;
        _after = null;
        Report = null;
    }

    /// <summary>The read to make next; null when the page is full or there is nothing left.</summary>
    public ReadCommand? Next()
    {
        if (IsFull || _limitLeft <= 0 || _command >= _reads.Count || _projector!.EndOfGroups is not null)
        {
            return null;
        }

        var command = _reads[_command];
        command = _turn % (command.Alternatives.Count + 1) is > 0 and var other ? command.Alternatives[other - 1] : command;
        var room = Math.Min(Limits.PageRowsMax, Math.Min(_pageLeft, _limitLeft));
        var limit = _projector!.IsFiltering && !command.FiltersSuffice ? Math.Max(room, Limits.FilteredRowsAtOnceMin) : room;
        if (_taken > 0)
        {
            var left = _projector.IsFiltering ? int.MaxValue : _partitionLimit - _taken;
            return command.RestOf(_after!.Value, Math.Min(limit, left), command.DroppedFrom is null ? left : int.MaxValue);
        }

        return _after is null && command.Limit <= limit ? command : command.With(_after, Math.Min(command.Limit, limit));
    }

    /// <summary>A later read that may start now, or null. It is one of a list of single rows, as with IN, and the page has room for them all.</summary>
    public ReadCommand? NextAhead()
    {
        var end = _triesMany && _known.Length > 0 ? _knownFrom + _known.Length : _reads.Count;
        var allowed = Math.Min(_aheadAllowed, Math.Min(_pageLeft, _limitLeft) - 1);
        for (var at = _command + _ahead.Count + 1; at < end && _ahead.Count < allowed; at++)
        {
            if (TakeKnown(at) is not { } known)
            {
                return IsSingleRow(_reads[at]) ? _reads[at] : null;
            }

            Started(known);
        }

        return null;
    }

    /// <summary>The reads of single rows from the current one on, if several have not been tried and the page has room for them.</summary>
    public List<ReadCommand>? NextMany()
    {
        var count = Math.Min(Math.Min(_reads.Count - _command, ManyReads.CountMax), Math.Min(_pageLeft, _limitLeft));
        var hasBegun = _after is not null || _ahead.Count > 0 || _command < _knownFrom + _known.Length;
        if (count < 2 || hasBegun || !_triesMany || !IsSingleRow(_reads[_command]))
        {
            return null;
        }

        var many = new List<ReadCommand>(count);
        for (var at = _command; many.Count < count && IsSingleRow(_reads[at]); at++)
        {
            many.Add(_reads[at]);
        }

        return many;
    }

    /// <summary>Keeps the outcomes of <see cref="NextMany"/>. If there are none, the rest of the page uses single reads.</summary>
    public void Known(ReadOutcome?[] outcomes) =>
        (_known, _knownFrom, _triesMany) = (outcomes, _command, Array.Exists(outcomes, static outcome => outcome is not null));

    /// <summary>Keeps the running read of <see cref="NextAhead"/>.</summary>
    public void Started(ValueTask<ReadOutcome> read) => _ahead.Enqueue((_command + _ahead.Count + 1, read));

    /// <summary>Takes the current read if it was started ahead.</summary>
    public ValueTask<ReadOutcome>? TakeStarted() =>
        _ahead.TryPeek(out var first) && first.Command == _command ? _ahead.Dequeue().Outcome : TakeKnown(_command);

    /// <summary>Waits for the reads that were started ahead, and discards their results.</summary>
    public async ValueTask DropStartedAsync()
    {
        while (_ahead.TryDequeue(out var first))
        {
            await first.Outcome;
        }
    }

    /// <summary>Projects the rows of a read into the page and advances the position.</summary>
    public void Take(in ReadOutcome outcome)
    {
        var isRest = _taken > 0;
        _turn++;
        if (outcome.Partitions is [{ Rows: [var row] } only])
        {
            _aheadAllowed = row.Row.Length + only.Static.Length > SmallRowBytesMax ? 0 : Math.Min(ReadsAheadMax, _aheadAllowed + ReadsAheadPerRow);
        }

        for (var i = 0; i < outcome.Partitions.Count; i++)
        {
            var taken = i == 0 ? _taken : 0;
            var count = _projector!.Project(outcome.Partitions[i], Math.Min(Math.Min(_pageLeft, _limitLeft), _partitionLimit - taken), _rows!);
            _taken = _partitionLimit == int.MaxValue ? 0 : taken + count;
            if (!_isAggregate)
            {
                Count += count;
                _pageLeft -= _pageLeft == int.MaxValue ? 0 : count;
                _limitLeft -= _limitLeft == int.MaxValue ? 0 : count;
            }

            if (_projector.EndOfGroups is { } end)
            {
                _restOfGroups = RestAfter(end);
                return;
            }

            if (_projector.IsFiltering && !EndFiltered(outcome.Partitions, i))
            {
                return;
            }
        }

        Advance(outcome, isRest);
    }

    private static bool IsSingleRow(ReadCommand command) =>
        command is { PartitionKey: not null, Slices: [var only] } && RowSlice.IsSingleRow(only.Start.Span, only.End.Span);

    private ValueTask<ReadOutcome>? TakeKnown(int command)
    {
        var at = command - _knownFrom;
        if (at >= _known.Length || _known[at] is not { } outcome)
        {
            return null;
        }

        _known[at] = null;
        return new ValueTask<ReadOutcome>(outcome);
    }

    /// <summary>Returns the position after the last complete group, or null at the LIMIT. The next page may have to repeat the current read.</summary>
    private PagePosition? RestAfter(in GroupPosition end)
    {
        var isOfThis = _reads[_command].PartitionKey is not { } key || key.Span.SequenceEqual(end.After.GetValueOrDefault().PartitionKey.Span);
        return end.Left == 0 ? null : isOfThis ? new PagePosition(_command, end.Left, end.After) { Taken = end.Taken } : new PagePosition(_command, end.Left, null);
    }

    /// <param name="isRest">Whether the read covered only the remainder of one partition.</param>
    private void Advance(in ReadOutcome outcome, bool isRest)
    {
        if (outcome.StoppedAfter is { } stop)
        {
            var isInLast = outcome.Partitions.Count > 0 && outcome.Partitions[^1].PartitionKey.Span.SequenceEqual(stop.PartitionKey.Span) && !stop.EntryKey.IsEmpty;
            (_after, _taken) = (stop, isInLast ? _taken : 0);
            EndIfLong(Limits.FilteredRowsOfPageMax / StopsOfPage);
            return;
        }

        var isOver = outcome.Exhausted || outcome.Partitions.Count == 0;
        if (isRest && _reads[_command].PartitionKey is null && (isOver || _taken == _partitionLimit))
        {
            // This partition is finished; continue the range with the next one.
            (_after, _taken) = (_after!.Value with { EntryKey = default }, 0);
        }
        else if (isOver && (!IsFull || outcome.Partitions.Count == 0))
        {
            // Move on to the next read. A full page does not, but keeps its last row as the position, so that another statement can resume there.
            _command++;
            (_after, _taken) = (null, 0);
        }
        else
        {
            var last = outcome.Partitions[^1];
            _after = _taken == _partitionLimit ? new ResumePoint(last.Token, last.PartitionKey, default) : EndOf(last);
            _taken = _after.Value.EntryKey.IsEmpty ? 0 : _taken;
        }
    }

    /// <summary>Ends a filtered page if it is full, or if so many rows were scanned that the client should get a response.</summary>
    /// <returns>False if the page ended before the end of the rows read; the next page resumes there.</returns>
    private bool EndFiltered(IReadOnlyList<PartitionRows> partitions, int index)
    {
        var partition = partitions[index];
        EndIfLong(partition.Rows.Count);

        var isWhole = _projector!.RowsExamined == partition.Rows.Count || _taken == _partitionLimit;
        if ((!IsFull && _limitLeft > 0) || (isWhole && index == partitions.Count - 1))
        {
            return true;
        }

        _after = isWhole
            ? new ResumePoint(partition.Token, partition.PartitionKey, default)
            : new ResumePoint(partition.Token, partition.PartitionKey, partition.Rows[_projector.RowsExamined - 1].EntryKey);
        _taken = isWhole ? 0 : _taken;
        return false;
    }

    /// <param name="rows">The number of rows just scanned, here or by replicas.</param>
    private void EndIfLong(int rows)
    {
        _filtered += rows;
        if (_pageLeft == int.MaxValue || _isAggregate || _filtered < Limits.FilteredRowsOfPageMax)
        {
            return;
        }

        // Standard drivers treat an empty page as the end of the result, even if it has a paging state.
        if (Count > 0)
        {
            _pageLeft = 0;
        }
        else if (_filtered >= Limits.FilteredRowsWithoutMatchMax)
        {
            throw ClientErrorException.Invalid(
                $"Over {Limits.FilteredRowsWithoutMatchMax} rows were scanned for this page, and none matched: query a part of the table with token(), or create an index");
        }
    }

    public void Finish(bool isGrouped)
    {
        if (_isAggregate)
        {
            var hasEnded = _projector!.EndOfGroups is not null;
            Count = _projector.Finish(_rows!);
            if (!hasEnded && isGrouped && _projector.EndOfGroups is { Left: > 0 } end)
            {
                _restOfGroups = new PagePosition(_reads.Count, end.Left, null);
            }
        }
    }

    private static ResumePoint EndOf(PartitionRows last) => new(
        last.Token,
        last.PartitionKey,
        last.Limited || last.Rows.Count == 0 ? default : last.Rows[^1].EntryKey);
}
