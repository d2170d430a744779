using System.Buffers.Binary;
using System.IO.Hashing;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Local;

/// <summary>
/// The identity under which this node sums counter increments. A sum may continue only if the store has all of its acknowledged increments,
/// so the identity changes with each new store (a random seed) and each loss of writes (the incarnation). Sums under earlier identities
/// remain part of the total.
/// </summary>
public sealed class CountingIdentity(LocalState state, HorizonIndex losses)
{
    private Guid _seed;

    /// <summary>Loads or creates the seed. Must complete before any counter is updated.</summary>
    /// <exception cref="IOException">The seed could not be made durable.</exception>
    /// <exception cref="Model.MalformedDataException">The stored seed is corrupt.</exception>
    public async Task LoadAsync(IdSource ids)
    {
        if (state.CountingSeed() is { } known)
        {
            _seed = known;
            return;
        }

        var chosen = ids.NextGuid();
        await state.SetCountingSeedAsync(chosen);
        _seed = chosen;
    }

    /// <summary>Returns the identity to use for a partition's counters.</summary>
    public CountingId Of(StorageId table, Token token)
    {
        Span<byte> source = stackalloc byte[16 + sizeof(long)];
        _seed.TryWriteBytes(source, bigEndian: true, out _);
        BinaryPrimitives.WriteInt64BigEndian(source[16..], losses.IncarnationOf(table, token));
        Span<byte> hash = stackalloc byte[16];
        XxHash128.Hash(source, hash);
        return new CountingId(new Guid(hash, bigEndian: true));
    }
}
