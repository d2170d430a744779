namespace Coterie.Simulator.Checkers;

/// <summary>One add to a cart, and what is known about it and its removal. Times are simulation ticks.</summary>
/// <param name="Number">Identifies the add. It is stored in the row, so that a second row for the same add is noticed.</param>
public sealed record CartLine(int Number, int Cart, string Sku, int Quantity)
{
    /// <summary>The time from which every quorum has the add; null if that is not certain.</summary>
    public long? Added { get; set; }

    /// <summary>When a device that had seen the line first sent its removal.</summary>
    public long? RemovalBegun { get; set; }

    /// <summary>The time from which every quorum has the removal; null if that is not certain.</summary>
    public long? Removed { get; set; }
}

/// <summary>
/// Checks reads of carts against the rules of an observed-remove set: an add is there unless a removal had seen it, nothing that was
/// removed is back, and an add counts once, however often it is retried.
/// </summary>
public sealed class CartHistory
{
    private readonly List<CartLine> _lines = [];

    /// <summary>The first violation; null if there is none.</summary>
    public string? Wrong { get; private set; }

    public CartLine this[int number] => _lines[number];

    public CartLine Add(int cart, string sku, int quantity)
    {
        _lines.Add(new CartLine(_lines.Count, cart, sku, quantity));
        return _lines[^1];
    }

    /// <summary>Checks the rows of one read.</summary>
    /// <param name="isQuorum">Whether the read must see every write that a quorum had when it began.</param>
    public void Observe(int cart, IReadOnlyList<(int Number, string Sku, int Quantity)> rows, bool isQuorum, long invoked, long returned)
    {
        var seen = new HashSet<int>();
        foreach (var (number, sku, quantity) in rows)
        {
            if (_lines.ElementAtOrDefault(number) is not { } line || (line.Cart, line.Sku, line.Quantity) != (cart, sku, quantity))
            {
                Wrong ??= $"cart {cart} has {quantity} {sku} from add {number}, which nobody added";
            }
            else if (!seen.Add(number))
            {
                Wrong ??= $"cart {cart} counts a retried add twice: {line}";
            }
            else if (isQuorum)
            {
                Wrong ??= line.Removed <= invoked ? $"a removed line is back in cart {cart}, read at {invoked}: {line}" : null;

                // Read repair has put the row on a quorum.
                line.Added ??= returned;
            }
        }

        var certain = _lines.Where(line => line.Cart == cart && line.Added <= invoked && line.RemovalBegun is null);
        if (isQuorum && certain.FirstOrDefault(line => !seen.Contains(line.Number)) is { } lost)
        {
            Wrong ??= $"cart {cart}, read at {invoked}, has lost an add that no removal had seen: {lost}";
        }
    }
}
