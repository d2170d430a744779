using System.Numerics;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Wire;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Hints;

/// <summary>Reads hints on the I/O pool. This is rare, so the object is not pooled.</summary>
internal sealed class HintReadWork(IStorageEngine engine, HintReadRequest asked, int countMax, ReplyTo reply, ILogger logger) : IStorageWork
{
    public void Run()
    {
        byte[] answer;
        try
        {
            answer = asked.Target is { } target ? Chunk(target, asked.From).ToBytes() : new HintSummary(Summary()).ToBytes();
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            ReplicaLog.HintsUnreadable(logger, exception);
            reply.Send(ReplyStatus.Failed, []);
            return;
        }

        reply.Send(ReplyStatus.Ok, answer);
    }

    private HintChunk Chunk(NodeId target, ulong from)
    {
        var lower = new byte[HintKey.HintBytes];
        var upper = new byte[HintKey.HintBytes + 1];
        HintKey.Hint(lower, target, from);
        HintKey.Hint(upper, target, ulong.MaxValue);
        var hints = new List<StoredHint>();
        var bytes = 0;
        try
        {
            using var cursor = engine.Scan(StorageArea.Hints, lower, upper, reverse: false);
            while (hints.Count < countMax && bytes < Limits.HintChunkBytesMax && cursor.MoveNext())
            {
                if (HintKey.TryReadHint(cursor.Key, out _, out var sequence))
                {
                    hints.Add(new StoredHint(sequence, cursor.Value.ToArray()));
                    bytes += cursor.Value.Length;
                }
            }

            return new HintChunk(hints, IsDamaged: false);
        }
        catch (StorageCorruptException exception)
        {
            ReplicaLog.HintsUnreadable(logger, exception);

            // The damaged hints before a readable one are reported as one empty hint, which the reader drops like any malformed one.
            return hints.Count == 0 && FirstReadable(lower, upper) is { } next && HintKey.TryReadHint(next, out _, out var sequence)
                && sequence > from
                ? new HintChunk([new StoredHint(sequence - 1, default)], IsDamaged: false)
                : new HintChunk(hints, IsDamaged: true);
        }
    }

    /// <summary>Finds the first key behind the damage at <paramref name="lower"/>, by seeking at doubling and then halving distances.</summary>
    private byte[]? FirstReadable(byte[] lower, byte[] upper)
    {
        var (damaged, end) = (NumberOf(lower), NumberOf(upper));
        var (step, found) = (BigInteger.One, default(byte[]));
        for (; damaged + step <= end && !TrySeek(damaged + step); step *= 2)
        {
            damaged += step;
        }

        for (step /= 2; step > 0; step /= 2)
        {
            damaged += damaged + step <= end && !TrySeek(damaged + step) ? step : 0;
        }

        return found;

        static BigInteger NumberOf(byte[] key) =>
            new(((byte[])[.. key, .. new byte[HintKey.HintBytes]]).AsSpan(0, HintKey.HintBytes), isUnsigned: true, isBigEndian: true);

        bool TrySeek(BigInteger number)
        {
            var digits = number.ToByteArray(isUnsigned: true, isBigEndian: true);
            try
            {
                using var cursor = engine.Scan(
                    StorageArea.Hints, [.. new byte[HintKey.HintBytes - digits.Length], .. digits], upper, reverse: false);
                found = cursor.MoveNext() ? cursor.Key.ToArray() : null;
                return true;
            }
            catch (StorageCorruptException)
            {
                return false;
            }
        }
    }

    /// <summary>Counts all hints per target, once at startup. Unreadable ones are not counted; the replay reports them.</summary>
    private List<HintsOfTarget> Summary()
    {
        var all = new List<HintsOfTarget>();
        var upper = HintKey.HintsUpper.ToArray();
        for (var lower = HintKey.HintsLower.ToArray(); lower is not null;)
        {
            lower = CountFrom(lower, upper, all);
        }

        return all;
    }

    /// <summary>Counts hints from a key on. Returns null at the end or, after corrupt data, the key to continue from.</summary>
    private byte[]? CountFrom(byte[] lower, byte[] upper, List<HintsOfTarget> all)
    {
        var current = default(HintsOfTarget);
        try
        {
            using var cursor = engine.Scan(StorageArea.Hints, lower, upper, reverse: false);
            while (cursor.MoveNext())
            {
                if (!HintKey.TryReadHint(cursor.Key, out var target, out var sequence))
                {
                    continue;
                }

                if (target != current.Target)
                {
                    Add(all, current);
                    current = new HintsOfTarget(target, 0, 0, 0, long.MaxValue);
                }

                current = new HintsOfTarget(
                    target, current.Count + 1, current.Bytes + HintKey.HintBytes + cursor.Value.Length, sequence, Math.Min(current.OldestCreated, CreatedOf(cursor.Value)));
            }

            Add(all, current);
            return null;
        }
        catch (StorageCorruptException exception)
        {
            ReplicaLog.HintsUnreadable(logger, exception);
            if (current.Count == 0)
            {
                return FirstReadable(lower, upper);
            }

            Add(all, current with { Last = ulong.MaxValue });
            var next = new byte[HintKey.HintBytes + 1];
            HintKey.Hint(next, current.Target, ulong.MaxValue);
            return next;
        }
    }

    private static void Add(List<HintsOfTarget> all, in HintsOfTarget one)
    {
        if (one.Count > 0)
        {
            all.Add(one);
        }
    }

    private static long CreatedOf(ReadOnlySpan<byte> stored)
    {
        try
        {
            return stored.IsEmpty ? long.MaxValue : new MutationReader(stored[1..]).Created.Milliseconds;
        }
        catch (MalformedDataException)
        {
            return long.MaxValue;
        }
    }
}
