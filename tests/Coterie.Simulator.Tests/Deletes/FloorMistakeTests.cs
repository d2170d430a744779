using Coterie.Simulator.Client;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Deletes;

/// <summary>Tests planted mistakes in the handling of floors. Each script does harm with its mistake, and none without it.</summary>
public sealed class FloorMistakeTests
{
    private const string FloorAhead = "coterie reset-floors";

    /// <summary>Enough time for an exchange between each two replicas.</summary>
    private const int ExchangeSeconds = 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Writes_stop_only_if_a_floor_from_the_future_is_adopted(bool isPlanted) =>
        AfterFutureExchanges(movesHorizon: false, isPlanted, script =>
        {
            var answer = script.AskOnce("INSERT INTO s.t (k) VALUES (2)", node: 0, All);
            Assert.True(isPlanted ? NamesFloor(answer) : answer.Outcome == CqlOutcome.Ok, answer.Text);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unexpired_row_is_swept_only_if_a_horizon_from_the_future_is_adopted(bool isPlanted) =>
        AfterFutureExchanges(movesHorizon: true, isPlanted, script =>
        {
            Assert.Equal(isPlanted, script.Cluster.Nodes.Any(static node => node.Node!.Counters.Trees.EntriesSwept.Value > 0));
            Assert.Equal(isPlanted, Enumerable.Range(0, 3).Any(node => script.Longs("SELECT k FROM s.t WHERE k = 1", One, node) is []));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_applied_insert_is_lost_only_if_a_proposal_below_the_floor_is_acknowledged(bool isPlanted) => Script.Run(
        new() { Configure = Hurried.Repair, Tampering = isPlanted ? static _ => PaxosMistakes.DiscardedRowsAreAcknowledged() : null },
        script =>
        {
            CreateTable(script);
            StepClocks(script, TimeSpan.FromDays(30));
            StepClocks(script, TimeSpan.FromDays(-30));

            var answer = script.AskOnce("INSERT INTO s.t (k) VALUES (2) IF NOT EXISTS", node: 0);
            Assert.True(isPlanted ? answer.Rows is [[[1], ..]] : NamesFloor(answer), answer.Text);
            Assert.Empty(script.Longs("SELECT k FROM s.t WHERE k = 2", All));
        });

    private static bool NamesFloor(CqlAnswer answer) => answer.Text.Contains(FloorAhead, StringComparison.Ordinal);

    private static void CreateTable(Script script) => script.Must(
        $"CREATE KEYSPACE s WITH replication = {Replication.Three}",
        "CREATE TABLE s.t (k bigint PRIMARY KEY)",
        "INSERT INTO s.t (k) VALUES (1) USING TTL 86400");

    private static void StepClocks(Script script, TimeSpan step)
    {
        foreach (var node in script.Cluster.Nodes)
        {
            node.Machine.Clock.Offset += step;
        }

        script.Wait(ExchangeSeconds);
    }

    private static void AfterFutureExchanges(bool movesHorizon, bool isPlanted, Action<Script> check) =>
        Script.Run(new() { Configure = static options => OwnClocks.WithAnySkew(Hurried.Repair(options)) }, script =>
        {
            CreateTable(script);
            var exchanges = new FutureExchanges(movesHorizon, areTrusted: isPlanted);
            script.Reconnect(exchanges.To);
            script.Wait(ExchangeSeconds);
            Assert.NotEqual(0, exchanges.Count);
            exchanges.Stop();
            script.Wait(2);
            check(script);
        });
}
