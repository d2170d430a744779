using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <param name="Token">The token of the mutation's partition.</param>
/// <param name="Rows">The number of rows in the mutation.</param>
internal readonly record struct RestoredRows(Token Token, ReadOnlyMemory<byte> Mutation, int Rows);

/// <summary>
/// Converts a table's live data to mutations for another table, keeping timestamps and expiry times. Deleted data, expired data and
/// tombstones are dropped.
/// </summary>
/// <param name="entries">The entries of all partitions, in key order.</param>
/// <param name="content">Transforms each row. Null leaves rows unchanged.</param>
/// <param name="target">The table that the mutations write to.</param>
/// <param name="now">The current time; data that expires before it is dropped.</param>
/// <param name="rowBytesMax">Larger rows are split into parts that merge back into the row. The greatest value splits none.</param>
internal sealed class LiveRowMutations(MergedRows entries, RowContent? content, StorageId target, CreationTime now, int rowBytesMax)
{
    private const int MutationBytes = 64 * 1024;
    private const int MutationEntries = 1_000;
    private const int PartElementsMax = 10_000;

    private readonly long _nowSeconds = now.Milliseconds / 1_000;
    private readonly PartitionPurge _purge = new();
    private readonly PooledBuffer _prefix = new();
    private readonly ArrayBufferWriter<byte> _partitionKey = new();
    private readonly PooledBuffer _left = new();
    private readonly PooledBuffer _changed = new();
    private readonly Queue<RestoredRows> _ready = [];
    private readonly ArrayBufferWriter<byte> _mutation = new();

    /// <summary>The unused rest of an array that many small mutations share, which saves the garbage collector most of its work.</summary>
    private Memory<byte> _spare;
    private Token _token;
    private int _rows;

    /// <summary>Whether expired data was left out.</summary>
    public bool HasDroppedExpiring { get; private set; }

    /// <summary>Whether data was kept that expires within a day.</summary>
    public bool HasKeptExpiringSoon { get; private set; }

    /// <summary>Returns the next mutation, or null if there are no more.</summary>
    /// <exception cref="MalformedDataException">The stored data cannot be decoded.</exception>
    public RestoredRows? Next()
    {
        while (_ready.Count == 0)
        {
            if (!entries.MoveNext())
            {
                Finish();
                return _ready.TryDequeue(out var last) ? last : null;
            }

            Take();
        }

        return _ready.Dequeue();
    }

    private void Take()
    {
        var length = DataKey.PartitionLengthOf(entries.Key);
        if (!entries.Key[..length].SequenceEqual(_prefix.Span))
        {
            Finish();
            _prefix.Clear();
            _prefix.Write(entries.Key[..length]);
            _partitionKey.ResetWrittenCount();
            DataKey.Read(entries.Key, out _, out _token, _partitionKey);
            _purge.Begin(PurgeLimit.AllDeadAt(now));
        }

        var key = entries.Key[length..];
        switch ((EntryKind)key[0])
        {
            case EntryKind.Header:
                _purge.Header(entries.Value);
                break;
            case EntryKind.RangeTombstone:
                _purge.Range(key, entries.Value);
                break;
            default:
                _left.Clear();
                var action = _purge.Row(key, entries.Value, _left, out _);
                HasDroppedExpiring = HasDroppedExpiring || (action != PurgeAction.Keep && ExpiresBy(entries.Value, _nowSeconds));
                switch (action)
                {
                    case PurgeAction.Keep:
                        Add(key, entries.Value);
                        break;
                    case PurgeAction.Replace:
                        Add(key, _left.Span);
                        break;
                }

                break;
        }
    }

    /// <summary>Whether any cell of the row expires by this Unix time in seconds.</summary>
    private static bool ExpiresBy(ReadOnlySpan<byte> row, long time)
    {
        var reader = new RowReader(row);
        var expires = reader.HasMarker && Expires(reader.Marker);
        while (!expires && reader.MoveNext())
        {
            expires = reader.Part != RowPart.Collection && Expires(reader.Cell);
        }

        return expires;

        bool Expires(in Cell cell) => cell.Kind == CellKind.Expiring && cell.ExpiresAtSeconds <= time;
    }

    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        HasKeptExpiringSoon = HasKeptExpiringSoon || ExpiresBy(stored, _nowSeconds + TimeSpan.SecondsPerDay);
        _changed.Clear();
        if (content?.Write(stored, _changed) == false)
        {
            return;
        }

        var row = content is null ? stored : _changed.Span;
        if (FitsOneMutation(row))
        {
            Write(key, row);
            _rows++;
            return;
        }

        if (content is not null)
        {
            _changed.Clear();
            content.WriteForSplit(stored, _changed);
            row = _changed.Span;
        }

        var parts = RowParts.Of(row.ToArray(), rowBytesMax, PartElementsMax);
        for (var i = 0; i < parts.Count; i++)
        {
            Write(key, parts[i].Span);
            _rows += i == 0 ? 1 : 0;
            Finish();
        }
    }

    /// <summary>A collection can grow beyond the elements that one write may have. Each takes more than a byte.</summary>
    private bool FitsOneMutation(ReadOnlySpan<byte> row) => row.Length <= rowBytesMax
        && (row.Length <= Limits.CollectionElementsMax || rowBytesMax == int.MaxValue
            || RowParts.Of(row.ToArray(), int.MaxValue, Limits.CollectionElementsMax).Count == 1);

    private void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        if (_mutation.WrittenCount > 0 && (_mutation.WrittenCount + row.Length > MutationBytes || _rows == MutationEntries))
        {
            Finish();
        }

        var writer = _mutation.WrittenCount == 0
            ? new MutationWriter(_mutation, target, _token, now, _partitionKey.WrittenSpan)
            : MutationWriter.Resume(_mutation);
        writer.Entry(key, row);
    }

    private void Finish()
    {
        if (_mutation.WrittenCount > 0)
        {
            MutationWriter.Resume(_mutation).Finish();
            var length = _mutation.WrittenCount;
            _spare = _spare.Length >= length ? _spare : GC.AllocateUninitializedArray<byte>(Math.Max(length, MutationBytes));
            _mutation.WrittenMemory.CopyTo(_spare);
            _ready.Enqueue(new RestoredRows(_token, _spare[..length], _rows));
            _spare = _spare[length..];
            _mutation.ResetWrittenCount();
            _rows = 0;
        }
    }
}
