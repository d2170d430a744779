namespace Coterie.Model.Items;

/// <summary>The types of DynamoDB's values, by the names that they have in its JSON. Part of the format of items: numbers are never reused.</summary>
public enum ItemKind : byte
{
    /// <summary>Text.</summary>
    S = 1,

    /// <summary>A number.</summary>
    N = 2,

    /// <summary>Bytes.</summary>
    B = 3,
    SS = 4,
    NS = 5,
    BS = 6,
    BOOL = 7,
    NULL = 8,

    /// <summary>A list.</summary>
    L = 9,

    /// <summary>A map.</summary>
    M = 10,
}

public static class ItemKinds
{
    private const int ToSet = ItemKind.SS - ItemKind.S;

    extension(ItemKind kind)
    {
        /// <summary>Values of it have an order, and can be keys and elements of sets.</summary>
        public bool IsScalar => kind is ItemKind.S or ItemKind.N or ItemKind.B;

        public bool IsSet => kind is ItemKind.SS or ItemKind.NS or ItemKind.BS;

        /// <summary>Of a set.</summary>
        public ItemKind Element => kind - ToSet;
    }

    /// <summary>Null: no type has this name.</summary>
    public static ItemKind? Parse(ReadOnlySpan<char> name) => name switch
    {
        "S" => ItemKind.S,
        "N" => ItemKind.N,
        "B" => ItemKind.B,
        "SS" => ItemKind.SS,
        "NS" => ItemKind.NS,
        "BS" => ItemKind.BS,
        "BOOL" => ItemKind.BOOL,
        "NULL" => ItemKind.NULL,
        "L" => ItemKind.L,
        "M" => ItemKind.M,
        _ => null,
    };
}
