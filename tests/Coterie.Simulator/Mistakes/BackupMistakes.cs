using Coterie.Backups.Context;
using Coterie.Host.Backups;
using Coterie.Model.Ids;
using Coterie.Model.Time;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes in the replica that a node backs up.</summary>
internal static class BackupMistakes
{
    /// <summary>The store is copied without waiting for acknowledged writes, and the part claims to lack nothing.</summary>
    public static IBackedUpReplica NothingIsLacking(IBackedUpReplica own) => new Wrapped(own) { Waits = false };

    /// <summary>The part does not record how high the timestamps of its rows are.</summary>
    public static IBackedUpReplica CeilingsAreLost(IBackedUpReplica own) => new Wrapped(own) { HasCeilings = false };

    /// <summary>Tombstones are swept while the other nodes copy their stores.</summary>
    public static IBackedUpReplica SweepsGoOn(IBackedUpReplica own) => new Wrapped(own) { HoldsSweeps = false };

    private sealed class Wrapped(IBackedUpReplica own) : IBackedUpReplica
    {
        public bool Waits { get; init; } = true;

        public bool HasCeilings { get; init; } = true;

        public bool HoldsSweeps { get; init; } = true;

        public async Task<(string Checkpoint, List<LackingRange> Lacks)> CopyAsync(
            Func<Task<string>> makeCheckpoint, bool isOfDatacenter, CancellationToken cancellationToken) =>
            Waits ? await own.CopyAsync(makeCheckpoint, isOfDatacenter, cancellationToken) : (await makeCheckpoint(), []);

        public void HoldSweeps(TimeSpan maxWait) => own.HoldSweeps(HoldsSweeps ? maxWait : TimeSpan.Zero);

        public bool ReleaseSweeps() => own.ReleaseSweeps() || !HoldsSweeps;

        public WriteTimestamp StampCeilingOf(StorageId table) => HasCeilings ? own.StampCeilingOf(table) : new WriteTimestamp(1);
    }
}
