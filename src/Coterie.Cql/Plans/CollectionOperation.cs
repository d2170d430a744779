using System.IO.Hashing;
using Coterie.Model.Rows;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>One operation of a statement on a collection column.</summary>
internal abstract class CollectionOperation
{
    public virtual bool NeedsPrior => false;

    /// <summary>Whether the operation discards all existing elements.</summary>
    public virtual bool ReplacesAll => false;

    /// <summary>Adds the operation's elements. Returns the collection tombstone to write with them, or none.</summary>
    public abstract Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context);

    /// <summary>Adds the elements of a collection value as cells.</summary>
    private protected static void AddAll(
        ElementBuffer elements, CqlType type, ReadOnlySpan<byte> collection, bool prepend, scoped in RowWriteContext context)
    {
        if (type is UserType user)
        {
            AddFields(elements, user, collection);
            return;
        }

        var reader = new CollectionReader(collection, CollectionBytes.Width(type));
        Span<byte> listKey = stackalloc byte[ListElementKey.Bytes];
        var place = context.Mutations.NextElement;
        context.Mutations.NextElement += type is ListType ? reader.Count : 0;
        for (var i = 0; reader.MoveNext(); i++)
        {
            var first = reader.Current;
            switch (type)
            {
                case ListType:
                    // Later prepends sort first, but the elements of one value keep their order.
                    var hash = (uint)XxHash3.HashToUInt64(first, context.Stamp.Writer);
                    ListElementKey.Write(listKey, prepend, context.Stamp.Timestamp, place + (prepend ? reader.Count - 1 - i : i), hash);
                    elements.Add(listKey, first, isDeletion: false);
                    break;
                case SetType:
                    elements.Add(first, [], isDeletion: false);
                    break;
                default:
                    reader.MoveNext();
                    elements.Add(first, reader.Current, isDeletion: false);
                    break;
            }
        }
    }

    private static void AddFields(ElementBuffer elements, UserType type, ReadOnlySpan<byte> value)
    {
        var reader = new FieldsReader(value);
        for (var place = 0; place < type.Fields.Length; place++)
        {
            if (reader.TryNext(out var field))
            {
                elements.Add(CollectionBytes.KeyOfField(place), field, isDeletion: false);
            }
        }
    }
}

/// <summary><c>c = value</c>: deletes the old contents and adds the elements. A null value only deletes.</summary>
internal sealed class ReplaceCollection(BoundTerm value) : CollectionOperation
{
    public override bool ReplacesAll => true;

    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        var state = value.Evaluate(context.Execution, out var bytes);
        if (state == ValueState.Set)
        {
            AddAll(elements, value.Type, bytes, prepend: false, context);
        }

        return state == ValueState.Unset ? Deletion.None : context.Stamp.DeletionBefore;
    }
}

/// <summary><c>c = c + value</c>, and for a list also <c>c = value + c</c>.</summary>
internal sealed class AddToCollection(BoundTerm value, bool prepend) : CollectionOperation
{
    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        if (value.Evaluate(context.Execution, out var bytes) == ValueState.Set)
        {
            AddAll(elements, value.Type, bytes, prepend, context);
        }

        return Deletion.None;
    }
}

/// <summary><c>c = c - {keys}</c> on a set or map.</summary>
internal sealed class RemoveKeys(BoundTerm keys) : CollectionOperation
{
    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        if (keys.Evaluate(context.Execution, out var bytes) == ValueState.Set)
        {
            var reader = new CollectionReader(bytes, 1);
            while (reader.MoveNext())
            {
                elements.Add(reader.Current, [], isDeletion: true);
            }
        }

        return Deletion.None;
    }
}

/// <summary>m[key] = value, or DELETE m[key], DELETE s[key] (no value).</summary>
internal sealed class PutElement(string column, BoundTerm key, BoundTerm? value) : CollectionOperation
{
    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context)
    {
        var keyState = key.Evaluate(context.Execution, out var keyBytes);
        if (keyState != ValueState.Set)
        {
            throw new CqlInvalidException($"Invalid {(keyState == ValueState.Null ? "null" : "unset")} key of an element of {column}");
        }

        ReadOnlySpan<byte> valueBytes = default;
        var state = value is null ? ValueState.Null : value.Evaluate(context.Execution, out valueBytes);
        if (state != ValueState.Unset)
        {
            elements.Add(keyBytes, valueBytes, isDeletion: state == ValueState.Null);
        }

        return Deletion.None;
    }
}

/// <summary>DELETE c.</summary>
internal sealed class ClearCollection : CollectionOperation
{
    public override bool ReplacesAll => true;

    public override Deletion Apply(ElementBuffer elements, scoped in RowWriteContext context) => context.Stamp.Deletion;
}
