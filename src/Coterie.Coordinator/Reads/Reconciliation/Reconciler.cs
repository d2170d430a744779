using Coterie.Coordinator.Reads.Rows;
using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>Merges the replicas' responses to one read, and finds what each replica is missing. Pure.</summary>
/// <remarks>
/// For short-read protection, rows after the earliest point at which a replica stopped are unverified and left out; the caller continues
/// from there. A per-partition limit stops a replica within that partition only. It becomes the stopping point only if too few live rows
/// precede it after the merge.
/// </remarks>
/// <param name="command">The read that was sent.</param>
/// <param name="responses">The replicas' responses.</param>
/// <param name="horizons">The horizon under which each response was read.</param>
internal sealed class Reconciler(ReadCommand command, IReadOnlyList<ReadResponse> responses, IReadOnlyList<CreationTime> horizons)
{
    private readonly int[] _next = new int[responses.Count];
    private readonly PartitionRows?[] _parts = new PartitionRows?[responses.Count];
    private readonly List<PartitionRepair>[] _missing = NewLists(responses.Count);
    private readonly List<PartitionRows> _merged = [];
    private ResumePoint? _stop;

    /// <summary>Whether a replica stopped at the command's row limit.</summary>
    public bool ReachedLimit => responses.Any(response => LiveRows.Of(response.Partitions, command) >= command.Limit);

    /// <summary>Whether a replica ended a partition at the command's limit for each partition.</summary>
    public bool ReachedPartitionLimit => responses.Any(static response => response.Partitions.Any(static partition => partition.Limited));

    /// <param name="replies">Each replica's encoded <see cref="ReadReply"/>.</param>
    /// <exception cref="Model.MalformedDataException">A reply cannot be decoded, or is brief.</exception>
    public static Reconciler Of(ReadCommand command, byte[][] replies)
    {
        var responses = Array.ConvertAll(replies, static reply => ReadReply.Decode(reply));
        return Array.Exists(responses, static response => response.IsBrief)
            ? throw new MalformedDataException("rows that have been left out cannot be merged")
            : new Reconciler(command, responses, Array.ConvertAll(replies, static reply => ReadReply.HorizonOf(reply)));
    }

    /// <exception cref="Model.MalformedDataException">A row cannot be decoded.</exception>
    public ReconciledRows Reconcile()
    {
        _stop = EarliestStop();
        while (TryTakePartition(out var first))
        {
            if (_stop is { } stop && ReadOrder.OfPartitions(first.Token, first.PartitionKey.Span, stop.Token, stop.PartitionKey.Span) > 0)
            {
                break;
            }

            MergePartition(first);
        }

        return new ReconciledRows(_merged, _stop, _missing, horizons.Min());
    }

    private static List<PartitionRepair>[] NewLists(int count)
    {
        var lists = new List<PartitionRepair>[count];
        for (var i = 0; i < count; i++)
        {
            lists[i] = [];
        }

        return lists;
    }

    private ResumePoint? EarliestStop()
    {
        var stop = responses[0].StoppedAfter;
        for (var i = 1; i < responses.Count; i++)
        {
            var order = ReadOrder.OfStops(responses[i].StoppedAfter, stop, command.Reversed);
            stop = order < 0 ? responses[i].StoppedAfter : stop;
        }

        return stop;
    }

    /// <summary>Takes the next partition in order from every response that has it.</summary>
    private bool TryTakePartition(out PartitionRows first)
    {
        PartitionRows? found = null;
        for (var i = 0; i < responses.Count; i++)
        {
            if (Head(i) is { } head && (found is null || Compare(head, found) < 0))
            {
                found = head;
            }
        }

        first = found!;
        if (found is null)
        {
            return false;
        }

        for (var i = 0; i < responses.Count; i++)
        {
            var head = Head(i);
            _parts[i] = head is not null && Compare(head, found) == 0 ? head : null;
            _next[i] += _parts[i] is null ? 0 : 1;
        }

        return true;
    }

    private PartitionRows? Head(int response) =>
        _next[response] < responses[response].Partitions.Count ? responses[response].Partitions[_next[response]] : null;

    private static int Compare(PartitionRows left, PartitionRows right) =>
        ReadOrder.OfPartitions(left.Token, left.PartitionKey.Span, right.Token, right.PartitionKey.Span);

    private void MergePartition(PartitionRows first)
    {
        var merge = new PartitionMerge(_parts, command.Reversed, horizons.Max());
        var rowsEnd = RowsEnd(first, out var byPartitionLimit);
        var merged = merge.Merge(first, rowsEnd);
        if (byPartitionLimit)
        {
            if (LiveRows.OfRows(merged, command) >= command.PartitionLimit)
            {
                merged = PartitionMerge.AsLimited(merged);
            }
            else
            {
                _stop = new ResumePoint(first.Token, first.PartitionKey, rowsEnd);
            }
        }

        if (merged.Rows.Count > 0 || !merged.Static.IsEmpty || merged.Ranges.Count > 0 || !merged.PartitionDeletion.IsNone)
        {
            _merged.Add(merged);
        }

        for (var i = 0; i < _parts.Length; i++)
        {
            if (merge.MissingFrom(i) is { Count: > 0 } entries)
            {
                _missing[i].Add(new PartitionRepair(first.Token, first.PartitionKey, entries));
            }
        }
    }

    /// <summary>The key of the partition's last row that all responses cover; empty if they cover all rows.</summary>
    private ReadOnlyMemory<byte> RowsEnd(PartitionRows first, out bool byPartitionLimit)
    {
        ReadOnlyMemory<byte> end = default;
        if (_stop is { } stop && ReadOrder.OfPartitions(first.Token, first.PartitionKey.Span, stop.Token, stop.PartitionKey.Span) == 0)
        {
            end = stop.EntryKey;
        }

        byPartitionLimit = false;
        foreach (var part in _parts)
        {
            if (part is { Limited: true, Rows.Count: > 0 })
            {
                var last = part.Rows[^1].EntryKey;
                if (end.IsEmpty || ReadOrder.OfRows(last.Span, end.Span, command.Reversed) < 0)
                {
                    end = last;
                    byPartitionLimit = true;
                }
            }
        }

        return end;
    }
}
