using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Rows;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Writes a counter increment, which a replica turns into a sum (<see cref="Model.Counters.CounterIncrements"/>).</summary>
/// <param name="amounts">The amounts, each with whether it is subtracted.</param>
internal sealed class CounterWrite(ColumnSchema column, ImmutableArray<(BoundTerm Amount, bool IsNegative)> amounts) : ColumnWrite(column)
{
    public override void Append(scoped ref RowWriter row, scoped in RowWriteContext context)
    {
        var (sum, isSet) = (0L, false);
        foreach (var (amount, isNegative) in amounts)
        {
            switch (amount.Evaluate(context.Execution, out var bytes))
            {
                case ValueState.Unset:
                    continue;
                case ValueState.Set when bytes.Length == sizeof(long):
                    var value = BinaryPrimitives.ReadInt64BigEndian(bytes);
                    if (isNegative && value == long.MinValue)
                    {
                        throw new CqlInvalidException($"The negation of {value} overflows supported counter precision (signed 8 bytes integer)");
                    }

                    sum = unchecked(isNegative ? sum - value : sum + value);
                    isSet = true;
                    break;
                default:
                    throw new CqlInvalidException($"Invalid null value for counter increment/decrement of {Column.Name}");
            }
        }

        if (!isSet)
        {
            return;
        }

        // Each increment in a batch gets its own key: of two elements with the same key, only one would survive.
        Span<byte> key = stackalloc byte[sizeof(int)];
        Span<byte> total = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt32BigEndian(key, context.Mutations.NextElement++);
        BinaryPrimitives.WriteInt64BigEndian(total, sum);
        row.BeginCollection(Column.Id, Deletion.None);
        row.Element(key, new Cell { Kind = CellKind.Plain, Timestamp = context.Stamp.Timestamp, Value = total });
    }
}
