namespace Coterie.Model.Items;

/// <summary>DynamoDB's value types, named as in its JSON. The numbers are part of the stored item format and are never reused.</summary>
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
        /// <summary>Whether values of this type are ordered and can be keys or set elements.</summary>
        public bool IsScalar => kind is ItemKind.S or ItemKind.N or ItemKind.B;

        public bool IsSet => kind is ItemKind.SS or ItemKind.NS or ItemKind.BS;

        /// <summary>The element type of a set type.</summary>
        public ItemKind Element => kind - ToSet;
    }

    /// <summary>Returns null if no type has this name.</summary>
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
