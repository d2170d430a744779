namespace Coterie.Model.Ids;

/// <summary>
/// The id under which a replica sums its counter increments. Its owner has every sum acknowledged under it: a replica that may have lost
/// writes takes a new id, so it never continues from a stale sum.
/// </summary>
public readonly record struct CountingId(Guid Value)
{
    public override string ToString() => Value.ToString();
}
