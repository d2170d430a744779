namespace Coterie.Simulator.Checkers;

public enum ItemEffect : byte
{
    None,
    Put,
    Append,
    Delete,
}

/// <summary>
/// An operation's effect on one item. An item's value is its <i>trail</i>: the ids of the put that created it and of all later updates, as
/// in <c>" 4 7 9"</c>. An absent item has an empty trail.
/// </summary>
public readonly record struct ItemStep(int Key, ItemEffect Effect)
{
    /// <summary>The trail that the operation observed, or null if the reply did not include it.</summary>
    public string? Seen { get; init; }

    /// <summary>The condition: the id that the trail must end with, or 0 if the item must be absent. Null if unconditional.</summary>
    public int? Last { get; init; }

    public static int LastOf(string trail) => trail.Length == 0 ? 0 : int.Parse(trail.AsSpan(trail.LastIndexOf(' ') + 1), provider: null);

    public static IEnumerable<int> IdsOf(string trail) => trail.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static id => int.Parse(id, provider: null));

    public bool Fits(string trail) => (Seen is null || Seen == trail) && (Last is null || Last == LastOf(trail));

    public string Apply(string trail, int id) => Effect switch
    {
        ItemEffect.Put => $" {id}",
        ItemEffect.Append => $"{trail} {id}",
        ItemEffect.Delete => "",
        _ => trail,
    };

    public override string ToString() => $"item {Key} {Effect}{(Last is null ? "" : $" if last is {Last}")}{(Seen is null ? "" : $" saw [{Seen}]")}";
}

/// <summary>A request that was or may have been applied. All its steps take effect atomically.</summary>
/// <param name="Id">The id that the operation writes, or 0 for a read.</param>
/// <param name="Invoked">When the request was sent.</param>
/// <param name="Ended">When the reply arrived, or null if the outcome is unknown.</param>
public sealed record ItemOperation(int Id, string Name, TimeSpan Invoked, TimeSpan? Ended, IReadOnlyList<ItemStep> Steps)
{
    public override string ToString() => $"{Invoked} to {Ended?.ToString() ?? "unknown"} {Name} {Id}: {string.Join(", ", Steps)}";
}
