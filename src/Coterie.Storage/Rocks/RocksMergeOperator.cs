using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Coterie.Model.Pooling;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Exposes the row merge function to RocksDB as a merge operator. RocksDB calls it on its own threads, during reads, flushes and
/// compactions.
/// </summary>
/// <remarks>
/// An exception in native code would end the process, and a failed full merge stops all later flushes and compactions. So undecodable
/// operands are skipped, counted and logged: they were unreadable anyway, and one bad row must not stop the store on all its replicas.
/// Writes are validated, so only memory corruption can cause them. The object lives until RocksDB calls the destructor; the state pointer
/// is its <see cref="GCHandle"/>.
/// </remarks>
internal sealed unsafe partial class RocksMergeOperator : IDisposable
{
    private const int AttemptsMax = 100;
    private const int LimitedBytesMax = 64 * 1024;

    private static readonly TimeSpan MemoryPause = TimeSpan.FromMilliseconds(100);

    private readonly RowMergeFunction _merge;
    private readonly ILogger _logger;
    private readonly ThreadLocal<Scratch> _scratch = new(() => new Scratch());
    private readonly byte* _name;
    private long _undecodable;

    private RocksMergeOperator(RowMergeFunction merge, ILogger logger)
    {
        _merge = merge;
        _logger = logger;

        // The name is stored in each table file; a database can be opened only with an operator of the same name.
        var name = "coterie.row.1\0"u8;
        _name = (byte*)NativeMemory.Alloc((nuint)name.Length);
        name.CopyTo(new Span<byte>(_name, name.Length));
    }

    /// <summary>While set, the calling thread's merges of long rows fail at once. Only for reads: a failed merge in a flush stops the store.</summary>
    [field: ThreadStatic]
    internal static bool IsLimited { get; set; }

    /// <summary>The number of operands skipped because they could not be decoded.</summary>
    internal long UndecodableOperands => Volatile.Read(ref _undecodable);

    public void Dispose()
    {
        NativeMemory.Free(_name);
        _scratch.Dispose();
    }

