namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>Searches a <see cref="World"/> for a state that violates an invariant, or from which the replicas do not converge.</summary>
internal sealed class Search(Scene scene, Rule leftOut) : ExhaustiveSearch<State>
{
    private readonly World _world = new(scene, leftOut);

    private int _healed;

    protected override bool IsDepthFirst => true;

    protected override State Start() => _world.Start();

    protected override IEnumerable<Successor> Next(State state) =>
        _world.Next(state).Select(static step => new Successor(step.What, step.State));

    protected override string? Wrong(State state) => _world.Wrong(state) ?? HealNowAndThen(state);

    protected override string Describe(string step, State after) =>
        $"hour {after.Hour}: {step}. {after.First.Data} | {after.Second.Data} | {after.Third.Data}";

    /// <summary>
    /// Checks convergence in every tenth state only: one check costs as much as visiting 100 states, and a failure shows in many states.
    /// </summary>
    private string? HealNowAndThen(State state) => _healed++ % 10 == 0 ? Heal.Wrong(_world, state, scene) : null;
}
