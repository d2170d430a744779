using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Plans;

public enum ActionKind : byte
{
    Put,
    Update,
    Delete,

    /// <summary>A condition check in a transaction, which writes nothing.</summary>
    Check,
}

internal enum ReturnValues : byte
{
    None,
    AllOld,
    UpdatedOld,
    AllNew,
    UpdatedNew,
}

/// <summary>A request's effect on one item, as a function from the old item to the new one.</summary>
public sealed record ItemAction(ActionKind Kind, DynamoTable Table, ItemKey Key)
{
    /// <summary>The item to write, for a put.</summary>
    public Item? Item { get; init; }

    /// <summary>True if the action can be applied without reading the current item.</summary>
    public bool IsBlind => Kind is ActionKind.Put or ActionKind.Delete && !Reveals;

    /// <summary>True for a put whose condition would hold if the item were missing. Such a put most likely creates a new item.</summary>
    public bool ExpectsNothing => Kind == ActionKind.Put && Condition?.Holds(Item.Empty) == true;

    internal Update? Update { get; init; }

    internal Condition? Condition { get; init; }

    internal ReturnValues Returns { get; init; }

    /// <summary>True if the error for a failed condition includes the item.</summary>
    internal bool ReturnsItemOnFailure { get; init; }

    /// <summary>True for PartiQL's INSERT, whose failed condition is reported as a duplicate.</summary>
    internal bool IsInsert { get; init; }

    /// <summary>True if the response reveals something about the stored item.</summary>
    internal bool Reveals => Condition is not null || Returns != ReturnValues.None;

    /// <param name="before">The current item, or null if there is none.</param>
    /// <returns>The new item, or null if there is none afterwards.</returns>
    /// <exception cref="DynamoException">The condition is false, or the update is invalid for this item.</exception>
    public Item? Apply(Item? before)
    {
        if (Condition?.Holds(before ?? Item.Empty) == false)
        {
            throw IsInsert
                ? new DynamoException(DynamoException.DuplicateType, "Duplicate primary key exists in table")
                : DynamoException.ConditionFailed(ReturnsItemOnFailure ? before : null);
        }

        if (Update is null)
        {
            return Kind == ActionKind.Check ? before : Item;
        }

        if (before is null && Update.OnlyRemoves)
        {
            return null;
        }

        var after = Update.Apply(before ?? Key.Attributes);
        Table.CheckIndexKeys(after, before);
        return after;
    }

    /// <summary>Returns the <c>Attributes</c> of the response, or null if it has none.</summary>
    internal Item? Returned(Item? before, Item? after) => Returns switch
    {
        ReturnValues.AllOld => before,
        ReturnValues.AllNew => after,
        ReturnValues.UpdatedOld or ReturnValues.UpdatedNew when Update!.Paths.Project((Returns == ReturnValues.UpdatedOld ? before : after) ?? Item.Empty) is { Count: > 0 } updated => updated,
        _ => null,
    };
}
