using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Clients;

/// <summary>Behaviour that depends on what a driver says of itself when it connects.</summary>
public sealed class StockDriverTests
{
    private const string Keyspace = "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";

    [Fact]
    public void Equal_appends_with_one_timestamp_are_one_only_if_they_are_of_one_client() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, "CREATE TABLE k.t (k int PRIMARY KEY, votes list<int>)");
        var append = new CqlRequest("UPDATE k.t SET votes = votes + [1] WHERE k = 0", Quorum, Timestamp: 1_000);
        foreach (var (client, node) in new[] { ("first", 0), ("second", 0), ("first", 1) })
        {
            Assert.Equal(CqlOutcome.Ok, script.AskAs(("CLIENT_ID", client), append, node).Outcome);
        }

        var json = script.Must(new CqlRequest("SELECT toJson(votes) FROM k.t", Quorum)).Rows[0][0];
        Assert.Equal("[1, 1]"u8.ToArray(), json);
    });

    [Theory]
    [InlineData("DataStax Python Driver", true)]
    [InlineData("another", false)]
    public void A_node_refuses_the_writes_of_the_Python_driver_before_it_has_left(string driver, bool isRefused) =>
        Script.Run(new() { Nodes = 4 }, script =>
        {
            script.Must(Keyspace, "CREATE TABLE k.n (k int PRIMARY KEY, n counter)");
            var (increment, answers) = (new CqlRequest("UPDATE k.n SET n = n + 1 WHERE k = 0", Quorum), new List<string?>());
            Assert.True(script.Cluster.Leave(script.Cluster.Nodes[3]));
            for (var end = script.Now + Script.Limit; script.Cluster.Newest.Nodes.Count == 4 && script.Now < end; script.Wait(0.02))
            {
                answers.Add(script.AskAs(("DRIVER_NAME", driver), increment, 3).Text);
            }

            Assert.Equal(isRefused, answers.Exists(static text => text?.Contains("about to leave", StringComparison.Ordinal) == true));
        });
}
