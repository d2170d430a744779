using System.Buffers;
using Coterie.Model.Pooling;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

internal enum AggregateFunction : byte
{
    None,
    Count,
    Sum,
    Average,
    Minimum,
    Maximum,
}

/// <summary>Accumulates one result column of an aggregate query, row by row.</summary>
internal abstract class Accumulator
{
    /// <param name="column">The result column. Without an aggregate function, it takes the first row's value.</param>
    public static Accumulator Of(Projected column) => (column.Kind, column.Aggregate) switch
    {
        (ProjectedKind.CountOfRows, _) or (_, AggregateFunction.Count) => new CountAccumulator(),
        (_, AggregateFunction.Minimum) => new ExtremeAccumulator(column.Type!, sign: -1),
        (_, AggregateFunction.Maximum) => new ExtremeAccumulator(column.Type!, sign: 1),
        (_, AggregateFunction.Sum or AggregateFunction.Average) => NumberAccumulator.Of(column.Type!, column.Aggregate == AggregateFunction.Average),
        _ => new FirstAccumulator(),
    };

    public abstract void Add(ReadOnlySpan<byte> value);

    /// <summary>Adds a row whose value is null.</summary>
    public virtual void AddNull()
    {
    }

    /// <summary>Writes the result in wire format, with its length prefix.</summary>
    public abstract void Write(IBufferWriter<byte> destination);

    private sealed class CountAccumulator : Accumulator
    {
        private long _count;

        public override void Add(ReadOnlySpan<byte> value) => _count++;

        public override void Write(IBufferWriter<byte> destination) => Wire.WriteBigInt(destination, _count);
    }

    private sealed class FirstAccumulator : Accumulator
    {
        private byte[]? _value;
        private bool _hasRow;

        public override void Add(ReadOnlySpan<byte> value)
        {
            _value = _hasRow ? _value : HeapRoom.Copy(value);
            _hasRow = true;
        }

        public override void AddNull() => _hasRow = true;

        public override void Write(IBufferWriter<byte> destination) => WriteValue(_value, destination);
    }

    private sealed class ExtremeAccumulator(CqlType type, int sign) : Accumulator
    {
        private byte[]? _value;

        public override void Add(ReadOnlySpan<byte> value)
        {
            if (_value is null || type.CompareValues(value, _value) * sign > 0)
            {
                _value = HeapRoom.Copy(value);
            }
        }

        public override void Write(IBufferWriter<byte> destination) => WriteValue(_value, destination);
    }

    private static void WriteValue(byte[]? value, IBufferWriter<byte> destination)
    {
        if (value is null)
        {
            Wire.WriteNull(destination);
        }
        else
        {
            Wire.WriteBytes(destination, value);
        }
    }
}
