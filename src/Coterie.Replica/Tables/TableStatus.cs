namespace Coterie.Replica.Tables;

/// <summary>What has become of the table with some storage id.</summary>
internal enum TableStatus : byte
{
    /// <summary>No rows are kept under this id.</summary>
    Gone,

    /// <summary>The table was dropped or truncated, and its rows are kept so that they can be brought back.</summary>
    Dropped,

    /// <summary>Clients may read and write the table.</summary>
    InUse,
}
