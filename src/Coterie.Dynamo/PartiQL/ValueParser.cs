using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Parses the values in a statement: literals, and <c>?</c> for the next of the request's parameters.</summary>
internal sealed class ValueParser(StatementReader reader, IReadOnlyList<Fields> parameters)
{
    private int _used;

    /// <summary>Rejects unused parameters. Call this after parsing the whole statement.</summary>
    public void CheckAllAreUsed()
    {
        if (_used < parameters.Count)
        {
            throw WrongCount();
        }
    }

    public Operand PathOrConstant() =>
        reader.IsCall ? throw reader.UnknownFunction()
        : reader.Is("MISSING") ? throw DynamoException.Validation("MISSING must be compared using IS operator")
        : reader.IsName && !reader.Is("TRUE") && !reader.Is("FALSE") && !reader.Is("NULL") ? reader.Path()
        : new Constant(Value());

    /// <param name="depth">The value's nesting level: 1 for an attribute, and 0 for a whole item.</param>
    public ItemValue Value(int depth = 1) =>
        depth > Limits.ItemDepthMax ? throw ItemParser.TooDeep()
        : reader.TryTake("?") ? ItemParser.Value(_used < parameters.Count ? parameters[_used++] : throw WrongCount(), depth)
        : reader.TryTake("[") ? ItemValue.OfList(reader.ListUntil("]", () => Value(depth + 1)))
        : reader.TryTake("{") ? Map(reader.ListUntil("}", () => (Value(depth + 1), reader.After(":", () => Value(depth + 1)))))
        : reader.TryTake("<<") ? Set(reader.ListUntil(">>", () => reader.Token is "<<" or "[" or "{" ? throw MixedSet() : Value(depth)))
        : reader.TryTake("TRUE") ? ItemValue.True
        : reader.TryTake("FALSE") ? ItemValue.False
        : reader.TryTake("NULL") ? ItemValue.Null
        : reader.Token is ['\'', .., '\''] ? ItemValue.Of(StatementReader.Unquoted(reader.Take()))
        : Number(sign: reader.Token is "-" or "+" ? reader.Take() : "");

    private static ItemValue Map(ImmutableArray<(ItemValue Name, ItemValue Value)> given)
    {
        var members = new Dictionary<string, ItemValue>(given.Length);
        foreach (var (name, value) in given)
        {
            if (!members.TryAdd(name.Kind == ItemKind.S ? ItemParser.Name(name.Text) : throw ItemParser.Invalid("The names in a map must be strings"), value))
            {
                throw ItemParser.Invalid($"A map has the name {Quoted.Of(name.Text)} more than once");
            }
        }

        return ItemValue.Of(new Item(members));
    }

    private static ItemValue Set(ImmutableArray<ItemValue> elements)
    {
        var kind = elements.IsEmpty ? throw ItemParser.Invalid("Empty bags are not supported") : elements[0].Kind;
        var set = kind.IsScalar && elements.All(element => element.Kind == kind)
            ? ItemValue.OfSet(kind == ItemKind.S ? ItemKind.SS : kind == ItemKind.N ? ItemKind.NS : ItemKind.BS, elements)
            : throw MixedSet();
        return set.Elements.Length == elements.Length ? set : throw ItemParser.Invalid("Input collection contains duplicates");
    }

    private static DynamoException MixedSet() => ItemParser.Invalid("The elements of a bag must be all strings, all numbers or all binary values");

    private static DynamoException WrongCount() => DynamoException.Validation("Number of parameters in request and statement don't match.");

    private ItemValue Number(string sign) =>
        reader.Token is [>= '0' and <= '9', ..] or ['.', _, ..] ? ItemValue.Of(ItemParser.Number(sign + reader.Take())) : throw reader.Expected("a value");
}
