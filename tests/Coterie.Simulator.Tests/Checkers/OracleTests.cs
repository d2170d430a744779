using Coterie.Simulator.Checkers;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Tests.Checkers;

/// <summary>Compares the sort-and-sweep checker with an oracle that applies each rule to every pair of operations.</summary>
[Quick]
public sealed class OracleTests
{
    private const int Histories = 3_000;

    [Theory]
    [InlineData(RegisterRule.Full)]
    [InlineData(RegisterRule.Begin)]
    [InlineData(RegisterRule.Recency)]
    public void The_checker_agrees_with_the_oracle_on_every_rule(RegisterRule rule)
    {
        var random = new SeededRandom(7, "oracle");
        var histories = Enumerable.Range(0, Histories).Select(_ => RandomHistory(random)).ToList();
        Assert.All(histories, history => Assert.True(Holds(history, rule) == (RegisterChecker.Check(history, rule) is null), string.Join('\n', history)));

        // The histories must include enough valid and enough invalid ones.
        Assert.InRange(histories.Count(history => !Holds(history, rule)), Histories / 20, Histories * 19 / 20);
    }

    /// <summary>True if each read returned nothing or a write that began before the read ended, and no newer write had taken effect at its start.</summary>
    private static bool Holds(List<RegisterOperation> history, RegisterRule rule) => history.Where(static read => read.Kind == OperationKind.Read).All(read =>
    {
        var sources = history.FindAll(write => write.Kind == OperationKind.Write && write.Order == read.Order && write.Invoked <= read.Ended);
        var start = rule == RegisterRule.Full ? sources.Append(read).Max(static one => one.Invoked) : read.Invoked;
        return (read.Order == 0 || sources.Count > 0)
            && !history.Exists(other => other.Order > read.Order && other.Ended < start && (other.Kind == OperationKind.Write || rule != RegisterRule.Recency));
    });

    private static List<RegisterOperation> RandomHistory(SeededRandom random)
    {
        var history = new List<RegisterOperation>();
        var writes = random.Next(1, 6);
        for (var order = 1; order <= writes; order++)
        {
            var invoked = random.Next(0, 20);
            history.Add(new RegisterOperation(OperationKind.Write, order, invoked, random.Chance(0.3) ? null : invoked + random.Next(1, 6)));
        }

        for (var reads = random.Next(1, 6); reads > 0; reads--)
        {
            var invoked = random.Next(0, 24);
            var order = random.Chance(0.05) ? writes + 1 : random.Next(0, writes + 1);
            history.Add(new RegisterOperation(OperationKind.Read, order, invoked, invoked + random.Next(1, 6)));
        }

        return history;
    }
}
