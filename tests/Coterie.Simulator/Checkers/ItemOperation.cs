namespace Coterie.Simulator.Checkers;

public enum ItemEffect : byte
{
    None,
    Put,
    Append,
    Delete,
}

/// <summary>
/// What an operation does to one item. An item is its <i>trail</i>: the ids of the put that made it and of the updates since, as in <c>" 4 7 9"</c>. The trail of no item is empty.
/// </summary>
public readonly record struct ItemStep(int Key, ItemEffect Effect)
{
    /// <summary>The trail that it found; null: it was not told.</summary>
    public string? Seen { get; init; }

    /// <summary>Its condition: the id that the trail ends with, 0 for no item; null: it has none.</summary>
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

/// <summary>A request that has been applied, or may have been: all of its steps at one moment.</summary>
/// <param name="Id">What it writes; 0 for a read.</param>
/// <param name="Invoked">When it began.</param>
/// <param name="Ended">When it was answered; null: its outcome is unknown.</param>
public sealed record ItemOperation(int Id, string Name, TimeSpan Invoked, TimeSpan? Ended, IReadOnlyList<ItemStep> Steps)
{
    public override string ToString() => $"{Invoked} to {Ended?.ToString() ?? "unknown"} {Name} {Id}: {string.Join(", ", Steps)}";
}
