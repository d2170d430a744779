using System.Globalization;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>One change to an item in a shopping cart.</summary>
/// <param name="Count">The item's new quantity, or null to remove it.</param>
internal readonly record struct CartStep(CartItem Item, int? Count);

/// <summary>One item of one user's cart. Only <see cref="CartModel"/> changes its state.</summary>
internal sealed class CartItem(int user, string name)
{
    public int User { get; } = user;

    public string Name { get; } = name;

    /// <summary>The number of changes issued for this item so far.</summary>
    public int Steps { get; set; }

    /// <summary>The expected quantity, or null if the item must be absent.</summary>
    public int? Count { get; set; }

    /// <summary>If the last change was not acknowledged: that change's outcome, and the quantity that it would have set. Otherwise null.</summary>
    public (LabOutcome Outcome, int? Count)? Other { get; set; }
}

/// <summary>
/// Tracks the expected contents of each cart. Items of one cart change concurrently through different nodes, but each item has only one
/// change in flight, so the expected result is exact. An item with an unanswered change is never changed again, since that change could
/// still be applied after a later one. Thread-safe.
/// </summary>
internal sealed class CartModel
{
    public const int Users = 100;

    /// <summary>How many idle items to keep for choosing the next change. With fewer, the same items would repeat; with more, few would be removed.</summary>
    private const int IdleLeast = 200;

    private readonly Lock _gate = new();
    private readonly List<CartItem> _items = [];
    private readonly List<CartItem> _idle = [];

    /// <summary>Chooses the next change: adds an absent item, or changes the quantity of a present one or removes it.</summary>
    /// <param name="number">The write's sequence number, from which the new quantity is derived.</param>
    public CartStep Next(long number)
    {
        lock (_gate)
        {
            // Knuth's multiplicative hash spreads the choices evenly, and gives the same choices in every run.
            var chosen = unchecked((uint)number * 2_654_435_769u);
            var item = _idle.Count < IdleLeast ? Create() : Take((int)(chosen % (uint)_idle.Count));
            item.Steps++;
            return new CartStep(item, item.Count is not null && (chosen & 0x1_0000) != 0 ? null : (int)(number % int.MaxValue) + 1);
        }
    }

    public void Ended(CartStep step, LabAnswer answer)
    {
        lock (_gate)
        {
            var item = step.Item;
            item.Other = answer.Outcome == LabOutcome.Acknowledged ? null : (answer.Outcome, step.Count);
            if (answer.Outcome == LabOutcome.Acknowledged)
            {
                item.Count = step.Count;
            }

            if (answer.Outcome != LabOutcome.Unknown && !answer.WasTriedWithoutAnswer)
            {
                _idle.Add(item);
            }
        }
    }

    /// <summary>Returns all items that were ever used in a user's cart, including removed ones.</summary>
    public IReadOnlyList<CartItem> ItemsOf(int user)
    {
        lock (_gate)
        {
            return [.. _items.Where(item => item.User == user)];
        }
    }

    /// <param name="set">The set of items that was read from the cluster.</param>
    /// <param name="counts">The map of quantities that was read from the cluster.</param>
    public void Check(int user, IReadOnlySet<string> set, IReadOnlyDictionary<string, int> counts, LabFindings findings)
    {
        var items = ItemsOf(user);
        foreach (var item in items)
        {
            Check(item, set.Contains(item.Name), counts.TryGetValue(item.Name, out var count) ? count : null, findings);
        }

        foreach (var nobodys in set.Union(counts.Keys).Except(items.Select(static item => item.Name)))
        {
            findings.AddUnexpected($"user {user}: {nobodys}, which nobody added");
        }
    }

    private static void Check(CartItem item, bool isInSet, int? count, LabFindings findings)
    {
        var agree = isInSet == count is not null;
        if (agree && count == item.Count)
        {
            return;
        }

        if (agree && item.Other is { } other && count == other.Count)
        {
            findings.Add(Describe(item, isInSet, count), other.Outcome, isThere: true);
        }
        else if (item.Count is null)
        {
            findings.AddUnexpected(Describe(item, isInSet, count));
        }
        else
        {
            findings.AddLost(Describe(item, isInSet, count));
        }
    }

    private static string Describe(CartItem item, bool isInSet, int? count) => string.Create(
        CultureInfo.InvariantCulture,
        $"user {item.User}: {item.Name} {(isInSet ? "in" : "not in")} the set, {Many(count)} in the map; should be {Many(item.Count)} after {item.Steps} steps");

    private static string Many(int? count) => count?.ToString(CultureInfo.InvariantCulture) ?? "none";

    private CartItem Create()
    {
        var item = new CartItem(_items.Count % Users, string.Create(CultureInfo.InvariantCulture, $"item {_items.Count}"));
        _items.Add(item);
        return item;
    }

    private CartItem Take(int index)
    {
        var item = _idle[index];
        _idle[index] = _idle[^1];
        _idle.RemoveAt(_idle.Count - 1);
        return item;
    }
}
