using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Reads.Isolation;

/// <summary>
/// A sequence lock for each stripe of tokens. It shows a reader whether a write of several entries of its partition overlapped the read.
/// A write of one entry is atomic in any case, and is ignored.
/// </summary>
/// <remarks>Invariants: a version is odd while such a write is in progress. A mutation's entries are adjacent in a batch.</remarks>
public sealed class MultiEntryWrites : IWriteListener
{
    private const int StripeCount = 4_096;

    private readonly int[] _versions = new int[StripeCount];
    private readonly List<int> _writing = [];

    /// <inheritdoc/>
    public void BeginWrite(StorageBatch batch)
    {
        ReadOnlySpan<byte> previous = [];
        foreach (var item in batch)
        {
            if (item.Area != StorageArea.Data || item.Operation == BatchOperation.DeleteRange)
            {
                continue;
            }

            var token = DataKey.TokenOf(item.Key);
            var stripe = StripeOf(token);
            var isFurtherEntry = !previous.IsEmpty && DataKey.TokenOf(previous) == token && !previous.SequenceEqual(item.Key);
            if (isFurtherEntry && int.IsEvenInteger(_versions[stripe]))
            {
                Interlocked.Increment(ref _versions[stripe]);
                _writing.Add(stripe);
            }

            previous = item.Key;
        }
    }

    /// <inheritdoc/>
    public void EndWrite(StorageBatch batch, bool isApplied)
    {
        foreach (var stripe in _writing)
        {
            Interlocked.Increment(ref _versions[stripe]);
        }

        _writing.Clear();
    }

    /// <summary>
    /// Returns a version that changes with each write of several entries in the token's stripe; null while such a write is in progress.
    /// </summary>
    internal int? VersionOf(Token token)
    {
        Volatile.ReadBarrier();
        var version = Volatile.Read(ref _versions[StripeOf(token)]);
        return int.IsEvenInteger(version) ? version : null;
    }

    private static int StripeOf(Token token) => (int)(token.Value & (StripeCount - 1));
}
