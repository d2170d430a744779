using System.Reflection;

namespace Coterie.Simulator.Tests.KeptState;

/// <summary>A new kind of state, or a new event, fails these tests until the <see cref="StateTable"/> has all its cells.</summary>
[Quick]
public sealed class StateTableTests
{
    [Fact]
    public void No_cell_is_empty() => Assert.Empty(
        from state in Enum.GetValues<State>()
        from happening in Enum.GetValues<ClusterEvent>()
        where string.IsNullOrWhiteSpace(StateTable.Cells.GetValueOrDefault((state, happening))?.Outcome)
        select (state, happening));

    [Fact]
    public void Every_test_that_a_cell_names_runs() =>
        Assert.All(StateTable.Cells.Values.Select(static cell => cell.Test).OfType<MethodInfo>(), static test => Assert.True(Runs(test)));

    [Fact]
    public void Every_state_with_a_scripted_cell_has_a_script()
    {
        var scripted = typeof(StateScriptTests).GetMethods().Where(Runs)
            .SelectMany(static test => test.GetCustomAttributes<MemberDataAttribute>())
            .SelectMany(static data => data.Arguments.OfType<State>());
        Assert.Empty(StateTable.Cells.Where(static cell => cell.Value.IsScripted).Select(static cell => cell.Key.State).Except(scripted));
    }

    private static bool Runs(MethodInfo test) => test.GetCustomAttribute<FactAttribute>() is { Skip: null, Explicit: false };
}
