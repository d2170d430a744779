using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Backups;

/// <summary>The changes that one client has made to the keys of one table, and which values a backup of a given period may have.</summary>
/// <param name="isCounter">Whether each change adds one to its key, instead of setting or deleting it.</param>
internal sealed class KeyHistory(Simulation simulation, string table, bool isCounter = false)
{
    public const int Keys = 12;

    /// <summary>The distance from a key to its twin: the second key to which a batch or a transaction makes the same change.</summary>
    public const int Twin = 100;

    private readonly List<Change>[] _changes =
        [.. Enumerable.Range(0, Keys).Select(static _ => new List<Change> { new(null, Invoked: 0) { Acknowledged = 0 } })];

    private long _last;

    /// <summary>Records a random change.</summary>
    /// <param name="send">Sets the key to the value, or deletes it if that is null. Returns whether that was acknowledged.</param>
    public async Task ChangeAsync(SeededRandom random, Func<int, long?, Task<bool>> send)
    {
        var key = random.Next(Keys);
        var change = new Change(!isCounter && random.Chance(0.4) ? null : ++_last, simulation.NowTicks);
        _changes[key].Add(change);
        if (await send(key, change.Value))
        {
            change.Acknowledged = simulation.NowTicks;
        }
    }

    public IEnumerable<long> ValuesOf(int key) => _changes[key].Select(static change => change.Value).OfType<long>();

    /// <summary>Describes the first restored value that a backup between these times cannot have; null if there is none.</summary>
    public string? Wrong(long began, long ended, Dictionary<long, long> rows, bool hasTwins)
    {
        foreach (var key in Enumerable.Range(0, Keys).Concat(Enumerable.Range(Twin, hasTwins ? Keys : 0)))
        {
            var changes = _changes[key % Twin].FindAll(change => change.Invoked <= ended);
            var promised = changes.FindLastIndex(change => change.Acknowledged <= began);
            long? found = rows.TryGetValue(key, out var value) ? value : null;

            // A write with an unknown outcome may take effect at any later time.
            var isPossible = isCounter
                ? value >= changes.Count(change => change.Acknowledged <= began) - 1 && value < changes.Count
                : changes.Where((change, at) => at >= promised || change.Acknowledged is null).Any(change => change.Value == found);
            if (!isPossible)
            {
                return $"{table} has {Describe(found)} at key {key}, although {Describe(changes[promised].Value)} was acknowledged "
                    + $"at {new TimeSpan(changes[promised].Acknowledged!.Value)}, and the backup began at {new TimeSpan(began)}";
            }
        }

        return null;

        static string Describe(long? value) => value is null ? "no row" : $"the value {value}";
    }

    /// <param name="Value">Null for a delete.</param>
    private sealed record Change(long? Value, long Invoked)
    {
        public long? Acknowledged { get; set; }
    }
}
