using System.IO.Hashing;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Storage;

namespace Coterie.Replica.Mutations;

/// <summary>
/// The greatest stamps that nodes' clocks have given to what is written here. A write that comes later, but from a node whose clock is behind, is told of them, and is
/// stamped again above them before it is acknowledged: so that of two writes at QUORUM the later one wins, whatever the clocks say.
/// </summary>
/// <remarks>
/// A table of fixed size, in which rows share places by their hash. What it says is never too small; where it is too great, a write is sent twice, and no more. That holds
/// over restarts too: a ceiling above all stamps is durable before any of them is acknowledged, and is what every place begins with. Clients' timestamps, hints and repairs are not
/// recorded. A conditional write can inherit a client's timestamp, so coordinators check an answer that is far ahead against the stored rows (<c>StoredTimestamps</c>).
/// Rows count for themselves; a deletion of more than a row counts for its whole partition. Used by the writer loop alone, but for what the comments say.
/// </remarks>
public sealed class ClockStamps(LocalState state)
{
    private const int Places = 1 << 16;

    /// <summary>How far above a stamp the ceiling is made durable. It waits for the disk, so not for each.</summary>
    private static readonly long Step = (long)TimeSpan.FromSeconds(3).TotalMicroseconds;

    private long[] _greatest = [];
    private long _floor;
    private long _ceiling;
    private long _durable;
    private volatile bool _isKnown;

    /// <summary>False: the store remembers none, for it is new, or lost. Until others have been asked (<see cref="Learn"/>), nobody can be told of a greater one. From any thread.</summary>
    public bool AreKnown => _isKnown;

    /// <summary>No stamp that was acknowledged here is greater. From any thread.</summary>
    public WriteTimestamp Ceiling => new(Volatile.Read(ref _ceiling));

    /// <summary>Before the first write.</summary>
    /// <exception cref="Model.MalformedDataException">What is stored is no ceiling.</exception>
    public void Load()
    {
        if (state.StampCeiling() is { } ceiling)
        {
            _floor = _ceiling = _durable = ceiling;
            _isKnown = true;
        }
    }

    /// <summary>What others have had: nothing of which this replica may have lost is greater. Once, before the first write is taken.</summary>
    public void Learn(WriteTimestamp ceiling)
    {
        if (!_isKnown)
        {
            _floor = ceiling.Microseconds;
            Volatile.Write(ref _ceiling, ceiling.Microseconds);
            _isKnown = true;
        }
    }

    /// <summary>Remembers the stamp of a mutation, and adds to the batch what must be durable with it.</summary>
    /// <param name="mutation">Valid, and stamped by a node's clock.</param>
    /// <param name="ceiling">For <see cref="MadeDurable"/>.</param>
    /// <returns>The greatest that was there before, if it is not less; else null.</returns>
    public WriteTimestamp? Take(ReadOnlySpan<byte> mutation, StorageBatch batch, out long ceiling)
    {
        var stamp = NewestTimestamp.OfMutation(mutation).Microseconds;
        if (_greatest.Length == 0)
        {
            _greatest = new long[Places];
        }

        // Looked at whole before anything is raised: its own rows are no others.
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

    /// <summary>The batch of a mutation with this ceiling is on the disk.</summary>
    public void MadeDurable(long ceiling) => _durable = Math.Max(_durable, ceiling);

    /// <param name="stamp">What all places of the mutation are raised to; null: they stay.</param>
    /// <returns>The greatest stamp of anything that the mutation may write over, or that may have deleted it.</returns>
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
