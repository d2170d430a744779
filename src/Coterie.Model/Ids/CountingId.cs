namespace Coterie.Model.Ids;

/// <summary>The id under which a replica sums its counter increments. The replica always has the latest sum acknowledged under its id: if it may have lost
/// writes, it takes a new id, so that it never continues from a stale sum.</summary>
public readonly record struct CountingId(Guid Value)
{
    public override string ToString() => Value.ToString();
}
