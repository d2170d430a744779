using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Repair;

/// <summary>
/// Tests when a node that has lost its disk reports that it is ready. A rolling restart stops the next node as soon as it does.
/// </summary>
public sealed class RefillReadinessTests : IDisposable
{
    private const int Rows = 200;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Conditional_writes_survive_a_second_failure_once_a_refilled_node_is_ready()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start("--Repair:Interval=1s");
        await using var second = nodes[1].Start("--Repair:Interval=1s");
        await using var third = nodes[2].Start("--Repair:Interval=1s");
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.CreateTableAsync(replicas: 3);
        for (var id = 0; id < Rows; id++)
        {
            await client.EventuallyAsync($"INSERT INTO shop.cart (id, v) VALUES ({id}, 'tea') IF NOT EXISTS", ConsistencyLevel.Quorum);
        }

        second.Signal(PosixSignalNumber.Kill);
        await second.ExitAsync();
        Directory.Delete(nodes[1].DataDirectory, recursive: true);
        await using var refilled = await nodes[1].StartUpAsync("--Repair:Interval=1s");
        await NodeMetrics.ReadyAsync(nodes[1]);
        third.Signal(PosixSignalNumber.Kill);
        await third.ExitAsync();

        for (var id = 0; id < Rows; id++)
        {
            await client.EventuallyAsync($"UPDATE shop.cart SET v = 'coffee' WHERE id = {id} IF v = 'tea'", ConsistencyLevel.Quorum);
        }

        var values = (await client.AllRowsAsync("SELECT v FROM shop.cart")).Select(static row => Client.Text(row[0]));
        Assert.Equal(Enumerable.Repeat("coffee", Rows), values);
    }
}
