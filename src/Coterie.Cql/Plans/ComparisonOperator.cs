namespace Coterie.Cql.Plans;

/// <summary>A comparison operator of a WHERE or IF clause.</summary>
internal enum ComparisonOperator : byte
{
    Equal,

    /// <summary>Allowed only in IF conditions; in WHERE it would need filtering.</summary>
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    In,

    /// <summary>Matches a collection element. It is checked row by row, never served by the key.</summary>
    Contains,
    ContainsKey,

    /// <summary>Allowed only where an index can serve it.</summary>
    Like,
}
