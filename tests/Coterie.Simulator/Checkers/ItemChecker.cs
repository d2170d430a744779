namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks that a history on a few items is strictly serializable (linearizable, for single-item operations). The checker keeps every state that the
/// history so far allows, and applies operations only at the moments when some operation ends. (Just-in-time linearization: Lowe, Testing
/// for linearizability, 2017.)
/// </summary>
/// <remarks>
/// A write with an unknown outcome ends when a read first sees its id. If no read does, the write is left out. A deletion leaves no id to see, so
/// one with an unknown outcome may take effect at any later time.
/// </remarks>
public sealed class ItemChecker
{
    private const int Shown = 40;

    private readonly List<ItemOperation> _operations;

    /// <summary>The operations that have begun but not ended, as indexes into <see cref="_operations"/>.</summary>
    private readonly List<int> _open = [];

    private List<State> _states;

    private ItemChecker(List<ItemOperation> operations, int keys) => (_operations, _states) = (operations, [new State([.. Enumerable.Repeat("", keys)], [], [])]);

    /// <returns>A description of the violation, or null if there is none.</returns>
    public static string? Check(IReadOnlyList<ItemOperation> history, int keys)
    {
        var firstSeen = new Dictionary<int, TimeSpan>();
        var writes = history.Where(static one => one.Id != 0).ToDictionary(static one => one.Id);
        foreach (var reader in history.Where(static one => one.Ended is not null).OrderBy(static one => one.Ended))
        {
            foreach (var step in reader.Steps)
            {
                var ids = step.Seen is not null ? ItemStep.IdsOf(step.Seen).ToList() : step.Last is > 0 ? [step.Last.Value] : [];
                if (ids.Distinct().Count() < ids.Count)
                {
                    return $"a write counted twice: {reader}";
                }

                if (!ids.TrueForAll(id => writes.TryGetValue(id, out var write) && write.Invoked <= reader.Ended))
                {
                    return $"a value that nobody wrote, or whose write was refused: {reader}";
                }

                ids.ForEach(id => firstSeen.TryAdd(id, reader.Ended!.Value));
            }
        }

        var bounded = history.Select(one => one.Ended is null && firstSeen.TryGetValue(one.Id, out var seen) ? one with { Ended = seen } : one);
        var kept = bounded.Where(static one => one.Ended is not null || one.Steps.Any(static step => step.Effect == ItemEffect.Delete));
        return new ItemChecker([.. kept.OrderBy(static one => one.Invoked)], keys).Search();
    }

    private string? Search()
    {
        var begun = 0;
        foreach (var (place, ended) in _operations.Index().Where(static one => one.Item.Ended is not null).OrderBy(static one => one.Item.Ended))
        {
            for (; begun < _operations.Count && _operations[begun].Invoked <= ended.Ended; begun++)
            {
                _open.Add(begun);
            }

            var before = _states;
            _states = StatesAfter(place);
            _open.Remove(place);
            if (_states.Count == 0)
            {
                var related = _operations.Take(begun).Where(one => one.Steps.Any(step => ended.Steps.Any(own => own.Key == step.Key)));
                return $"no order of the operations explains {ended}\nthe items could be {string.Join(" or ", before.Take(4).Select(static state => $"[{string.Join('|', state.Trails)}]"))}\n"
                    + string.Join('\n', related.TakeLast(Shown));
            }
        }

        return null;
    }

    /// <summary>Returns every state reachable by applying open operations in any order, ending with the given one.</summary>
    private List<State> StatesAfter(int last)
    {
        var (met, after, waiting) = (new StateSet(), new StateSet(), new Queue<State>(_states));
        while (waiting.TryDequeue(out var state))
        {
            // Apply every read that matches this state at once: doing so rules out no valid order.
            state = state with { Done = [.. _open.Where(place => state.Done.Contains(place) || (_operations[place].Id == 0 && Fits(place, state)))] };
            if (state.Done.Contains(last))
            {
                after.Add(state with { Done = Array.FindAll(state.Done, place => place != last) });
            }
            else if (met.Add(state))
            {
                Next(state).ForEach(waiting.Enqueue);
            }
        }

        return after.ToList();
    }

    /// <summary>Returns the successor states. Unconditional deletes of one item with unknown outcomes are interchangeable, so only one is tried.</summary>
    private List<State> Next(State state) =>
    [
        .. _open.Where(place => !state.Done.Contains(place) && !state.Spent.Contains(place) && Fits(place, state))
            .DistinctBy(place => _operations[place] is { Ended: null, Steps: [{ Last: null } only] } ? ~only.Key : place)
            .Select(place => Apply(place, state)),
    ];

    private bool Fits(int place, State state) => _operations[place].Steps.All(step => step.Fits(state.Trails[step.Key]));

    private State Apply(int place, State state)
    {
        var (operation, trails) = (_operations[place], state.Trails.ToArray());
        foreach (var step in operation.Steps)
        {
            trails[step.Key] = step.Apply(trails[step.Key], operation.Id);
        }

        return operation.Ended is null ? new State(trails, state.Done, [.. state.Spent, place]) : new State(trails, [.. state.Done, place], state.Spent);
    }

    /// <param name="Done">Open operations that have taken effect.</param>
    /// <param name="Spent">Operations with unknown outcomes, which never end, that have taken effect.</param>
    private sealed record State(string[] Trails, int[] Done, int[] Spent);

    /// <summary>A set of states. Of two that differ only in <c>Spent</c>, it keeps just one if that one's <c>Spent</c> is a subset of the other's.</summary>
    private sealed class StateSet
    {
        private readonly Dictionary<string, List<State>> _alike = [];

        public bool Add(State state)
        {
            var name = $"{string.Join('|', state.Trails)}/{string.Join(' ', state.Done)}";
            var alike = _alike.TryGetValue(name, out var known) ? known : _alike[name] = [];
            if (alike.Exists(other => other.Spent.All(state.Spent.Contains)))
            {
                return false;
            }

            alike.RemoveAll(other => state.Spent.All(other.Spent.Contains));
            alike.Add(state);
            return true;
        }

        public List<State> ToList() => [.. _alike.Values.SelectMany(static alike => alike)];
    }
}
