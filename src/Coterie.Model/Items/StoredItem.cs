using System.Collections.Immutable;

namespace Coterie.Model.Items;

/// <summary>The contents of an item's cell. A single cell ensures that every write replaces all of it atomically.</summary>
/// <param name="Item">Null if the item does not exist.</param>
public sealed record StoredItem(Item? Item)
{
    public static StoredItem Nothing { get; } = new((Item?)null);

    /// <summary>Nothing, as what expiry writes.</summary>
    public static StoredItem Expired { get; } = Nothing with { HasExpired = true };

    /// <summary>Not stored: it only tells a stream why the item is removed.</summary>
    public bool HasExpired { get; private init; }

    /// <summary>The item's valid index entries. Any other entry that points to the item is ignored.</summary>
    public ImmutableArray<EntryMark> Entries { get; init; } = [];

    /// <summary>The write intent of an unfinished transaction; null if there is none.</summary>
    public ItemIntent? Intent { get; init; }

    /// <summary>Whether there is neither an item nor a write intent, so no row is needed.</summary>
    public bool IsNothing => Item is null && Intent is null;
}

/// <summary>Identifies an item's entry in one index.</summary>
/// <param name="Index">The first bytes of the id of the index's entry table.</param>
/// <param name="Basis">The lowest timestamp of a write that can make this entry valid. If the item has reached this timestamp and does not list the entry, the
/// entry will never become valid.</param>
public readonly record struct EntryMark(long Index, long Basis);

/// <summary>An unfinished transaction's write intent on an item. The transaction record says whether it has committed.</summary>
/// <param name="Transaction">The key of the transaction record.</param>
/// <param name="Attempt">Distinguishes attempts that use the same key.</param>
/// <param name="Writes">False if the transaction only checks a condition on this item.</param>
/// <param name="Item">The item's new value if the transaction writes it and commits; null to delete it.</param>
public sealed record ItemIntent(string Transaction, Guid Attempt, bool Writes, Item? Item);
