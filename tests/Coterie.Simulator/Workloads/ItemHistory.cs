using System.Text.Json.Nodes;
using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Workloads;

/// <summary>The operations of the clients of <see cref="ItemWorkload"/>, grouped by round.</summary>
internal sealed class ItemHistory
{
    private readonly SortedDictionary<int, List<ItemOperation>> _rounds = [];
    private readonly Dictionary<(int Round, int Key), int> _lastSeen = [];

    /// <summary>Items returned by reads that may be stale. They are only checked to have been written.</summary>
    private readonly List<(int Round, int Key, string Trail)> _glimpses = [];

    private string? _wrong;

    public IReadOnlyList<int> Rounds => [.. _rounds.Keys];

    /// <summary>Each write of one item that was or may have been applied.</summary>
    public IEnumerable<(int Round, ItemOperation Operation, ItemStep Step)> Writes =>
        from round in _rounds from operation in round.Value from step in operation.Steps where step.Effect != ItemEffect.None select (round.Key, operation, step);

    /// <summary>The id of the item's latest write, as far as clients have seen.</summary>
    public int LastOf(int round, int key) => _lastSeen.GetValueOrDefault((round, key));

    public void Add(int round, ItemOperation operation)
    {
        (_rounds.TryGetValue(round, out var known) ? known : _rounds[round] = []).Add(operation);
        foreach (var step in operation.Steps.Where(step => operation.Ended is not null && (step.Effect != ItemEffect.None || step.Seen is not null)))
        {
            _lastSeen[(round, step.Key)] = ItemStep.LastOf(step.Apply(step.Seen ?? "", operation.Id));
        }
    }

    /// <summary>Returns the trail of an item in a reply, and records a violation if the item mixes several writes.</summary>
    public string TrailOf(JsonNode? item)
    {
        _wrong ??= item is null || ItemRequests.IsWhole(item) ? null : $"an item that mixes writes: {item.ToJsonString()}";
        return ItemRequests.TrailOf(item);
    }

    public void Glimpse(JsonNode item)
    {
        var (round, key) = ItemRequests.PlaceOf(item);
        _glimpses.Add((round, key, TrailOf(item)));
    }

    /// <param name="isOrdered">False to check only that every observed value was written.</param>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(bool isOrdered) => _wrong ?? Unwritten() ?? _rounds.Where(_ => isOrdered)
        .Select(static round => ItemChecker.Check(round.Value, ItemRequests.Keys) is { } wrong ? $"round {round.Key}: {wrong}" : null).FirstOrDefault(static wrong => wrong is not null);

    private string? Unwritten()
    {
        var written = Writes.Select(static write => (write.Round, write.Step.Key, write.Operation.Id)).ToHashSet();
        return (from seen in _glimpses
                where !ItemStep.IdsOf(seen.Trail).All(id => written.Contains((seen.Round, seen.Key, id)))
                select $"round {seen.Round}: a value that nobody wrote, or whose write was refused: item {seen.Key} [{seen.Trail}]").FirstOrDefault();
    }
}
