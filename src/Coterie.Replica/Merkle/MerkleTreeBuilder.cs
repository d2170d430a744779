using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps a node's Merkle trees current in the background: reads dirty leaves, joins and verifies leaves, and deletes dropped tables.
/// </summary>
public sealed class MerkleTreeBuilder(
    IStorageEngine engine,
    IStorageWriter writer,
    MerkleLeaves leaves,
    LeafHasher hasher,
    LiveTables tables,
    Horizons horizons,
    TimeProvider time,
    ClientsFirst clientsFirst,
    TreeOptions options,
    MerkleCounters counters,
    ILogger<MerkleTreeBuilder> logger) : BackgroundLoop
{
    /// <summary>The entries that are read at once. A longer step would compete with clients' requests for tens of milliseconds.</summary>
    private const int EntriesPerStep = 1_024;

    private readonly LeafJoiner _joiner = new(engine, writer, leaves);
    private readonly LeafChecks _checks = new(leaves, hasher, options, time, counters);

    protected override async Task RunAsync()
    {
        var hasWork = true;
        while (true)
        {
            await Task.Delay(time.UntilNext(hasWork ? options.Interval : options.RestInterval), time, Stopping);
            leaves.Tick();
            await ForgetDeadTablesAsync();
            hasWork = await ReadDirtyAsync();
            hasWork |= await _joiner.StepAsync();
            hasWork |= await _checks.StepAsync(Stopping);
        }
    }

    /// <summary>Reads as many dirty leaves as one interval allows. Returns whether there were any.</summary>
    private async Task<bool> ReadDirtyAsync()
    {
        var budget = (long)(options.RowsPerSecond * options.Interval.TotalSeconds);
        var (left, began) = (budget, time.GetTimestamp());
        while (left > 0 && time.GetElapsedTime(began) < options.RestInterval)
        {
            var work = clientsFirst.Begin();
            var step = await hasher.RehashAsync(() => leaves.TakeDirty(Math.Min(left, EntriesPerStep)), left);
            if (step is { Cost: 0, Hashed: 0 })
            {
                break;
            }

            left -= step.Cost + step.Hashed;
            await Task.Delay(clientsFirst.End(work), time, Stopping);
        }

        return left < budget;
    }

    private async Task ForgetDeadTablesAsync()
    {
        var removed = false;
        foreach (var table in leaves.Survey.Tables())
        {
            if (tables.Keeps(new StorageId(table)))
            {
                continue;
            }

            var removal = new TableRemoval(table, engine.Format);
            if (writer.TryEnqueue(removal) && await removal.Done == WriteResult.Durable)
            {
                leaves.Forget(table);
                _joiner.Forget(table);
                removed = true;
                ReplicaLog.TableRemoved(logger, new StorageId(table));
            }
        }

        if (removed)
        {
            await TryForgetDeletesAsync();
        }
    }

    private async Task TryForgetDeletesAsync()
    {
        try
        {
            await horizons.ForgetDeadTablesAsync();
        }
        catch (IOException)
        {
            // The store reports the failure again on the next write. The leftover state is small, and is deleted when the next table is dropped.
        }
    }
}
