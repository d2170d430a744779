using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;

namespace Coterie.Cql.Plans;

/// <summary>
/// Aggregates all rows, or those of each group: <c>count(*)</c>, <c>max(c)</c>. A plain column takes the first row's value. Groups are key
/// prefixes and rows arrive in key order, so a group ends when the next begins. Without GROUP BY there is exactly one group, even if there
/// are no rows.
/// </summary>
/// <param name="partitionLimit">The maximum number of groups per partition.</param>
/// <param name="order">Sorts groups across partitions; null to keep table order.</param>
internal sealed class AggregateProjector(
    Projection projection, bool staticAlone, bool onePerPartition, long nowSeconds, int partitionLimit, RowOrder? order)
    : RowProjector(projection, staticAlone, onePerPartition, nowSeconds)
{
    private readonly ArrayBufferWriter<byte> _value = new(64);
    private readonly ResultBuffer _finished = new();
    private readonly ResultBuffer _outcome = new();
    private readonly byte[]?[] _group = new byte[]?[projection.Groups.Length];
    private Accumulator[]? _accumulators = projection.Groups.IsEmpty ? Begin(projection) : null;
    private byte[]?[] _orderedBy = [];
    private (PartitionRows Partition, int Row)? _last;
    private ReadOnlyMemory<byte> _partition;
    private int _groups;
    private int _groupsOfPartition;
    private int _left = int.MaxValue;
    private int _most = int.MaxValue;

    public override GroupPosition? EndOfGroups => _groups < Math.Min(_most, _left) ? null : new GroupPosition(EndOf(_last), _groupsOfPartition, _left - _groups);

    public override void BeginGroups(in GroupPosition position, int most)
    {
        (_left, _most) = (position.Left, most);
        (_partition, _groupsOfPartition) = (position.After.GetValueOrDefault().PartitionKey, position.Taken);
    }

    public override int Finish(IBufferWriter<byte> destination)
    {
        EndGroup();
        if (order is not null)
        {
            return order.Write(destination);
        }

        destination.Write(_finished.Written.Span);
        return _groups;
    }

    private protected override bool TryWriteRow(PartitionRows partition, ReadOnlyMemory<byte> row, IBufferWriter<byte> destination)
    {
        if (!Projection.Groups.IsEmpty && IsOfAnotherGroup(partition, row))
        {
            EndGroup();
            if (EndOfGroups is not null)
            {
                return false;
            }

            _accumulators = Begin(Projection);
            _orderedBy = order is null ? [] : Values(order.Places, partition, row);
            if (!_partition.Span.SequenceEqual(partition.PartitionKey.Span))
            {
                (_partition, _groupsOfPartition) = (partition.PartitionKey, 0);
            }
        }

        _last = (partition, RowsExamined);

        for (var i = 0; i < _accumulators!.Length; i++)
        {
            if (Projection.Columns[i].Kind == ProjectedKind.CountOfRows)
            {
                _accumulators[i].Add([]);
                continue;
            }

            _value.ResetWrittenCount();
            WriteColumn(Projection.Columns[i], partition, row, _value);
            if (BinaryPrimitives.ReadInt32BigEndian(_value.WrittenSpan) >= 0)
            {
                _accumulators[i].Add(_value.WrittenSpan[sizeof(int)..]);
            }
            else
            {
                _accumulators[i].AddNull();
            }
        }

        return true;
    }

    /// <summary>Returns the resume point after the given row. For DISTINCT, or a partition with only a static row, the point is after the partition.</summary>
    private ResumePoint? EndOf((PartitionRows Partition, int Row)? last) => last is not var (partition, row) ? null
        : new ResumePoint(partition.Token, partition.PartitionKey, row < partition.Rows.Count && !OnePerPartition ? partition.Rows[row].EntryKey : default);

    private static Accumulator[] Begin(Projection projection) => [.. projection.Columns.Select(Accumulator.Of)];

    private bool IsOfAnotherGroup(PartitionRows partition, ReadOnlyMemory<byte> row)
    {
        var isOther = _accumulators is null;
        for (var i = 0; i < _group.Length; i++)
        {
            var isThere = TryGet(Projection.Groups[i], partition, row, out var value);
            if (isThere != _group[i] is not null || (isThere && !value.SequenceEqual(_group[i])))
            {
                _group[i] = isThere ? value.ToArray() : null;
                isOther = true;
            }
        }

        return isOther;
    }

    /// <summary>Writes the current group's result, unless a limit has been reached.</summary>
    private void EndGroup()
    {
        if (_accumulators is null || _groupsOfPartition == partitionLimit || EndOfGroups is not null)
        {
            return;
        }

        _groupsOfPartition++;
        if (order is not null)
        {
            _outcome.Clear();
            WriteOutcome(_accumulators, _outcome);
            order.Add(_orderedBy, _outcome.Written.Span);
            return;
        }

        WriteOutcome(_accumulators, _finished);
        _groups++;
        if (_finished.Written.Length > Limits.CqlResponseBytesMax)
        {
            throw new CqlInvalidException($"The groups are larger than the {Limits.CqlResponseBytesMax} bytes that an answer may have: use a LIMIT");
        }
    }

    private void WriteOutcome(Accumulator[] accumulators, ResultBuffer destination)
    {
        if (Projection.Outcome.IsEmpty)
        {
            foreach (var accumulator in accumulators)
            {
                accumulator.Write(destination);
            }

            return;
        }

        var folded = new AggregatedRow(accumulators);
        foreach (var term in Projection.Outcome)
        {
            Evaluate(term, folded, destination);
        }
    }

    /// <summary>The aggregated values of a group, as input to the terms computed from them.</summary>
    private sealed class AggregatedRow(Accumulator[] accumulators) : IRowValues
    {
        private readonly ArrayBufferWriter<byte> _value = new(64);

        public bool TryGet(in Projected place, out ReadOnlySpan<byte> value)
        {
            _value.ResetWrittenCount();
            accumulators[place.Source].Write(_value);
            value = _value.WrittenSpan[sizeof(int)..];
            return BinaryPrimitives.ReadInt32BigEndian(_value.WrittenSpan) >= 0;
        }
    }
}
