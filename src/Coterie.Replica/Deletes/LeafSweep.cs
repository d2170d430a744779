using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Replica.Merkle;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Sweeps a key range, many Merkle tree leaves per pass. It skips leaves known to hold nothing old enough, and records the oldest purgeable
/// time left in the others. Each pass reads while the previous pass's changes are written.
/// </summary>
public sealed class LeafSweep(Sweeper sweeper, MerkleLeaves leaves, MerkleCounters counters)
{
    internal SweepRule RuleOf(StorageId table, ReplicaGroup group) => sweeper.RuleOf(table, group);

    /// <summary>The first leaves of the range that may hold something older than the horizon.</summary>
    internal List<LeafView> Unswept(KeyRange range, CreationTime horizon, int max) =>
        leaves.Survey.Unswept(range.Lower, range.Upper, horizon.Milliseconds, max);

    /// <summary>Sweeps the range as far as the rule allows. Returns false if work remains and must be retried later.</summary>
    public async Task<bool> SweepAsync(SweepRule rule, KeyRange range, CancellationToken cancellationToken)
    {
        var isDone = true;
        var settling = Task.FromResult(true);
        try
        {
            byte[]? next = range.Lower;
            while (next is not null && rule.Limit is { } known)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var views = Unswept(range with { Lower = next }, known.Horizon, sweeper.Steps.SweptLeaves);
                if (views.Count == 0)
                {
                    break;
                }

                // The rule may allow a later limit by now. Keep the limit that the sweep began with, since only repairs older than that one are refused.
                var limit = rule.HasBegun ? await rule.BeginAsync() : known;
                var passed = sweeper.TryPass(limit, range, views) is { } passing ? await passing : null;
                isDone &= passed is not null;
                next = passed is null ? views[^1].End : passed[^1].View.End;
                next = next.AsSpan().SequenceCompareTo(range.Upper) < 0 ? next : null;
                isDone &= await settling;
                settling = passed is null ? Task.FromResult(true) : SweepFoundAsync(rule, limit, passed, cancellationToken);
            }
        }
        finally
        {
            // Wait for the last write, even after a failure.
            isDone &= await settling;
        }

        return isDone;
    }

    /// <summary>Sweeps the entries that a pass has found.</summary>
    private async Task<bool> SweepFoundAsync(SweepRule rule, PurgeLimit limit, List<PassedLeaf> passed, CancellationToken cancellationToken)
    {
        SweepScope? scope = null;
        if (passed.Exists(static leaf => leaf.Reading is not { Entries.Count: 0, Partitions.Count: 0 }))
        {
            scope = new SweepScope(rule, await rule.BeginAsync());
        }

        // If the sweep began with a different limit than the pass used, discard the pass and read again, so that nothing beyond that limit is purged.
        var isAsRead = scope is null || scope.Limit == limit;
        var writes = passed.ConvertAll(leaf => isAsRead && leaf.Reading is { Entries.Count: > 0 } ? sweeper.TryWrite(leaf, scope!) : null);
        var isDone = true;
        for (var i = 0; i < passed.Count; i++)
        {
            var leaf = passed[i];
            var result = isAsRead && leaf.Reading is { } reading && await IsSettledAsync(reading, writes[i])
                ? await sweeper.SweepPartitionsAsync(reading, scope, cancellationToken)
                : await sweeper.SweepAsync(rule, leaf.Part.Lower, leaf.Part.Upper, cancellationToken);
            counters.RowsRead.Add(result.Read);
            counters.EntriesSwept.Add(result.Swept);
            isDone &= result.IsDone;

            // A leaf at the edge of the range also belongs to another group, so a partial read cannot tell its oldest purgeable time.
            if (result.IsDone && leaf is { IsWhole: true, IsVisible: true })
            {
                leaves.EndAgeScan(leaf.View.Leaf, result.OldestLeft);
            }
        }

        return isDone;
    }

    private static async Task<bool> IsSettledAsync(SweepReading reading, SweepWrite? write) =>
        reading.Entries.Count == 0 || (write is not null && await write.Done == WriteResult.Durable && write.Settled == reading.Entries.Count);
}
