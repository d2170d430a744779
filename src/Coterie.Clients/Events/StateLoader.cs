using System.Text.Json;
using Coterie.Clients.Requests;
using Microsoft.Extensions.Logging;

namespace Coterie.Clients.Events;

/// <summary>Loads an aggregate's state from its snapshot and the later events, and stores new snapshots.</summary>
internal sealed class StateLoader<T>(EventTable table, EventCodec<T> codec, ILogger log)
{
    private const int SnapshotLengthMax = 1024 * 1024;

    /// <summary>A load of this many events then reads those that were appended meanwhile.</summary>
    private const int LongLoad = 1_000;

    /// <remarks>
    /// The version is read first, and no later marker is passed. Otherwise a state could have events from before a masking with a version
    /// from after it, and a snapshot or a command could store the masked data again. For the same reason, all reads are at QUORUM.
    /// </remarks>
    public async Task<(TState State, long Version)> LoadAsync<TState>(
        string stream, Aggregate<TState, T> aggregate, CancellationToken cancellationToken)
    {
        var version = await table.VersionAsync(stream, table.Quorum, cancellationToken);
        var snapshots = version > 0 ? aggregate.Snapshots : null;
        var snapshot = snapshots is null ? null : await ReadSnapshotAsync(stream, snapshots, cancellationToken);
        var (state, after) = snapshot ?? (aggregate.Create(), 0);
        if (after >= version)
        {
            return (state, after);
        }

        var later = new StreamSlice(stream, after + 1, checked((int)(version - after))) { KnownVersion = version };
        await foreach (var row in table.ReadAsync(later, table.Quorum, cancellationToken))
        {
            state = row.IsEvent() ? aggregate.Apply(state, codec.Map(row).Data) : state;
        }

        if (later.Count >= LongLoad)
        {
            // Without this, the stream's other writers could make every snapshot and every command fail, since both need its version.
            var newest = table.ReadAsync(new StreamSlice(stream, version + 1, LongLoad), table.Quorum, cancellationToken);
            await foreach (var row in newest.TakeWhile(static row => row.IsEvent()))
            {
                (state, version) = (aggregate.Apply(state, codec.Map(row).Data), version + 1);
            }
        }

        if (later.Count >= snapshots?.Every)
        {
            await TryStoreSnapshotAsync(stream, snapshots, state, version, cancellationToken);
        }

        return (state, version);
    }

    private async Task<(TState State, long Version)?> ReadSnapshotAsync<TState>(
        string stream, SnapshotPolicy<TState> policy, CancellationToken cancellationToken)
    {
        if (await table.SnapshotAsync(stream, policy.Key, table.Quorum, cancellationToken) is not { } row)
        {
            return null;
        }

        try
        {
            return (JsonSerializer.Deserialize(row.Data, policy.Json)!, row.LastVersion);
        }
        catch (Exception e)
        {
            log.SnapshotNotUsed(policy.Name, stream, e.Message);
            return null;
        }
    }

    /// <summary>A snapshot only saves time, so no failure to store it fails the load.</summary>
    private async Task TryStoreSnapshotAsync<TState>(
        string stream, SnapshotPolicy<TState> policy, TState state, long version, CancellationToken cancellationToken)
    {
        try
        {
            var json = JsonSerializer.Serialize(state, policy.Json);
            if (json.Length > SnapshotLengthMax)
            {
                throw new JsonException($"It has {json.Length} characters, and the limit is {SnapshotLengthMax}");
            }

            if (StateComparison.FindDifference(state, JsonSerializer.Deserialize(json, policy.Json)) is { } difference)
            {
                throw new JsonException(difference);
            }

            await table.TryStoreSnapshotAsync(stream, policy.Key, new(version, json), cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            log.SnapshotNotUsed(policy.Name, stream, e.Message);
        }
    }
}
