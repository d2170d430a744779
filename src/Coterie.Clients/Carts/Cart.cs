namespace Coterie.Clients.Carts;

/// <summary>One unit of a product in a cart.</summary>
/// <param name="Sku">The product.</param>
/// <param name="Line">The unit's own id, which is never used again.</param>
public sealed record CartLine(string Sku, Guid Line);

/// <summary>A cart as it was read. Lowering, removing and checking out affect only these lines, never one that was added since.</summary>
/// <param name="customer">The cart's owner.</param>
/// <param name="lines">The lines that were read. A web application may keep them between requests, for example as JSON.</param>
public sealed class Cart(string customer, IReadOnlyList<CartLine> lines)
{
    /// <summary>The cart's owner.</summary>
    public string Customer { get; } = customer ?? throw new ArgumentNullException(nameof(customer));

    /// <summary>One line for each unit.</summary>
    public IReadOnlyList<CartLine> Lines { get; } = [.. lines];

    /// <summary>The number of units of each product in the cart.</summary>
    public IReadOnlyDictionary<string, int> Quantities =>
        field ??= Lines.CountBy(static line => line.Sku, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
}
