using Coterie.Coordinator.Reads;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>Finds the timestamp that a write must exceed. Replicas report only an upper bound, which many rows share. If that bound is far ahead of the clock,
/// using it would spread a future timestamp to unrelated rows, so the rows that the write overwrites are read to get their real timestamps. See
/// docs/decisions/0014-stamps-of-nodes.md.</summary>
public sealed class StoredTimestamps(IReadCoordinator reads, TimeProvider time)
{
    /// <summary>How far a node-assigned timestamp may harmlessly be ahead of the clock, in microseconds. The next write is stamped above it.</summary>
    private static readonly long HarmlessLead = (long)TimeSpan.FromMinutes(1).TotalMicroseconds;

    /// <summary>Whether a timestamp is so far ahead of the clock that it must not spread to other rows.</summary>
    /// <param name="areByServer">Whether nodes assign the timestamps of later writes. If clients do, any future timestamp would hide their writes.</param>
    public bool IsFarAhead(WriteTimestamp timestamp, bool areByServer = true) => timestamp.Microseconds > time.Microseconds() + (areByServer ? HarmlessLead : 0);

    /// <summary>The timestamp above which a write must be repeated. Null if the rows were needed and cannot be read.</summary>
    /// <param name="bound">The upper bound that the replicas reported.</param>
    /// <param name="own">The timestamp with which the write was sent.</param>
    public async Task<WriteTimestamp?> ToExceedAsync(WriteRequest write, WriteTimestamp bound, WriteTimestamp own)
    {
        var stored = !IsFarAhead(bound) ? bound
            : write.IsIncrement ? own
            : await NewestUnderAsync(write, bound);

        // A stored timestamp that equals the write's may belong to an earlier write, so the write always moves above its own.
        return stored is { } newest ? NewestTimestamp.Later(newest, own) : null;
    }

    /// <summary>The newest timestamp in the rows that a write overwrites, capped at the bound. Null if the rows cannot be read.</summary>
    public async Task<WriteTimestamp?> NewestUnderAsync(WriteRequest write, WriteTimestamp bound)
    {
        var (began, command, newest) = (time.GetTimestamp(), ReadOf(write), WriteTimestamp.None);
        var requirement = write.Requirement with { HintSuffices = false };
        while (write.Timeout - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
        {
            var read = await reads.ReadAsync(new ReadRequest(write.Keyspace, write.Table, command, requirement, left, WantReport: false) { WithDeletions = true });
            if (!read.Outcome.IsSuccess)
            {
                break;
            }

            newest = NewestTimestamp.Later(newest, new ReadResponse(read.Partitions, null).Newest());
            if (newest.CompareTo(bound) >= 0 || read.Exhausted || read.Partitions is not [{ Rows: [.., var last] } partition])
            {
                return newest.CompareTo(bound) < 0 ? newest : bound;
            }

            command = command.With(new ResumePoint(partition.Token, partition.PartitionKey, last.EntryKey), command.Limit);
        }

        return null;
    }

    /// <summary>A read of everything that the write's mutation changes or deletes.</summary>
    private ReadCommand ReadOf(in WriteRequest write)
    {
        var (slices, withStatic) = (new List<RowSlice>(), false);
        var mutation = new MutationReader(write.Mutation.Span);
        while (mutation.MoveNext())
        {
            switch ((EntryKind)mutation.EntryKey[0])
            {
                case EntryKind.Header when !new RowReader(mutation.Row).RowDeletion.IsNone:
                    slices.Add(RowSlice.All);
                    withStatic = true;
                    break;
                case EntryKind.Static:
                    withStatic = true;
                    break;
                case EntryKind.RangeTombstone:
                    EntryKey.ReadRangeTombstone(mutation.EntryKey, out var start, out var end);
                    slices.Add(new RowSlice(start.ToArray(), end.ToArray()));
                    break;
                case EntryKind.Row:
                    slices.Add(RowSlice.Of(mutation.EntryKey.ToArray()));
                    break;
            }
        }

        slices = RowSlice.Union(slices);
        return new ReadCommand
        {
            Table = mutation.Table,
            NowSeconds = time.GetUtcNow().ToUnixTimeSeconds(),
            PartitionKey = mutation.PartitionKey.ToArray(),
            Token = mutation.Token,
            Slices = slices.Count <= Limits.ReadSlicesMax ? slices : [new RowSlice(slices[0].Start, slices[^1].End)],
            WithStatic = withStatic,
            Limit = Limits.PageRowsMax,
            EndsAfterOnePage = true,
        };
    }
}
