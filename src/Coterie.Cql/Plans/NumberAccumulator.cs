using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Computes sum and avg in the input type. An average of integers is an integer, and a sum that overflows is an error.</summary>
internal abstract class NumberAccumulator(bool isAverage) : Accumulator
{
    private long _count;

    protected bool IsAverage => isAverage;

    /// <summary>The divisor of the sum: the count for an average; 1 for a plain sum or if there are no values.</summary>
    protected long Divisor => isAverage && _count > 0 ? _count : 1;

    /// <exception cref="CqlInvalidException">The type is not numeric.</exception>
    public static NumberAccumulator Of(CqlType type, bool isAverage) =>
        type.Equals(NativeType.Float) || type.Equals(NativeType.Double) ? new FloatingAccumulator(type.Equals(NativeType.Float), isAverage)
        : type.Equals(NativeType.Decimal) ? new DecimalAccumulator(isAverage)
        : Numbers.IsWhole(type) ? new IntegerAccumulator(type, isAverage)
        : throw new CqlInvalidException($"Values of type {type.CqlName} cannot be added up");

    public override void Add(ReadOnlySpan<byte> value)
    {
        // Some drivers send a number as zero bytes, which Cassandra treats as null.
        if (!value.IsEmpty)
        {
            AddNumber(value);
            _count++;
        }
    }

    protected abstract void AddNumber(ReadOnlySpan<byte> value);

    private sealed class IntegerAccumulator(CqlType type, bool isAverage) : NumberAccumulator(isAverage)
    {
        private BigInteger _large;
        private Int128 _total;

        public override void Write(IBufferWriter<byte> destination)
        {
            try
            {
                Wire.WriteBytes(destination, Numbers.FromInteger(type, (_large + _total) / Divisor));
            }
            catch (OverflowException e)
            {
                throw new CqlFunctionException("sum", [type.CqlName], $"the function 'sum' cannot be computed: {e.Message}");
            }
        }

        protected override void AddNumber(ReadOnlySpan<byte> value)
        {
            if (value.Length > sizeof(long))
            {
                _large += new BigInteger(value, isBigEndian: true);
                return;
            }

            var number = (long)(sbyte)value[0];
            for (var i = 1; i < value.Length; i++)
            {
                number = (number << 8) | value[i];
            }

            _total += number;
        }
    }

    /// <summary>Sums floats and doubles with Kahan compensation, as Cassandra does.</summary>
    private sealed class FloatingAccumulator(bool isFloat, bool isAverage) : NumberAccumulator(isAverage)
    {
        /// <summary>The factor by which an average's running sum is scaled down if it would overflow, since the average itself is always in range.</summary>
        private const double Part = 1.0 / (1L << 40);

        private double _total;
        private double _lost;
        private double _simple;
        private double _part = 1;

        public override void Write(IBufferWriter<byte> destination)
        {
            var total = _total + _lost;
            var result = (double.IsNaN(total) && double.IsInfinity(_simple) ? _simple : total) / Divisor / _part;
            Span<byte> value = stackalloc byte[isFloat ? sizeof(float) : sizeof(double)];
            if (isFloat)
            {
                BinaryPrimitives.WriteSingleBigEndian(value, (float)result);
            }
            else
            {
                BinaryPrimitives.WriteDoubleBigEndian(value, result);
            }

            Wire.WriteBytes(destination, value);
        }

        protected override void AddNumber(ReadOnlySpan<byte> value)
        {
            var number = isFloat ? BinaryPrimitives.ReadSingleBigEndian(value) : BinaryPrimitives.ReadDoubleBigEndian(value);
            if (IsAverage && _part == 1 && double.IsFinite(_total) && double.IsFinite(number) && !double.IsFinite(_total + number))
            {
                (_total, _lost, _simple, _part) = (_total * Part, _lost * Part, _total * Part, Part);
            }

            number *= _part;
            _simple += number;
            var corrected = number - _lost;
            var total = _total + corrected;
            _lost = total - _total - corrected;
            _total = total;
        }
    }

    /// <summary>Sums decimals exactly. An average is rounded once, to the largest scale of the values.</summary>
    private sealed class DecimalAccumulator(bool isAverage) : NumberAccumulator(isAverage)
    {
        private BigDecimal _total;

        public override void Write(IBufferWriter<byte> destination) => Wire.WriteBytes(destination, _total.DivideEvenly(Divisor).ToBytes());

        protected override void AddNumber(ReadOnlySpan<byte> value) => _total += BigDecimal.Read(value);
    }
}
