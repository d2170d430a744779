using System.Buffers.Binary;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A list operation that needs a prior read, because an index or a value does not give the element's key.</summary>
internal abstract class ListOperation(ColumnSchema column) : CollectionOperation
{
    private protected ColumnSchema Column { get; } = column;

    public sealed override bool NeedsPrior => true;

    /// <summary>The list's elements after the statement's earlier operations.</summary>
    private protected CollectionElements Elements(ElementBuffer written, scoped in RowWriteContext context)
    {
        written.Normalize();
        return new CollectionElements(Column.Id, context.Prior, context.Stamp.NowSeconds, written);
    }
}

/// <summary>l[index] = value, or DELETE l[index] (no value).</summary>
internal sealed class PutAtIndex(ColumnSchema column, BoundTerm index, BoundTerm? value) : ListOperation(column)
{
    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        var indexState = index.Evaluate(context.Execution, out var indexBytes);
        if (indexState == ValueState.Unset && value is null)
        {
            return Deletion.None;
        }

        if (indexState != ValueState.Set || indexBytes.Length != sizeof(int))
        {
            throw new CqlInvalidException($"Invalid null or unset index into list {Column.Name}");
        }

        ReadOnlySpan<byte> valueBytes = default;
        var state = value is null ? ValueState.Null : value.Evaluate(context.Execution, out valueBytes);
        if (state == ValueState.Unset)
        {
            return Deletion.None;
        }

        var key = KeyAt(BinaryPrimitives.ReadInt32BigEndian(indexBytes), elements, context);
        elements.Add(key, valueBytes, isDeletion: state == ValueState.Null);
        return Deletion.None;
    }

    private byte[] KeyAt(int index, ElementBuffer elements, scoped in RowWriteContext context)
    {
        var size = 0;
        var list = Elements(elements, context);
        while (list.MoveNext())
        {
            if (size++ == index)
            {
                return list.Key.ToArray();
            }
        }

        throw new CqlInvalidException(size == 0
            ? $"Attempted to set or delete an element of list {Column.Name}, which is null"
            : $"List index {index} out of bound, list {Column.Name} has size {size}");
    }
}

/// <summary><c>l = l - [values]</c>: removes every element that equals one of the values.</summary>
internal sealed class RemoveValues(ColumnSchema column, BoundTerm values) : ListOperation(column)
{
    /// <summary>Equal values may have different bytes: 1.0 and 1.00, or a UDT value from before and after a field was added.</summary>
    private readonly bool _bytesMayDiffer = column.Type.HasSpellings || column.Type.UserTypes.Any();

    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        if (values.Evaluate(context.Execution, out var bytes) != ValueState.Set)
        {
            return Deletion.None;
        }

        var list = Elements(elements, context);
        while (list.MoveNext())
        {
            if (IsAmong(((ListType)Column.Type).Element, bytes, list.Value))
            {
                elements.Add(list.Key, [], isDeletion: true);
            }
        }

        return Deletion.None;
    }

    private bool IsAmong(CqlType type, ReadOnlySpan<byte> list, ReadOnlySpan<byte> value)
    {
        var reader = new CollectionReader(list, 1);
        while (reader.MoveNext())
        {
            if (reader.Current.SequenceEqual(value) || (_bytesMayDiffer && type.CompareValues(reader.Current, value) == 0))
            {
                return true;
            }
        }

        return false;
    }
}
