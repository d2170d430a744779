using System.Collections.Immutable;

namespace Coterie.Model.Items;

/// <summary>All that the cell of an item holds. It is one cell so that whatever writes the item replaces all of this at once.</summary>
/// <param name="Item">Null: there is no item.</param>
public sealed record StoredItem(Item? Item)
{
    public static StoredItem Nothing { get; } = new((Item?)null);

    /// <summary>The index entries that are this item's. Others that name it do not count.</summary>
    public ImmutableArray<EntryMark> Entries { get; init; } = [];

    /// <summary>Null: no transaction holds it.</summary>
    public ItemHold? Hold { get; init; }

    /// <summary>It needs no row.</summary>
    public bool IsNothing => Item is null && Hold is null;
}

/// <summary>Names an item's entry in one index.</summary>
/// <param name="Index">The first bytes of the id of the table that has the entries.</param>
/// <param name="Basis">The least timestamp of a write that can bring this entry into force. An item that is this new and does not name the entry never will.</param>
public readonly record struct EntryMark(long Index, long Basis);

/// <summary>A transaction that is not finished holds the item. Its record says whether it has committed.</summary>
/// <param name="Transaction">The key of the record.</param>
/// <param name="Attempt">Tells it from other attempts under the same key.</param>
/// <param name="Writes">False: it only checks a condition.</param>
/// <param name="Item">What the item becomes if it commits and writes; null: the item is deleted.</param>
public sealed record ItemHold(string Transaction, Guid Attempt, bool Writes, Item? Item);
