using System.IO.Hashing;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Storage;

namespace Coterie.Replica.Mutations;

/// <summary>Tracks the highest node-assigned timestamps written to this replica. If a later write comes from a node whose clock is behind, the reply reports
/// the higher timestamp, and the coordinator restamps the write before acknowledging it. So of two QUORUM writes the later wins.</summary>
/// <remarks>Rows share the slots of a fixed-size hash table; a partition or range deletion counts for its whole partition. A slot is never too low, and one
/// that is too high only causes a write to be sent twice. After a restart, every slot starts from a ceiling that was durable before any timestamp below it was
/// acknowledged. Client timestamps, hints and repairs are not recorded. But a conditional write can inherit a client's timestamp, so coordinators check a reply
/// that is far ahead against the stored rows (<c>StoredTimestamps</c>). Used only by the writer loop, unless noted.</remarks>
public sealed class ClockStamps(LocalState state)
{
    private const int Places = 1 << 16;

    /// <summary>The margin by which the ceiling is set above a timestamp, so that the ceiling need not be written to disk for every write.</summary>
    private static readonly long Step = (long)TimeSpan.FromSeconds(3).TotalMicroseconds;

    private long[] _greatest = [];
    private long _floor;
    private long _ceiling;
    private long _durable;
    private volatile bool _isKnown;

    /// <summary>False for a new or lost store, until <see cref="Learn"/> supplies the other nodes' ceiling. Thread-safe.</summary>
    public bool AreKnown => _isKnown;

    /// <summary>An upper bound on all timestamps acknowledged here. Thread-safe.</summary>
    public WriteTimestamp Ceiling => new(Volatile.Read(ref _ceiling));

    /// <summary>Loads the stored ceiling. Must be called before the first write.</summary>
    /// <exception cref="Model.MalformedDataException">The stored ceiling is corrupt.</exception>
    public void Load()
    {
        if (state.StampCeiling() is { } ceiling)
        {
            _floor = _ceiling = _durable = ceiling;
            _isKnown = true;
        }
    }

    /// <summary>Adopts the other nodes' ceiling, which is above any timestamp in this node's lost store. Called once, before the first write.</summary>
    public void Learn(WriteTimestamp ceiling)
    {
        if (!_isKnown)
        {
            _floor = ceiling.Microseconds;
            Volatile.Write(ref _ceiling, ceiling.Microseconds);
            _isKnown = true;
        }
    }

    /// <summary>Records a mutation's timestamp, and adds a higher ceiling to the batch if necessary.</summary>
    /// <param name="mutation">A validated mutation, timestamped by a node's clock.</param>
    /// <param name="ceiling">The value to pass to <see cref="MadeDurable"/>.</param>
    /// <returns>The highest earlier timestamp for its rows, if that is not below the mutation's; otherwise null.</returns>
    public WriteTimestamp? Take(ReadOnlySpan<byte> mutation, StorageBatch batch, out long ceiling)
    {
        var stamp = NewestTimestamp.OfMutation(mutation).Microseconds;
        if (_greatest.Length == 0)
        {
            _greatest = new long[Places];
        }

        // Read all slots before raising any, so that the mutation's own rows do not count as earlier writes.
        var before = Math.Max(_floor, Visit(mutation, stamp: null));
        Visit(mutation, stamp);
        ceiling = _durable;
        if (stamp > _durable)
        {
            Volatile.Write(ref _ceiling, Math.Max(_ceiling, new WriteTimestamp(stamp).Plus(Step).Microseconds));
            LocalState.PutStampCeiling(batch, _ceiling);
            ceiling = _ceiling;
        }

        return before >= stamp ? new WriteTimestamp(before) : null;
    }

    /// <summary>Reports that the batch with this ceiling is durable.</summary>
    public void MadeDurable(long ceiling) => _durable = Math.Max(_durable, ceiling);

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
