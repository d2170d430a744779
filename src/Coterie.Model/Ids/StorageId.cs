namespace Coterie.Model.Ids;

/// <summary>
/// Identifies a table's data in the storage engine and in messages. TRUNCATE and DROP retire the id, so a late write is discarded with the
/// old data. Never reused: the metadata log assigns ids in increasing order.
/// </summary>
public readonly record struct StorageId(uint Value)
{
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
