using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Repair;

/// <summary>Tests that an orderly stop stores the sums of the Merkle leaves that were being written.</summary>
public sealed class RestartedTreeTests : IDisposable
{
    /// <summary>More than 64 leaves. A smaller table is read anyway, to count its rows.</summary>
    private const int Rows = 30_000;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Integration]
    public async Task A_node_that_was_stopped_just_after_overwrites_need_not_read_their_rows()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 2);
        await using var first = nodes[0].Start();
        await using var second = await nodes[1].StartUpAsync();
        await using var client = await Client.ConnectAsync(nodes[1].Cql);
        await client.CreateTableAsync(replicas: 2);
        await client.EventuallyAsync("SELECT id FROM shop.cart", ConsistencyLevel.All);
        await WriteAllAsync(client);
        await RepairAsync(nodes[0]);

        await WriteAllAsync(client);
        second.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await second.ExitAsync());
        await using var again = await nodes[1].StartUpAsync("--Trees:CleanRowsPerSecond=0");
        await RepairAsync(nodes[0]);

        Assert.InRange(await NodeMetrics.OfAsync(nodes[1], "coterie_tree_rows_read_total") ?? -1, 0, Rows / 10);
    }

    private static async Task WriteAllAsync(NodeClient client)
    {
        foreach (var ids in Enumerable.Range(0, Rows).Chunk(100))
        {
            var inserts = string.Concat(ids.Select(static id => $"INSERT INTO shop.cart (id, v) VALUES ({id}, 'tea'); "));
            await client.AskAsync($"BEGIN UNLOGGED BATCH {inserts} APPLY BATCH", ConsistencyLevel.All);
        }
    }

    private static Task RepairAsync(NodeConfiguration node) => Until.TrueAsync("the table is repaired", async () =>
        (await CoterieCommand.RunAsync("repair", "shop.cart", "--contact", $"{node.Admin}")).ExitCode == 0);
}
