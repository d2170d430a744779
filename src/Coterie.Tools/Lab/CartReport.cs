namespace Coterie.Tools.Lab;

/// <summary>The state of a run of <see cref="CartExperiment"/>.</summary>
/// <param name="LaptopNode">The node that the laptop uses.</param>
/// <param name="PhoneNode">The node that the phone uses, and that is cut off.</param>
/// <param name="Lost">The items that were added, that no removal had seen, and that are missing at the end; null until then.</param>
public sealed record CartReport(string LaptopNode, string PhoneNode, IReadOnlyList<CartStage> Steps, CartItems? Lost);

/// <summary>One step, and what each device read from its node afterwards.</summary>
/// <param name="Device">The device that acts; null if the network changes.</param>
/// <param name="Items">The items that are added or removed.</param>
public sealed record CartStage(CartAction Action, CartDevice? Device, IReadOnlyList<string> Items, CartItems Laptop, CartItems Phone);

/// <summary>A list of items for each of the two tables, in alphabetical order.</summary>
public sealed record CartItems(IReadOnlyList<string> Ordinary, IReadOnlyList<string> AddWins);

public enum CartAction
{
    /// <summary>The cart gets its first items, on all replicas.</summary>
    Fill,
    Split,
    Add,
    Remove,

    /// <summary>The device removes everything that it sees.</summary>
    Empty,
    Heal,
}
