using Coterie.Host.Backups;
using Coterie.Model.Time;

namespace Coterie.Backups.Context;

/// <summary>The replica whose store a node copies for its part of a backup.</summary>
internal interface IBackedUpReplica
{
    /// <summary>Waits until the tables have all acknowledged writes, and then makes a checkpoint.</summary>
    /// <param name="isOfDatacenter">Whether the backup promises only what has reached this data centre.</param>
    /// <returns>The checkpoint, and the ranges in which it may still lack such writes.</returns>
    Task<(string Checkpoint, List<LackingRange> Lacks)> CopyAsync(
        Func<Task<string>> makeCheckpoint, bool isOfDatacenter, CancellationToken cancellationToken);

    /// <summary>Pauses the removal of tombstones for at most this long.</summary>
    void HoldSweeps(TimeSpan maxWait);

    /// <returns>False if the pause had already ended.</returns>
    bool ReleaseSweeps();

    /// <summary>The highest timestamp that nodes have assigned to the table's rows.</summary>
    WriteTimestamp StampCeilingOf(StorageId table);
}
