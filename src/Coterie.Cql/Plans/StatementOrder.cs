using System.Buffers;
using System.IO.Hashing;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>Gives the statements of a batch within one partition the effect of their order, although they share one timestamp.</summary>
/// <remarks>
/// It removes the cells that a later statement overwrites or deletes. A deletion that a cell follows gets the timestamp before the batch's,
/// like that of a replaced collection. Distinct timestamps would not do: higher ones would beat the client's next write, and lower ones
/// would lose to its last. The entries stay separate and in order, since a feed makes a record of each.
/// </remarks>
internal sealed class StatementOrder
{
    /// <summary>The statement number of an entry that keeps its timestamps.</summary>
    public const int Exempt = -1;

    private readonly List<int> _statements = [];
    private readonly List<ulong> _keyHashes = [];
    private WriteTimestamp _timestamp;
    private int _first;
    private bool _hasSeveral;

    public void Clear()
    {
        _statements.Clear();
        (_first, _hasSeveral) = (Exempt, false);
    }

    /// <summary>Records the statement of the mutation's next entry.</summary>
    public void Add(int statement, WriteTimestamp timestamp)
    {
        _statements.Add(statement);
        if (statement != Exempt)
        {
            _first = _first == Exempt ? statement : _first;
            _hasSeveral |= statement != _first;
            _timestamp = timestamp;
        }
    }

    /// <summary>Whether two statements may write the same cell, or one may delete what another writes.</summary>
    public bool Matters(ReadOnlySpan<byte> mutation)
    {
        if (!_hasSeveral)
        {
            return false;
        }

        _keyHashes.Clear();
        for (var reader = new MutationReader(mutation); reader.MoveNext();)
        {
            if ((EntryKind)reader.EntryKey[0] is EntryKind.Header or EntryKind.RangeTombstone)
            {
                return true;
            }

            _keyHashes.Add(XxHash3.HashToUInt64(reader.EntryKey));
        }

        _keyHashes.Sort();
        return Enumerable.Range(1, _keyHashes.Count - 1).Any(i => _keyHashes[i] == _keyHashes[i - 1]);
    }

    /// <param name="dropsDeletions">Whether entries that only delete are left out, once they have had their effect on the others.</param>
    public void Apply(ReadOnlySpan<byte> mutation, IBufferWriter<byte> destination, bool dropsDeletions)
    {
        var reader = new MutationReader(mutation);
        var writer = new MutationWriter(destination, reader.Table, reader.Token, reader.Created, reader.PartitionKey, reader.Mark);
        var (entries, ranges) = (new List<RowEntry>(), new List<RangeDeletion>());
        while (reader.MoveNext())
        {
            var (key, statement) = (reader.EntryKey.ToArray(), _statements[entries.Count]);
            entries.Add(new RowEntry(key, reader.Row.ToArray()));
            if ((EntryKind)key[0] == EntryKind.RangeTombstone)
            {
                // With statement numbers as timestamps, the index finds the last statement that deletes a row.
                ranges.Add(new RangeDeletion(key, new Deletion(new WriteTimestamp(statement), default)));
            }
        }

        var (later, deleted) = (new LaterWrites(_timestamp), new RangeDeletionIndex(ranges));
        for (var i = entries.Count - 1; i >= 0; i--)
        {
            if (_statements[i] != Exempt)
            {
                var key = entries[i].EntryKey.Span;
                var isInRange = (EntryKind)key[0] == EntryKind.Row && deleted.At(key).Timestamp.Microseconds > _statements[i];
                entries[i] = entries[i] with { Row = isInRange ? default : later.Remainder(key, entries[i].Row.Span) };
            }
        }

        foreach (var entry in entries.Where(entry => !entry.Row.IsEmpty && (!dropsDeletions || HasElement(entry.Row.Span))))
        {
            writer.Entry(entry.EntryKey.Span, entry.Row.Span);
        }

        writer.Finish();
    }

    private static bool HasElement(ReadOnlySpan<byte> row)
    {
        for (var reader = new RowReader(row); reader.MoveNext();)
        {
            if (reader.Part == RowPart.Element)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Tracks the cells that later statements overwrite or delete. Entries must be passed in reverse order.</summary>
    private sealed class LaterWrites(WriteTimestamp timestamp)
    {
        private const int WholeRow = -1;
        private const int Marker = -2;

        /// <summary>Rows, columns and elements that are overwritten or deleted. Keys are hashed; 0 stands for a whole column.</summary>
        private readonly HashSet<(UInt128 Row, int Column, UInt128 Element)> _replaced = [];
        private readonly ArrayBufferWriter<byte> _row = new();
        private bool _isPartitionDeleted;
        private bool _hasCells;

        /// <summary>Returns what remains of an entry, which may be nothing.</summary>
        public byte[] Remainder(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> encoded)
        {
            var row = XxHash128.HashToUInt128(entryKey);
            if (_isPartitionDeleted || _replaced.Contains((row, WholeRow, 0)))
            {
                return [];
            }

            _row.ResetWrittenCount();
            var reader = new RowReader(encoded);
            var writer = new RowWriter(_row);
            if (reader.HasRanges)
            {
                writer.HasRanges();
            }

            writer.RowDeletion(Lowered(reader.RowDeletion));
            if (!reader.RowDeletion.IsNone)
            {
                _replaced.Add((row, WholeRow, 0));
                _isPartitionDeleted = (EntryKind)entryKey[0] == EntryKind.Header;
            }

            if (reader.HasMarker && Claim(row, Marker, 0))
            {
                writer.Marker(reader.Marker);
            }

            WriteColumns(row, ref reader, ref writer);
            if (writer.IsEmpty)
            {
                return [];
            }

            writer.Finish();
            return _row.WrittenSpan.ToArray();
        }

        private void WriteColumns(UInt128 row, scoped ref RowReader reader, scoped ref RowWriter writer)
        {
            var isCollectionReplaced = false;
            while (reader.MoveNext())
            {
                var column = reader.Column.Value;
                switch (reader.Part)
                {
                    case RowPart.SimpleColumn when Claim(row, column, 0):
                        writer.SimpleColumn(reader.Column, reader.Cell);
                        break;
                    case RowPart.Collection:
                        var deletion = reader.CollectionDeletion;
                        isCollectionReplaced = deletion.IsNone ? _replaced.Contains((row, column, 0)) : !_replaced.Add((row, column, 0));
                        writer.BeginCollection(reader.Column, isCollectionReplaced ? Deletion.None : Lowered(deletion));
                        break;
                    case RowPart.Element when !isCollectionReplaced && Claim(row, column, XxHash128.HashToUInt128(reader.ElementKey)):
                        writer.Element(reader.ElementKey, reader.Cell);
                        break;
                }
            }
        }

        /// <summary>Records a cell, and returns false if a later entry has it already.</summary>
        private bool Claim(UInt128 row, int column, UInt128 element)
        {
            _hasCells = true;
            return _replaced.Add((row, column, element));
        }

        private Deletion Lowered(Deletion deletion) =>
            _hasCells && deletion.Timestamp == timestamp ? deletion with { Timestamp = new(timestamp.Microseconds - 1) } : deletion;
    }
}
