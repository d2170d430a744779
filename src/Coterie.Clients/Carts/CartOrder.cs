namespace Coterie.Clients.Carts;

/// <summary>An order as it is stored. It never changes, and no other order has any of its lines.</summary>
/// <param name="Id">The id that the caller gave to <see cref="CartStore.PlaceOrderAsync"/>.</param>
/// <param name="Cart">The customer, and the lines that were ordered.</param>
/// <param name="Details">What the application stored with the order, such as prices and an address.</param>
public sealed record CartOrder(Guid Id, Cart Cart, string? Details);
