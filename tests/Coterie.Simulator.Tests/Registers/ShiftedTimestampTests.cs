using Coterie.Model.Time;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>
/// After a crash, a replica reports its ceiling, which is seconds ahead, and writes are shifted above it. If the coordinator's clock
/// followed them, its writes to tables with client timestamps would beat later ones from elsewhere.
/// </summary>
[Quick]
public sealed class ShiftedTimestampTests
{
    [Fact]
    public void A_shifted_row_does_not_move_the_clock() => Run(static script =>
    {
        script.Must("CREATE TABLE k.stamped (p int PRIMARY KEY, v int) WITH timestamps = 'server'");
        return () => script.Must(new CqlRequest("INSERT INTO k.stamped (p, v) VALUES (1, 1)", RegisterWorkloadOptions.All));
    });

    [Fact]
    public void A_shifted_item_does_not_move_the_clock() => Run(static script =>
    {
        Must("CreateTable", """
            "BillingMode": "PAY_PER_REQUEST", "Tags": [{"Key": "coterie:consistency", "Value": "eventual"}],
            "KeySchema": [{"AttributeName": "p", "KeyType": "HASH"}], "AttributeDefinitions": [{"AttributeName": "p", "AttributeType": "S"}]
            """);
        script.Wait(5);
        return () => Must("PutItem", """ "Item": {"p": {"S": "1"}} """);

        void Must(string operation, string members) =>
            Assert.True(script.AskDynamo(operation, $$"""{"TableName": "items", {{members}} }""").IsOk, operation);
    });

    /// <param name="prepare">Creates a table whose timestamps the nodes assign, and returns a write to it.</param>
    private static void Run(Func<Script, Action> prepare) => Script.Run(new() { Nodes = 3 }, script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p int PRIMARY KEY, v int)");
        var write = prepare(script);
        write();
        script.Cluster.Nodes[1].Crash(silent: false);
        script.Cluster.Nodes[1].Start();

        for (var i = 0; i < 80; i++)
        {
            script.Wait(0.05);
            write();
            script.Must("INSERT INTO k.t (p, v) VALUES (1, 1)");
            Assert.InRange(script.Longs("SELECT writetime(v) FROM k.t")[0], 0, script.Now.AddSeconds(0.2).Microseconds());
        }
    });
}
