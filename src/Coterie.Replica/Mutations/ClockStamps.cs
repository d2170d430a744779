using System.Collections.Concurrent;
using System.IO.Hashing;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Storage;

namespace Coterie.Replica.Mutations;

/// <summary>
/// Tracks the highest node-assigned timestamps written to this replica. If a later write comes from a node whose clock is behind, the reply
/// reports the higher timestamp, and the coordinator restamps the write before acknowledging it. So of two QUORUM writes the later wins.
/// </summary>
/// <remarks>
/// Rows share the slots of a fixed-size hash table; a partition or range deletion counts for its whole partition. A slot is never too low,
/// and one that is too high only causes a write to be sent twice. After a restart, a table's slots start from its ceiling, which was
/// durable before any timestamp below it was acknowledged. Client timestamps, hints and repairs are not recorded. But a conditional write
/// can inherit a client's timestamp, so coordinators check a reply that is far ahead against the stored rows (<c>StoredTimestamps</c>).
/// Used only by the writer loop, unless noted.
/// </remarks>
public sealed class ClockStamps(LocalState state)
{
    private const int Places = 1 << 16;

    private readonly ConcurrentDictionary<StorageId, StampCeiling> _tables = [];

    /// <summary>The ceiling of all tables below format level 11. After that it stays, and applies beside each table's own.</summary>
    private StampCeiling _shared = new(0);

    private long[] _greatest = [];
    private int _pruneAt = 64;
    private volatile bool _isKnown;

    /// <summary>False for a new, lost or old store, until <see cref="Learn"/> supplies the other nodes' ceiling. Thread-safe.</summary>
    public bool AreKnown => _isKnown;

    /// <summary>The ceiling that all tables share, which heartbeats carry. Thread-safe.</summary>
    public WriteTimestamp Ceiling => new(_shared.Ceiling);

    /// <summary>Whether a table still exists, so that its ceiling must be kept.</summary>
    public Func<StorageId, bool> IsKept { private get; set; } = static _ => true;

    /// <summary>Loads the stored ceilings. Must be called before the first write.</summary>
    /// <exception cref="Model.MalformedDataException">A stored ceiling is corrupt.</exception>
    public void Load()
    {
        if (state.StampCeiling() is { } ceiling)
        {
            (_shared, _isKnown) = (new StampCeiling(ceiling), true);
        }

        foreach (var (table, own) in state.TableStampCeilings())
        {
            _tables[table] = new StampCeiling(own);
        }
    }

    /// <summary>Makes the ceilings unknown until <see cref="Learn"/>, because the store is lost or has gone back.</summary>
    public void MarkOutdated() => _isKnown = false;

    /// <summary>Adopts the other nodes' shared ceiling. Called once, before the first write with a node's timestamp.</summary>
    public void Learn(WriteTimestamp ceiling)
    {
        if (!_isKnown)
        {
            _shared.Adopt(ceiling.Microseconds);
            _isKnown = true;
        }
    }

    /// <summary>An upper bound on the node-assigned timestamps of the table's rows here. Thread-safe.</summary>
    public WriteTimestamp GreatestOf(StorageId table) => new(Math.Max(_shared.Greatest, _tables.GetValueOrDefault(table)?.Greatest ?? 0));

    /// <summary>Records a mutation's timestamp, and adds a higher ceiling to the batch if necessary.</summary>
    /// <param name="mutation">A validated mutation, timestamped by a node's clock.</param>
    /// <returns>The highest earlier timestamp for its rows, if that is not below the mutation's; otherwise null.</returns>
    public WriteTimestamp? Take(ReadOnlySpan<byte> mutation, StorageBatch batch, out PendingCeiling pending)
    {
        var (table, stamp) = (new MutationReader(mutation).Table, NewestTimestamp.OfMutation(mutation).Microseconds);
        if (_greatest.Length == 0)
        {
            _greatest = new long[Places];
        }

        // Read all slots before raising any, so that the mutation's own rows do not count as earlier writes.
        var bounds = BoundsOf(table, batch);
        var before = Math.Max(Math.Max(_shared.Floor, bounds.Floor), Visit(mutation, stamp: null));
        Visit(mutation, stamp);
        pending = bounds.Take(stamp) ? Store(table, bounds, batch) : default;
        return before >= stamp ? new WriteTimestamp(before) : null;
    }

    /// <summary>Raises a table's ceiling to that of the source of copied rows.</summary>
    internal PendingCeiling Adopt(StorageId table, WriteTimestamp ceiling, StorageBatch batch) =>
        BoundsOf(table, batch) is var bounds && bounds.Adopt(ceiling.Microseconds) ? Store(table, bounds, batch) : default;

    private StampCeiling BoundsOf(StorageId table, StorageBatch batch)
    {
        if (_tables.TryGetValue(table, out var own))
        {
            return own;
        }

        if (state.Format < StampCeilings.Since)
        {
            return _shared;
        }

        if (_tables.Count >= _pruneAt)
        {
            Prune(batch);
        }

        return _tables[table] = new StampCeiling(0);
    }

    private PendingCeiling Store(StorageId table, StampCeiling bounds, StorageBatch batch)
    {
        if (bounds != _shared)
        {
            LocalState.PutStampCeiling(batch, table, bounds.Ceiling);
        }

        // The shared ceiling also records that the others' are known.
        if (_isKnown || bounds == _shared)
        {
            LocalState.PutStampCeiling(batch, _shared.Ceiling);
        }

        return new PendingCeiling(bounds);
    }

    /// <summary>Removes the ceilings of dropped and truncated tables. Called each time that the number of tables has doubled.</summary>
    private void Prune(StorageBatch batch)
    {
        foreach (var table in _tables.Keys.Where(table => !IsKept(table)).OrderBy(static table => table.Value))
        {
            _tables.TryRemove(table, out _);
            LocalState.DeleteStampCeiling(batch, table);
        }

        _pruneAt = Math.Max(_pruneAt, 2 * _tables.Count);
    }

    /// <param name="stamp">The timestamp to raise the mutation's slots to; null to leave them unchanged.</param>
    /// <returns>The highest timestamp of any write that the mutation may overwrite, or that may have deleted its rows.</returns>
    private long Visit(ReadOnlySpan<byte> mutation, long? stamp)
    {
        var greatest = 0L;
        var reader = new MutationReader(mutation);
        ref var any = ref PlaceOf(reader, []);
        ref var wide = ref PlaceOf(reader, [(byte)EntryKind.Header]);
        while (reader.MoveNext())
        {
            var isWide = (EntryKind)reader.EntryKey[0] is EntryKind.Header or EntryKind.RangeTombstone;
            ref var row = ref isWide ? ref wide : ref PlaceOf(reader, reader.EntryKey);
            greatest = Math.Max(greatest, Math.Max(row, isWide ? any : wide));
            if (stamp is { } raised)
            {
                row = Math.Max(row, raised);
                any = Math.Max(any, raised);
            }
        }

        return greatest;
    }

    private ref long PlaceOf(in MutationReader mutation, ReadOnlySpan<byte> entryKey)
    {
        var partition = mutation.Token.Value ^ (long)((ulong)mutation.Table.Value << 32);
        return ref _greatest[(int)(XxHash3.HashToUInt64(entryKey, partition) % Places)];
    }
}
