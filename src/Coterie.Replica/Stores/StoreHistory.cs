using System.Buffers;
using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>
/// A store's record of its starts. Other members, its witnesses, remember the last position that the store has reported. Comparing the two
/// shows whether the store has been replaced by an earlier copy. It does no I/O.
/// </summary>
/// <param name="Created">See <see cref="StorePosition.Created"/>.</param>
/// <param name="Starts">
/// The latest starts, oldest first. Each has the count at which it began, which is one above the last count of the previous start.
/// </param>
public sealed record StoreHistory(long Created, ImmutableArray<StoreProgress> Starts) : IWritable
{
    public const int StartsMax = 256;

    /// <summary>
    /// The longest time between the nodes' snapshots for which the rollback of a whole cluster is not mistaken for an old disk.
    /// </summary>
    public static readonly TimeSpan SnapshotsApartMax = TimeSpan.FromMinutes(1);

    /// <summary>The witness that has shown this store to be old; null if none has.</summary>
    public NodeId? FoundOldBy { get; init; }

    /// <summary>Adds a start, and forgets the oldest one if there are too many.</summary>
    /// <param name="count">The last count that the store has.</param>
    public StoreHistory Started(long id, long count)
    {
        var first = Math.Max(count, Starts.IsEmpty ? 0 : Starts[^1].Count) + 1;
        return this with { Starts = [.. Starts.TakeLast(StartsMax - 1), new StoreProgress(id, first)] };
    }

    public bool Lists(long start) => Starts.Any(one => one.Start == start);

    /// <summary>Whether the position that a witness remembers proves that this store is an earlier copy.</summary>
    /// <param name="witnessHasRunSince">
    /// Whether the witness has run without a restart since it received the position. If so, it cannot have been restored from a slightly
    /// later snapshot itself, and no tolerance applies.
    /// </param>
    /// <param name="count">The count of the current start.</param>
    public bool IsBehind(StorePosition remembered, bool witnessHasRunSince, long count)
    {
        if (remembered == StorePosition.None)
        {
            return false;
        }

        for (var index = 0; index < Starts.Length; index++)
        {
            if (Starts[index].Start == remembered.Progress.Start)
            {
                var last = index + 1 < Starts.Length ? Starts[index + 1].Count - 1 : count;
                return remembered.Progress.Count - last > (witnessHasRunSince ? 0 : SnapshotsApartMax.TotalMilliseconds);
            }
        }

        // An unknown start is harmless if it belongs to an earlier store, or is older than all that are listed.
        return remembered.Created == Created ? remembered.Progress.Count >= Starts[0].Count : remembered.Created > Created;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Created);
        destination.WriteNode(FoundOldBy.GetValueOrDefault());
        destination.WriteVariable((uint)Starts.Length);
        foreach (var start in Starts)
        {
            destination.WriteInt64(start.Start);
            destination.WriteInt64(start.Count);
        }
    }

    /// <exception cref="MalformedDataException">The stored history is corrupt.</exception>
    public static StoreHistory Read(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        var (created, witness) = (reader.ReadInt64(), reader.ReadNode());
        var starts = new StoreProgress[reader.ReadCount(StartsMax, "starts of a store")];
        for (var index = 0; index < starts.Length; index++)
        {
            starts[index] = new StoreProgress(reader.ReadInt64(), reader.ReadInt64());
        }

        reader.ExpectEnd("the history of a store");
        return new StoreHistory(created, [.. starts]) { FoundOldBy = witness == default ? null : witness };
    }
}
