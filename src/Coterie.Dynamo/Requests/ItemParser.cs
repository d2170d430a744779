using System.Text;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Parses items and values from DynamoDB's JSON, rejecting the same input as DynamoDB.</summary>
internal static class ItemParser
{
    public static Item Item(Fields json, int depth = 1)
    {
        var members = json.Members();
        var attributes = new Dictionary<string, ItemValue>(members.Count);
        foreach (var (name, value) in members)
        {
            attributes[Name(name)] = Value(value, depth);
        }

        return new Item(attributes);
    }

    /// <summary>Validates the name of an attribute or map member, and returns it.</summary>
    public static string Name(string name) =>
        name.Length == 0 ? throw Invalid("Empty attribute name")
        : Encoding.UTF8.GetByteCount(name) > DynamoLimits.AttributeNameBytesMax ? throw Invalid($"Attribute name is too large, must be less than {DynamoLimits.AttributeNameBytesMax + 1} bytes")
        : name;

    public static ItemValue Value(Fields json, int depth = 1)
    {
        ItemValue? found = null;
        foreach (var (type, content) in json.IsNull ? [] : json.Members())
        {
            if (!content.IsNull && ItemKinds.Parse(type) is { } kind)
            {
                found = depth > Limits.ItemDepthMax ? throw TooDeep()
                    : found is null ? Value(kind, content, depth)
                    : throw DynamoException.Validation("Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes");
            }
        }

        return found ?? throw DynamoException.Validation("Supplied AttributeValue is empty, must contain exactly one of the supported datatypes");
    }

    public static DynamoException Invalid(string reason) => DynamoException.Validation($"One or more parameter values were invalid: {reason}");

    public static DynamoException TooDeep() =>
        DynamoException.Validation("Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit");

    private static ItemValue Value(ItemKind kind, Fields content, int depth) => kind switch
    {
        ItemKind.S => ItemValue.Of(content.AsString()),
        ItemKind.N => ItemValue.Of(Number(content.AsString())),
        ItemKind.B => ItemValue.OfBytes(kind, content.AsBytes()),
        ItemKind.BOOL => ItemValue.Of(content.AsBoolean()),
        ItemKind.NULL => content.AsBoolean() ? ItemValue.Null : throw Invalid("Null attribute value types must have the value of true"),
        ItemKind.M => ItemValue.Of(Item(content, depth + 1)),
        ItemKind.L => ItemValue.OfList([.. Elements(content).Select(element => Value(element, depth + 1))]),
        _ => Set(kind, Elements(content)),
    };

    private static ItemValue Set(ItemKind kind, IReadOnlyList<Fields> elements)
    {
        var set = ItemValue.OfSet(kind, elements.Select(element => Value(kind.Element, element, 1)));
        return elements.Count == 0 ? throw EmptySet(kind) : set.Elements.Length < elements.Count ? throw Duplicates(kind, elements) : set;
    }

    // The odd grammar and spacing of these two messages are DynamoDB's.
    private static DynamoException EmptySet(ItemKind kind) =>
        Invalid(kind == ItemKind.BS ? "Binary sets should not be empty" : $"An {(kind == ItemKind.SS ? "string" : "number")} set  may not be empty");

    private static DynamoException Duplicates(ItemKind kind, IReadOnlyList<Fields> elements)
    {
        var shown = Violations.Bounded(string.Join(", ", elements.Take(Violations.ShownMax).Select(static element => element.AsString())));
        return Invalid(kind switch
        {
            ItemKind.SS => $"Input collection [{shown}] contains duplicates.",
            ItemKind.BS => $"Input collection [{shown}]of type BS contains duplicates.",
            _ => "Input collection contains duplicates",
        });
    }

    /// <summary>Returns the elements of a list or set, rejecting more than any item could hold.</summary>
    private static IReadOnlyList<Fields> Elements(Fields content) => content.Elements(0, DynamoLimits.ItemBytesMax);

    public static ItemNumber Number(string text)
    {
        try
        {
            return ItemNumber.Parse(text);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw DynamoException.Validation(e is FormatException ? $"{e.Message}: {Quoted.Of(text)}" : e.Message);
        }
    }
}
