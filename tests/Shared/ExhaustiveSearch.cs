namespace Coterie;

/// <summary>Visits every reachable state of a model, and stops at the first violation.</summary>
/// <typeparam name="TState">An immutable state with value equality, so that equal states are visited once.</typeparam>
internal abstract class ExhaustiveSearch<TState>
    where TState : notnull
{
    /// <summary>Each state that was found, with the state from which it was first reached. The start has itself.</summary>
    private readonly Dictionary<TState, TState> _origins = [];

    /// <summary>The states found so far. After a search without a violation, these are all that are reachable.</summary>
    public IReadOnlyCollection<TState> States => _origins.Keys;

    /// <summary>Breadth first gives the shortest trace. Depth first reaches a violation that needs many steps sooner.</summary>
    protected virtual bool IsDepthFirst => false;

    /// <summary>True while the trace of a violation is built. A model need not describe its steps before that.</summary>
    protected bool IsTracing { get; private set; }

    /// <summary>Returns the steps that lead to a violation, followed by its description; null if no violation is reachable.</summary>
    /// <exception cref="InvalidOperationException">The model has more states than the limit.</exception>
    public string? FindViolation(int statesMax)
    {
        var start = Start();
        _origins.Add(start, start);

        // The states to visit are those from the index on. Depth first takes them from the end.
        List<TState> open = [start];
        for (var first = 0; first < open.Count;)
        {
            var state = open[IsDepthFirst ? open.Count - 1 : first++];
            if (IsDepthFirst)
            {
                open.RemoveAt(open.Count - 1);
            }

            if (Wrong(state) is { } wrong)
            {
                return $"{Trace(state)}\n{wrong}";
            }

            foreach (var next in Next(state))
            {
                if (next.Wrong is not null)
                {
                    return $"{Trace(state)}\n{Next(state).First(static step => step.Wrong is not null).What}\n{next.Wrong}";
                }

                if (_origins.TryAdd(next.State, state))
                {
                    open.Add(next.State);
                }
            }

            if (_origins.Count > statesMax)
            {
                throw new InvalidOperationException($"The model has more than {statesMax} states.");
            }
        }

        return null;
    }

    protected abstract TState Start();

    /// <summary>Every step that is possible in the state. It must give the same steps each time.</summary>
    protected abstract IEnumerable<Successor> Next(TState state);

    /// <summary>Describes the invariant that the state violates; null if there is none.</summary>
    protected virtual string? Wrong(TState state) => null;

    /// <summary>The line of a trace for a step and the state after it.</summary>
    protected virtual string Describe(string step, TState after) => step;

    private string Trace(TState state)
    {
        IsTracing = true;
        var lines = new List<string>();
        for (var before = _origins[state]; !before.Equals(state); (state, before) = (before, _origins[before]))
        {
            lines.Add(Describe(Next(before).First(step => step.State.Equals(state)).What, state));
        }

        lines.Reverse();
        return string.Join('\n', lines);
    }

    /// <summary>A step, and the state after it.</summary>
    /// <param name="Wrong">The violation that the step itself is; null if it is none.</param>
    protected readonly record struct Successor(string What, TState State, string? Wrong = null);
}
