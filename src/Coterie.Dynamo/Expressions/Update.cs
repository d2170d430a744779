using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

internal enum UpdateVerb : byte
{
    Set,
    Remove,

    /// <summary>Adds to a number or a set; with the legacy (pre-2014) parameters, also to a list.</summary>
    Add,

    /// <summary>Removes elements from a set.</summary>
    Delete,
}

/// <param name="Value">Null for <see cref="UpdateVerb.Remove"/>.</param>
internal sealed record UpdateAction(UpdateVerb Verb, AttributePath Path, Operand? Value)
{
    /// <summary>Whether the action comes from <c>AttributeUpdates</c>, which has another message for a wrong type.</summary>
    public bool IsLegacy { get; init; }

    /// <summary>Returns the new value at the path, or null if there is to be none.</summary>
    /// <param name="current">The current value at the path.</param>
    /// <param name="item">The item before the update, which is the state that all actions read.</param>
    public ItemValue? Apply(ItemValue? current, Item item)
    {
        var value = Value?.Require(item);
        if (value is null || Verb == UpdateVerb.Set)
        {
            return value;
        }

        if (current is null)
        {
            return Verb == UpdateVerb.Add ? value : null;
        }

        if (IsLegacy && current.Kind != value.Kind)
        {
            throw DynamoException.Validation("Type mismatch for attribute to update");
        }

        Operand.Require(current, value.Kind);
        return Verb == UpdateVerb.Delete ? ItemValue.OfSet(value.Kind, current.Elements.Except(value.Elements)) is { Elements.IsEmpty: false } left ? left : null
            : value.Kind == ItemKind.N ? Sum.Add(current.Number, value.Number)
            : value.Kind == ItemKind.L ? ItemValue.OfList(current.Elements.AddRange(value.Elements))
            : ItemValue.OfSet(value.Kind, current.Elements.Concat(value.Elements));
    }
}

/// <summary>The changes that UpdateItem makes to an item.</summary>
internal sealed class Update
{
    private readonly Dictionary<AttributePath, UpdateAction> _actions;

    public Update(IReadOnlyList<UpdateAction> actions)
    {
        Paths = PathTree.Of(actions.Select(static action => action.Path), "UpdateExpression");
        _actions = actions.ToDictionary(static action => action.Path);
    }

    public static Update Nothing { get; } = new([]);

    /// <summary>The paths that the update writes.</summary>
    public PathTree Paths { get; }

    /// <summary>True if all actions are REMOVE or DELETE. Such an update does not create a missing item.</summary>
    public bool OnlyRemoves => _actions.Count > 0 && _actions.Values.All(static action => action.Verb is UpdateVerb.Remove or UpdateVerb.Delete);

    /// <summary>The total size of the constant values that the update writes.</summary>
    public int GivenBytes => _actions.Values.Sum(static action => (action.Value as Constant)?.Value.Size ?? 0);

    /// <summary>The constants that SET and ADD actions apply to top-level attributes, by attribute name.</summary>
    public Item Given => new(_actions.Values.Where(static action => action is { Verb: UpdateVerb.Set or UpdateVerb.Add, Path.Steps.Length: 1, Value: Constant })
        .ToDictionary(static action => action.Path.Attribute, static action => ((Constant)action.Value!).Value));

    public static DynamoException TooLarge() => DynamoException.Validation("Item size to update has exceeded the maximum allowed size");

    /// <exception cref="DynamoException">The update is invalid for this item, or the result exceeds a limit.</exception>
    public Item Apply(Item item)
    {
        var written = 0;
        var next = ApplyToMap(Paths, item, item, ref written);
        return next.Size > DynamoLimits.ItemBytesMax ? throw TooLarge()
            : next.Depth > Limits.ItemDepthMax ? throw Requests.ItemParser.TooDeep()
            : ItemCodec.Compact(next);
    }

    /// <param name="written">Bytes written so far, so that setting one large value in hundreds of places fails early.</param>
    private ItemValue? Apply(PathTree node, ItemValue? current, Item item, ref int written)
    {
        if (node.End is { } path)
        {
            var value = _actions[path].Apply(current, item);
            written += value?.Size ?? 0;
            return written <= DynamoLimits.ItemBytesMax ? value : throw TooLarge();
        }

        return current?.Kind != (node.IsOfList ? ItemKind.L : ItemKind.M) ? throw DynamoException.Validation("The document path provided in the update expression is invalid for update")
            : node.IsOfList ? ApplyToList(node, current, item, ref written)
            : ItemValue.Of(ApplyToMap(node, current.Members, item, ref written));
    }

    private Item ApplyToMap(PathTree node, Item map, Item item, ref int written)
    {
        var members = map.Copy();
        foreach (var (step, child) in node.Children)
        {
            if (Apply(child, map[step.Name!], item, ref written) is { } value)
            {
                members[step.Name!] = value;
            }
            else
            {
                members.Remove(step.Name!);
            }
        }

        return new Item(members);
    }

    /// <summary>Updates a list. Indexes refer to the original list; values set past its end are appended in index order.</summary>
    private ItemValue ApplyToList(PathTree node, ItemValue list, Item item, ref int written)
    {
        List<ItemValue?> elements = [.. list.Elements];
        foreach (var (step, child) in node.Children.OrderBy(static child => child.Key.Index))
        {
            var value = Apply(child, step.In(list), item, ref written);
            if (step.Index < list.ElementCount)
            {
                elements[step.Index] = value;
            }
            else
            {
                elements.Add(value);
            }
        }

        return ItemValue.OfList([.. elements.OfType<ItemValue>()]);
    }
}
