using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Plans;

public enum ActionKind : byte
{
    Put,
    Update,
    Delete,

    /// <summary>In a transaction: a condition, and no write.</summary>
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

/// <summary>What a request does to one item: a function from the item before to the item after.</summary>
public sealed record ItemAction(ActionKind Kind, DynamoTable Table, ItemKey Key)
{
    /// <summary>Of a put.</summary>
    public Item? Item { get; init; }

    /// <summary>It can be done without knowing what is there.</summary>
    public bool IsBlind => Kind is ActionKind.Put or ActionKind.Delete && !Reveals;

    /// <summary>It is a put under a condition that holds where nothing is: most likely nothing is there.</summary>
    public bool ExpectsNothing => Kind == ActionKind.Put && Condition?.Holds(Item.Empty) == true;

    internal Update? Update { get; init; }

    internal Condition? Condition { get; init; }

    internal ReturnValues Returns { get; init; }

    /// <summary>The error of a failed condition brings the item along.</summary>
    internal bool ShowsOnFailure { get; init; }

    /// <summary>Its answer tells something of what was there.</summary>
    internal bool Reveals => Condition is not null || Returns != ReturnValues.None;

    /// <param name="before">Null: there is no item.</param>
    /// <returns>Null: there is none afterwards.</returns>
    /// <exception cref="DynamoException">The condition does not hold, or the item does not fit the update.</exception>
    public Item? Apply(Item? before)
    {
        if (Condition?.Holds(before ?? Item.Empty) == false)
        {
            throw DynamoException.ConditionFailed(ShowsOnFailure ? before : null);
        }

        if (Update is null)
        {
            return Kind == ActionKind.Check ? before : Item;
        }

        if (before is null && Update.OnlyTakesAway)
        {
            return null;
        }

        var after = Update.Apply(before ?? Key.Attributes);
        Table.CheckIndexKeys(after, before);
        return after;
    }

    /// <summary>The <c>Attributes</c> of the answer; null: it has none.</summary>
    internal Item? Returned(Item? before, Item? after) => Returns switch
    {
        ReturnValues.AllOld => before,
        ReturnValues.AllNew => after,
        ReturnValues.UpdatedOld or ReturnValues.UpdatedNew when Update!.Paths.Project((Returns == ReturnValues.UpdatedOld ? before : after) ?? Item.Empty) is { Count: > 0 } updated => updated,
        _ => null,
    };
}