    /// <summary>Creates the native merge operator. The RocksDB options that it is set on take ownership of it.</summary>
    internal static nint Create(RowMergeFunction merge, ILogger logger, out RocksMergeOperator managed)
    {
        managed = new RocksMergeOperator(merge, logger);
        return RocksNativeOptions.rocksdb_mergeoperator_create(
            GCHandle.ToIntPtr(GCHandle.Alloc(managed)), &Destroy, &FullMerge, &PartialMerge, &DeleteValue, &Name);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Destroy(nint state)
    {
        var handle = GCHandle.FromIntPtr(state);
        ((RocksMergeOperator)handle.Target!).Dispose();
        handle.Free();
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte* Name(nint state) => ((RocksMergeOperator)GCHandle.FromIntPtr(state).Target!)._name;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void DeleteValue(nint state, byte* value, nuint length) => NativeMemory.Free(value);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte* FullMerge(
        nint state, byte* key, nuint keyLength, byte* existing, nuint existingLength, byte** operands, nuint* lengths, int count, byte* success, nuint* length) =>
        ((RocksMergeOperator)GCHandle.FromIntPtr(state).Target!).Fold(existing, existingLength, new Operands(operands, lengths, count), success, length, isFull: true);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte* PartialMerge(
        nint state, byte* key, nuint keyLength, byte** operands, nuint* lengths, int count, byte* success, nuint* length) =>
        ((RocksMergeOperator)GCHandle.FromIntPtr(state).Target!).Fold(null, 0, new Operands(operands, lengths, count), success, length, isFull: false);

    private byte* Fold(byte* existing, nuint existingLength, in Operands operands, byte* success, nuint* length, bool isFull, int attempt = 1)
    {
        *success = 0;
        *length = 0;
        try
        {
            if (existing is null && operands.Count == 1)
            {
                // A row that was written once, as most events are.
                return Result(operands[0], success, length);
            }

            if (IsLimited && existingLength + operands.Bytes > LimitedBytesMax)
            {
                return null;
            }

            var scratch = _scratch.Value!;
            var first = existing is null ? operands[0] : new ReadOnlySpan<byte>(existing, checked((int)existingLength));
            var folded = scratch.Fold(_merge, first, operands, existing is null ? 1 : 0, isFull, out var undecodable);
            if (undecodable > 0)
            {
                Report(undecodable);
                if (!isFull)
                {
                    // A partial merge may always be declined: the operands stay as they are, for the full merge to handle.
                    return null;
                }
            }

            var result = Result(folded, success, length);
            scratch.Trim();
            return result;
        }
        catch (OutOfMemoryException) when (attempt < AttemptsMax)
        {
            // Out of memory: waits for running requests to release some, then retries, because a failed flush or compaction would stop the store.
            Thread.Sleep(MemoryPause);
            return Fold(existing, existingLength, operands, success, length, isFull, attempt + 1);
        }
        catch (Exception exception)
        {
            // A bug in the merge, or still no memory: the read fails, or the store stops. This is not treated as corruption.
            LogBroken(exception);
            return null;
        }
    }

    private static byte* Result(ReadOnlySpan<byte> row, byte* success, nuint* length)
    {
        var result = (byte*)NativeMemory.Alloc((nuint)Math.Max(row.Length, 1));
        row.CopyTo(new Span<byte>(result, row.Length));
        *length = (nuint)row.Length;
        *success = 1;
        return result;
    }

    private void Report(int undecodable)
    {
        if (Interlocked.Add(ref _undecodable, undecodable) == undecodable)
        {
            LogUndecodable();
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Stored bytes of a row cannot be decoded and were left out of a merge. This is logged once; further cases are only counted")]
    private partial void LogUndecodable();

    [LoggerMessage(Level = LogLevel.Critical, Message = "A merge failed")]
    private partial void LogBroken(Exception exception);

    private readonly struct Operands(byte** values, nuint* lengths, int count)
    {
        public int Count => count;

        public nuint Bytes
        {
            get
            {
                nuint bytes = 0;
                for (var i = 0; i < count; i++)
                {
                    bytes += lengths[i];
                }

                return bytes;
            }
        }

        public ReadOnlySpan<byte> this[int index] => new(values[index], checked((int)lengths[index]));
    }

    /// <summary>
    /// Per-thread merge buffers. Operands are merged pairwise as a tree, so that a large row is not rewritten for each small operand.
    /// </summary>
    private sealed class Scratch
    {
        // Two buffers per depth, because one half must be kept while the other is merged.
        private readonly List<(PooledBuffer Left, PooledBuffer Right)> _halves = [];

        public ReadOnlySpan<byte> Fold(RowMergeFunction merge, ReadOnlySpan<byte> first, in Operands operands, int start, bool skipUndecodable, out int undecodable)
        {
            undecodable = 0;
            try
            {
                var rest = FoldPairs(merge, operands, start, operands.Count, depth: 1, isLeft: false);
                return Join(merge, first, rest, BufferOf(depth: 0, isLeft: false));
            }
            catch (MalformedDataException)
            {
                return FoldDecodable(merge, first, operands, start, skipUndecodable, out undecodable);
            }
        }

        /// <summary>Releases the buffers, so that each thread does not keep the memory that one huge row needed.</summary>
        public void Trim()
        {
            foreach (var (left, right) in _halves)
            {
                left.Clear();
                right.Clear();
            }
        }

        private static ReadOnlySpan<byte> Join(RowMergeFunction merge, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, PooledBuffer destination)
        {
            destination.Truncate(0);
            merge(left, right, destination);
            return destination.Span;
        }

        private PooledBuffer BufferOf(int depth, bool isLeft)
        {
            while (_halves.Count <= depth)
            {
                _halves.Add((new PooledBuffer(), new PooledBuffer()));
            }

            return isLeft ? _halves[depth].Left : _halves[depth].Right;
        }

        private ReadOnlySpan<byte> FoldPairs(RowMergeFunction merge, in Operands operands, int from, int to, int depth, bool isLeft)
        {
            if (to - from == 1)
            {
                return operands[from];
            }

            var middle = (from + to) / 2;
            var left = FoldPairs(merge, operands, from, middle, depth + 1, isLeft: true);
            var right = FoldPairs(merge, operands, middle, to, depth + 1, isLeft: false);
            return Join(merge, left, right, BufferOf(depth, isLeft));
        }

        /// <summary>Merges the operands one by one, skipping those that cannot be decoded.</summary>
        private ReadOnlySpan<byte> FoldDecodable(RowMergeFunction merge, ReadOnlySpan<byte> first, in Operands operands, int start, bool skipUndecodable, out int undecodable)
        {
            undecodable = 0;
            var folded = first;
            var isLeft = false;
            for (var i = start; i < operands.Count; i++)
            {
                try
                {
                    // Writes to the buffer that does not hold the current result.
                    folded = Join(merge, folded, operands[i], BufferOf(depth: 0, !isLeft));
                    isLeft = !isLeft;
                }
                catch (MalformedDataException)
                {
                    undecodable++;
                    if (!skipUndecodable)
                    {
                        return folded;
                    }

                    folded = Decodable(merge, folded, operands[i]);
                }
            }

            return folded;
        }

        // Returns whichever of two unmergeable values can be decoded. The left value is tested by merging it with itself.
        private ReadOnlySpan<byte> Decodable(RowMergeFunction merge, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
        {
            try
            {
                Join(merge, left, left, BufferOf(depth: 1, isLeft: true));
                return left;
            }
            catch (MalformedDataException)
            {
                return right;
            }
        }
    }
}
