using System.Buffers.Binary;
using System.Globalization;
using Coterie.Cluster.Ring;
using Coterie.Model.Wire;
using Coterie.Replica.Local;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>Stores each <see cref="GroupState"/> under the table's storage id and the replica group's name.</summary>
internal sealed class HorizonStore(IStorageEngine engine, IStorageWriter writer)
{
    private readonly LocalArea _area = new(engine, writer, "deletes/");
    private readonly LocalArea _node = new(engine, writer, "losses/");
    private readonly Dictionary<string, GroupState> _states = new(StringComparer.Ordinal);

    /// <summary>All states, including those still being written. Guarded by the lock of <see cref="HorizonIndex"/>.</summary>
    public IReadOnlyDictionary<string, GroupState> States => _states;

    /// <exception cref="MalformedDataException">A stored state is corrupt.</exception>
    public void Load() => _area.Scan((key, value) => _states[key] = GroupState.Read(value));

    /// <exception cref="IOException">The state could not be made durable.</exception>
    public Task PutAsync(string key, GroupState state)
    {
        _states[key] = state;
        return _area.PutAsync(key, state.ToBytes());
    }

    /// <summary>Removes a state from memory. The caller must then delete it from disk, outside the lock.</summary>
    public void Forget(string key) => _states.Remove(key);

    public Task DeleteAsync(string key) => _area.DeleteAsync(key);

    /// <summary>Observes a write that no caller awaits, and ignores its I/O error.</summary>
    public static async Task ObserveAsync(Task durable)
    {
        try
        {
            await durable;
        }
        catch (IOException)
        {
            // The store reports the failure again on the next write.
        }
    }

    /// <summary>Completes when all earlier writes of any kind are durable, in any sync mode.</summary>
    public Task BarrierAsync() => _node.PutAsync("barrier", ReadOnlyMemory<byte>.Empty);

    /// <summary>Reads this node's last loss of writes; the default value if there was none.</summary>
    /// <exception cref="MalformedDataException">The stored record is corrupt.</exception>
    public Loss Loss()
    {
        var value = _node.Get("last");
        return value is null ? default
            : value.Length == 12 ? new Loss(BinaryPrimitives.ReadInt64BigEndian(value), BinaryPrimitives.ReadUInt32BigEndian(value.AsSpan(8)))
            : throw new MalformedDataException($"loss of {value.Length} bytes");
    }

    /// <exception cref="IOException">The record could not be made durable.</exception>
    public Task SetLossAsync(Loss loss)
    {
        var value = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(value, loss.Incarnation);
        BinaryPrimitives.WriteUInt32BigEndian(value.AsSpan(8), loss.Below);
        return _node.PutAsync("last", value);
    }

    /// <summary>
    /// Reads the first storage id that the loss of the whole store does not affect: 0 if that is not known yet, and null if no such loss is
    /// recorded.
    /// </summary>
    /// <exception cref="MalformedDataException">The stored record is corrupt.</exception>
    public uint? EmptiedBelow() => _node.Get("store") switch
    {
        null => null,
        { Length: sizeof(uint) } value => BinaryPrimitives.ReadUInt32BigEndian(value),
        var value => throw new MalformedDataException($"loss of a store of {value.Length} bytes"),
    };

    /// <exception cref="IOException">The record could not be made durable.</exception>
    public Task SetEmptiedBelowAsync(uint table)
    {
        var value = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(value, table);
        return _node.PutAsync("store", value);
    }

    public static string KeyOf(StorageId table, ReplicaGroup group) => KeyOf(table, group.Name);

    /// <param name="group">The name of a current or past replica group.</param>
    public static string KeyOf(StorageId table, UInt128 group) => string.Create(CultureInfo.InvariantCulture, $"{table.Value:x8}/{group:x32}");

    public static StorageId? TableOf(string key) =>
        key.Length > 8 && uint.TryParse(key.AsSpan(0, 8), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var table) ? new StorageId(table) : null;
}

/// <summary>A loss of writes by this node.</summary>
/// <param name="Incarnation">The incarnation that the node took after the loss; 0 if nothing was lost.</param>
/// <param name="Below">Tables with a lower storage id are affected. 0 if not known yet, because the metadata was lost too.</param>
internal readonly record struct Loss(long Incarnation, uint Below);
