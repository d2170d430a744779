using Coterie.Coordinator.Reads;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Finds the timestamp that a write must exceed. Replicas report only an upper bound, which many rows share. A bound that is far ahead of the clock must not spread to rows that
/// never had it, so it is checked by reading the rows that the write overwrites. See docs/decisions/0014-stamps-of-nodes.md.
/// </summary>
public sealed class StoredTimestamps(IReadCoordinator reads, TimeProvider time)
{
    /// <summary>A bound up to this far ahead is used as it is.</summary>
    private static readonly long TrustedLead = (long)TimeSpan.FromMinutes(1).TotalMicroseconds;

    /// <summary>After a successful write: the timestamp above which it must be sent again. Null if it has already won.</summary>
    /// <param name="bound">See <see cref="WriteOutcome.NewerStamp"/>.</param>
    public async Task<WriteTimestamp?> NewerThanAsync(WriteRequest written, WriteTimestamp bound)
    {
        var newest = await NewestUnderAsync(written, bound);
        return newest == bound || newest.CompareTo(NewestTimestamp.OfMutation(written.Mutation.Span)) > 0 ? newest : null;
    }

    /// <summary>The newest timestamp in the rows that a write overwrites, up to the bound. Returns the bound itself if that is near the clock, or if the read fails.</summary>
    public async ValueTask<WriteTimestamp> NewestUnderAsync(WriteRequest write, WriteTimestamp bound)
    {
        if (bound.Microseconds <= time.Microseconds() + TrustedLead)
        {
            return bound;
        }

        var (began, command, newest) = (time.GetTimestamp(), ReadOf(write), WriteTimestamp.None);
        var requirement = write.Requirement with { HintSuffices = false };
        while (write.Timeout - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero && newest.CompareTo(bound) < 0)
        {
            var read = await reads.ReadAsync(new ReadRequest(write.Keyspace, write.Table, command, requirement, left, WantVote: false) { WithDeletions = true });
            if (!read.Outcome.IsSuccess)
            {
                break;
            }

            newest = NewestTimestamp.Later(newest, new ReadResponse(read.Partitions, null).Newest());
            if (read.Exhausted || read.Partitions is not [{ Rows: [.., var last] } partition])
            {
                return newest.CompareTo(bound) < 0 ? newest : bound;
            }

            command = command.With(new ResumePoint(partition.Token, partition.PartitionKey, last.EntryKey), command.Limit);
        }

        return bound;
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
        };
    }
}
