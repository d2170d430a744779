using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>Sets how far one sweep may purge, and guarantees that the purged data cannot come back.</summary>
public abstract class SweepRule
{
    private readonly TrackedLock _gate = new();
    private Task<PurgeLimit>? _begun;

    /// <summary>The purge limit as known before the sweep begins; null if nothing may be purged.</summary>
    public abstract PurgeLimit? Limit { get; }

    /// <summary>True once <see cref="BeginAsync"/> has succeeded. Ranges are then swept without first scanning them for anything to purge.</summary>
    public bool HasBegun => Volatile.Read(ref _begun) is { IsCompletedSuccessfully: true };

    /// <summary>Returns the purge limit once the state that makes it safe is durable. Concurrent leaf sweeps share the result.</summary>
    /// <exception cref="IOException">That state could not be made durable, so nothing may be swept.</exception>
    public Task<PurgeLimit> BeginAsync()
    {
        using (_gate.Enter())
        {
            return _begun ??= SecureAsync();
        }
    }

    /// <inheritdoc cref="BeginAsync"/>
    protected abstract Task<PurgeLimit> SecureAsync();

    /// <summary>Whether the rule is still valid. Also checked on the writer loop before each write: must be fast and thread-safe.</summary>
    public virtual bool Holds => true;
}

/// <summary>Sweeps a leaderless group up to its horizon, since no replica accepts older mutations. See docs/decisions/0003-safe-deletes.md.</summary>
internal sealed class HorizonRule(Horizons horizons, StorageId table, ReplicaGroup group) : SweepRule
{
    private readonly Epoch _resetAt = horizons.Index.StateOf(table, group)?.ResetAt ?? Epoch.Zero;

    public override PurgeLimit? Limit => Holds && horizons.Index.StateOf(table, group)?.Deletes.Horizon is { Milliseconds: > 0 } horizon
        ? PurgeLimit.FromCreationTime(horizon)
        : null;

    /// <summary>A reset of floors ends the sweep, whose horizon may cover the tombstones written after the reset.</summary>
    public override bool Holds => !horizons.Index.WasResetSince(_resetAt);

    /// <summary>Makes the writer loop refuse repairs read under an older horizon. Repairs already accepted are stored before the sweep starts.</summary>
    protected override async Task<PurgeLimit> SecureAsync()
    {
        CreationTime horizon = await horizons.BeginSweepAsync(table, group);
        return horizon;
    }
}
