namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>Visits every reachable state, and stops at the first that violates an invariant. Keeps the path for the report.</summary>
internal sealed class Search(Scene scene, Rule leftOut, int statesMax)
{
    private readonly World _world = new(scene, leftOut);
    private readonly Dictionary<State, (State? Before, string What)> _met = [];

    private int _healed;

    public int States => _met.Count;

    /// <summary>Returns the trace to a violation, with its description, or null if no violation is reachable.</summary>
    public string? Run()
    {
        var open = new Stack<State>();
        var start = _world.Start();
        _met.Add(start, (null, "the value is written at hour 0, by 0"));
        open.Push(start);
        while (open.TryPop(out var state))
        {
            if ((_world.Wrong(state) ?? HealNowAndThen(state)) is { } wrong)
            {
                return Tell(state, wrong);
            }

            foreach (var (what, next) in _world.Next(state))
            {
                if (_met.TryAdd(next, (state, what)))
                {
                    open.Push(next);
                }
            }

            if (_met.Count > statesMax)
            {
                throw new InvalidOperationException($"{scene.Name}: more than {statesMax} states");
            }
        }

        return null;
    }

    /// <summary>Checks convergence in every tenth state only: one check costs as much as visiting 100 states, and a failure shows in many states.</summary>
    private string? HealNowAndThen(State state) => _healed++ % 10 == 0 ? Heal.Wrong(_world, state, scene) : null;

    private string Tell(State state, string wrong)
    {
        var lines = new List<string> { wrong };
        for (State? at = state; at is not null;)
        {
            var (before, what) = _met[at];
            lines.Add($"hour {at.Hour}: {what}. {at.First.Data} | {at.Second.Data} | {at.Third.Data}");
            at = before;
        }

        lines.Reverse();
        return string.Join('\n', lines);
    }
}
