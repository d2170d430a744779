using Coterie.Model.Keys;
using Coterie.Replica.Trees;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Reads Merkle leaves that have a hash, at <see cref="TreeOptions.CleanRowsPerSecond"/>. A slow pass verifies all of them. Nothing else
/// rereads a leaf, so a wrong hash, or damage that block checksums miss, would otherwise stay forever. The summed leaves of small tables
/// are also counted soon after their writes, because an estimate from so few leaves would be poor.
/// </summary>
internal sealed class LeafChecks(MerkleLeaves leaves, LeafHasher hasher, TreeOptions options, TimeProvider time, MerkleCounters counters)
{
    private const int SmallTableLeavesMax = 64;

    /// <summary>Each of three replicas reads a leaf for a check. The one that asks for it is charged for all.</summary>
    private const int ReadingsPerCheck = 3;

    private byte[]? _next;
    private bool _countsFirst;
    private long _passBegan;

    /// <summary>The entries that may still be read; negative after a leaf that was larger than the budget.</summary>
    private long _credit;

    /// <summary>Reads as much as one <see cref="TreeOptions.Interval"/> allows. Returns whether there is more to do.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var budget = (long)(options.CleanRowsPerSecond * options.Interval.TotalSeconds);
        _credit = Math.Min(_credit + budget, budget);
        if (_credit > 0)
        {
            // Either could use all the credit, so they take turns at going first.
            _countsFirst = !_countsFirst;
            await (_countsFirst ? CountAsync() : Task.CompletedTask);
            foreach (var view in _credit > 0 && (_next is not null || TryBeginPass()) ? TakeFromPass(_next!) : [])
            {
                cancellationToken.ThrowIfCancellationRequested();
                await VerifyAsync(view);
            }

            await (_countsFirst ? Task.CompletedTask : CountAsync());
        }

        return _next is not null || _credit < 0;
    }

    private async Task CountAsync()
    {
        foreach (var view in Uncounted().TakeWhile(_ => _credit > 0))
        {
            _credit -= view.EstimatedEntries;
            if (await hasher.TryReadAsync(snapshot: null, view, long.MaxValue) is { } reading)
            {
                leaves.Recount(view, reading.Total, awaitsCheck: false);
            }
        }
    }

    private IEnumerable<LeafView> Uncounted() =>
        from table in leaves.Survey.Tables()
        where leaves.Survey.Describe(table) is { Leaves: <= SmallTableLeavesMax, Writes: > 0 }
        from view in leaves.Survey.From(KeyRange.Of(new StorageId(table)).Lower, SmallTableLeavesMax)
        where view is { State: LeafState.Summed, Record.Writes: > 0 } && view.LastBatch <= leaves.SettledBatch
        select view;

    private async Task VerifyAsync(LeafView view)
    {
        if (leaves.UpkeepOf(MerkleLeaves.TableOf(view.Start)) == LeafUpkeep.None
            || await hasher.TryReadAsync(snapshot: null, view, long.MaxValue) is not { Total: var found })
        {
            return;
        }

        counters.CleanLeavesRead.Increment();
        if (view is { State: LeafState.Summed, AwaitsCheck: false })
        {
            var awaitsCheck = found.Hash != view.Sum.Hash;
            _credit -= awaitsCheck ? ReadingsPerCheck * found.Count : 0;
            leaves.Recount(view, found, awaitsCheck);
        }
        else if ((found.Hash, found.Count) != (view.Sum.Hash, view.Sum.Count) || found.OldestPurgeable < view.Sum.OldestPurgeable)
        {
            // A clean leaf is wrong unless it has just been written to, which the hasher can tell. Up to 0.10.0, a sweep could also record
            // too late a time. A summed leaf gets here if no comparison has checked it since the last pass, as with a single replica.
            await hasher.RehashAsync(() => [view], long.MaxValue);
        }
    }

    private List<LeafView> TakeFromPass(byte[] from)
    {
        var views = leaves.Survey.HashedFrom(from, _credit);
        _credit -= views.Sum(static view => view.EstimatedEntries);
        var next = views.Count > 0 ? views[^1].End : MerkleLeaves.EndOfTable(MerkleLeaves.TableOf(from));
        _next = leaves.Survey.Tables().Any(table => table >= MerkleLeaves.TableOf(next)) ? next : null;
        return views;
    }

    private bool TryBeginPass()
    {
        if (_passBegan != 0 && time.GetElapsedTime(_passBegan) < options.CleanPassMin)
        {
            return false;
        }

        // Delay the first pass by one interval (an hour by default), since a node is busy after it starts.
        var isFirst = _passBegan == 0;
        _passBegan = time.GetTimestamp();
        if (!isFirst)
        {
            _next = MerkleLeaves.EndOfTable(0);
        }

        return !isFirst;
    }
}
