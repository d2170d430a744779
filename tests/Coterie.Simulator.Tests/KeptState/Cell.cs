using System.Reflection;

namespace Coterie.Simulator.Tests.KeptState;

/// <summary>One cell of the <see cref="StateTable"/>.</summary>
/// <param name="Outcome">What becomes of the state, or why the event cannot affect it.</param>
/// <param name="Test">The test that shows it; null if it <paramref name="IsScripted"/>, or needs none.</param>
internal sealed record Cell(string Outcome, bool IsScripted = false, MethodInfo? Test = null)
{
    /// <summary>The state's script in <see cref="StateScriptTests"/> runs with this event.</summary>
    public static Cell Scripted(string outcome) => new(outcome, IsScripted: true);

    public static Cell Tested<TTests>(string outcome, Func<TTests, Action> test)
        where TTests : new() => new(outcome, Test: test(new TTests()).Method);

    public static Cell Tested<TTests, TCase>(string outcome, Func<TTests, Action<TCase>> theory)
        where TTests : new() => new(outcome, Test: theory(new TTests()).Method);

    /// <summary>No test is needed, because the event does not touch the state.</summary>
    public static Cell Unaffected(string reason) => new(reason);
}
