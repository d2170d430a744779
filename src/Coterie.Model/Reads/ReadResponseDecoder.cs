using Coterie.Model.Rows;

namespace Coterie.Model.Reads;

/// <summary>Decodes a read response, validating every row.</summary>
internal ref struct ReadResponseDecoder(ReadOnlyMemory<byte> source)
{
    private readonly ReadOnlyMemory<byte> _source = source;
    private ReadResponseReader _reader = new(source.Span);

    public ReadResponse Decode()
    {
        var partitions = default(Gathered<PartitionRows>);
        while (_reader.MoveNext() && _reader.Part != ReadResponsePart.Stopped)
        {
            partitions.Add(ReadPartition());
        }

        var stoppedAfter = _reader.Part == ReadResponsePart.Stopped
            ? new ResumePoint(_reader.Token, _source[_reader.PartitionKeyAt], _source[_reader.EntryKeyAt])
            : (ResumePoint?)null;
        return new ReadResponse(partitions.All, stoppedAfter) { IsBrief = _reader.OmittedHash is not null };
    }

    private PartitionRows ReadPartition()
    {
        var (token, partitionKey, deletion) = (_reader.Token, _source[_reader.PartitionKeyAt], _reader.Deletion);
        var ranges = default(Gathered<RangeDeletion>);
        var rows = default(Gathered<RowEntry>);
        var staticRow = ReadOnlyMemory<byte>.Empty;
        while (_reader.MoveNext() && _reader.Part != ReadResponsePart.EndOfPartition)
        {
            if (_reader.Part == ReadResponsePart.Range)
            {
                ranges.Add(new RangeDeletion(_source[_reader.EntryKeyAt], _reader.Deletion));
                continue;
            }

            RowMerge.ValidateStored(_reader[_reader.RowAt]);
            if (_reader.Part == ReadResponsePart.Static)
            {
                staticRow = _source[_reader.RowAt];
            }
            else
            {
                rows.Add(new RowEntry(_source[_reader.EntryKeyAt], _source[_reader.RowAt]));
            }
        }

        return new PartitionRows
        {
            Token = token,
            PartitionKey = partitionKey,
            PartitionDeletion = deletion,
            Ranges = ranges.All,
            Static = staticRow,
            Rows = rows.All,
            Limited = _reader.IsLimited,
        };
    }

    /// <summary>A list optimized for one element, since most reads return one partition and one row.</summary>
    private struct Gathered<T>
    {
        private T[]? _only;
        private List<T>? _more;

        public readonly IReadOnlyList<T> All => _more is not null ? _more : _only ?? [];

        public void Add(T next)
        {
            if (_only is null)
            {
                _only = [next];
            }
            else
            {
                (_more ??= [_only[0]]).Add(next);
            }
        }
    }
}
