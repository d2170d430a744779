using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a Raft member's term and vote are not persisted, as if never synced. See docs/formats.md.</summary>
public sealed class ForgottenVotes(IStorageEngine inner) : WrappedEngine(inner)
{
    private const int GroupBytes = sizeof(ulong);
    private const byte StateKind = 0;

    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(
            batch, static item => item.Area != StorageArea.Raft || item.Key.Length != GroupBytes + 1 || item.Key[GroupBytes] != StateKind);
}
