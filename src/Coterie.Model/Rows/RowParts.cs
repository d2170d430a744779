using System.Buffers;

namespace Coterie.Model.Rows;

/// <summary>Splits a row into parts that merge back into it, so that a row that has outgrown the mutation limits can still be sent.</summary>
/// <remarks>Every part is within the given limits, unless it consists of one cell that exceeds them. Such a cell was written by a single mutation, so it still
/// fits in a mutation.</remarks>
public static class RowParts
{
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Of(ReadOnlyMemory<byte> row, int bytesWanted, int elementsMax)
    {
        var cutter = new Cutter(bytesWanted, elementsMax);
        cutter.Cut(row.Span);
        return cutter.Parts.Count == 1 ? [row] : cutter.Parts;
    }

    private sealed class Cutter(int bytesWanted, int elementsMax)
    {
        private ArrayBufferWriter<byte> _destination = new();
        private RowWriter _writer;
        private int _elements;

        public List<ReadOnlyMemory<byte>> Parts { get; } = [];

        public void Cut(ReadOnlySpan<byte> row)
        {
            var reader = new RowReader(row);
            BeginPart();
            if (reader.HasRanges)
            {
                _writer.HasRanges();
            }

            _writer.RowDeletion(reader.RowDeletion);
            if (reader.HasMarker)
            {
                _writer.Marker(reader.Marker);
            }

            while (reader.MoveNext())
            {
                switch (reader.Part)
                {
                    case RowPart.SimpleColumn:
                        MakeRoom(reader.CurrentCell.Value.Length);
                        _writer.SimpleColumn(reader.Column, reader.CurrentCell);
                        break;
                    case RowPart.Collection:
                        MakeRoom(0);
                        _elements = 0;
                        _writer.BeginCollection(reader.Column, reader.CollectionDeletion);
                        break;
                    default:
                        if (MakeRoom(reader.ElementKey.Length + reader.CurrentCell.Value.Length))
                        {
                            _writer.BeginCollection(reader.Column, Deletion.None);
                        }

                        _elements++;
                        _writer.Element(reader.ElementKey, reader.CurrentCell);
                        break;
                }
            }

            EndPart();
        }

        /// <summary>Starts a new part if the current one has no room for these bytes, and returns whether it did.</summary>
        private bool MakeRoom(int bytes)
        {
            if (_writer.IsEmpty || (_elements < elementsMax && _destination.WrittenCount + bytes <= bytesWanted))
            {
                return false;
            }

            EndPart();
            BeginPart();
            return true;
        }

        private void BeginPart()
        {
            _destination = new ArrayBufferWriter<byte>();
            _writer = new RowWriter(_destination);
            _elements = 0;
        }

        private void EndPart()
        {
            _writer.Finish();
            Parts.Add(_destination.WrittenMemory);
        }
    }
}
