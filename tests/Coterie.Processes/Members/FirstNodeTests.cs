using System.Text.Json.Nodes;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>
/// A cluster grows from one node, whose InitialNodes names only itself. Some tests put that key back afterwards, as it is in a cluster that
/// grew under an earlier version.
/// </summary>
public sealed class FirstNodeTests : IDisposable
{
    private const string Select = "SELECT v FROM shop.cart WHERE id = 1";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_second_machine_joins_once_the_file_is_changed_and_the_first_then_forms_no_cluster()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 1, joining: 1);
        await using var first = await nodes[0].StartUpAsync();
        await using var second = nodes[1].Start("--join", nodes[0].Peer.ToString());
        await second.LineAsync($"replace InitialNodes with \"Join\": [ \"{nodes[1].Peer}\" ]");

        ReplaceList(nodes[0], "Join", nodes[1]);
        await second.LineAsync(" Up: ");
        var status = await CoterieCommand.RunAsync("status", "--contact", nodes[0].Admin.ToString());
        Assert.DoesNotContain("InitialNodes", status.Output, StringComparison.Ordinal);

        second.Signal(PosixSignalNumber.Kill);
        await KillAsync(first, nodes[0].DataDirectory);
        await using var emptied = nodes[0].Start();
        await emptied.LineAsync(nodes[1].Peer.ToString());
        Assert.DoesNotContain(emptied.Lines, static line => line.Contains(" Up: ", StringComparison.Ordinal));
    }

    [Fact]
    [Long]
    public async Task It_rejoins_after_losing_its_disk_or_its_store_and_a_stray_cluster_stops_no_other_node()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 1, joining: 2);
        await using var first = await nodes[0].StartUpAsync();
        ReplaceList(nodes[0], "Join", nodes[1]);
        await using var second = nodes[1].Start("--join", nodes[0].Peer.ToString());
        await using var third = nodes[2].Start("--join", nodes[0].Peer.ToString());
        await Task.WhenAll(second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        ReplaceList(nodes[0], "InitialNodes", nodes[0]);
        await NodeMetrics.AtRestAsync(nodes[0]);
        await using var client = await Client.ConnectAsync(nodes[1].Cql);
        await client.CreateTableAsync(replicas: 3);
        await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'kept')", ConsistencyLevel.All);
        Assert.Contains("names only itself in InitialNodes", (await CoterieCommand.RunAsync("status", "--contact", nodes[0].Admin.ToString())).Output, StringComparison.Ordinal);

        await KillAsync(first, nodes[0].StoreDirectory);
        await using var withoutStore = await nodes[0].StartUpAsync();
        await ExpectRejoinedAsync(nodes[0]);
        Assert.DoesNotContain(withoutStore.Lines, static line => line.Contains("formed a new cluster", StringComparison.Ordinal));

        await KillAsync(withoutStore, nodes[0].DataDirectory);
        await using var withoutDisk = nodes[0].Start();
        await withoutDisk.LineAsync("The store is empty, but the cluster knows this node");
        await ExpectRejoinedAsync(nodes[0]);
        Assert.Single(Directory.GetDirectories(nodes[0].DataDirectory, "store.second-cluster-*"));

        // A new cluster formed with FormNewCluster is kept, even after a restart, although the old members keep connecting to the node.
        await KillAsync(withoutDisk, nodes[0].DataDirectory);
        foreach (var settings in new string[][] { ["--FormNewCluster=true"], [] })
        {
            await using var own = await nodes[0].StartUpAsync(settings);
            await Until.TrueAsync("the old members have called several times", async () => await NodeMetrics.OfAsync(nodes[0], "coterie_transport_refusals_total") >= 6);
            Assert.Empty(Directory.GetDirectories(nodes[0].DataDirectory, "store.second-cluster-*"));
            own.Signal(PosixSignalNumber.Terminate);
            Assert.Equal(0, await own.ExitAsync());
        }

        Assert.Single((await client.EventuallyAsync(Select, ConsistencyLevel.Quorum)).Rows);
    }

    /// <summary>The other members are frozen until both nodes of the emptied machine serve a cluster of their own.</summary>
    [Fact]
    [Long]
    public async Task All_nodes_of_its_machine_rejoin_after_losing_their_disk()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 1, joining: 2);
        await using var machine = await nodes[0].StartUpAsync("--Nodes=2");
        await machine.LineAsync(UpOfSecondNode(nodes[0]));
        ReplaceList(nodes[0], "Join", nodes[1]);
        await using var second = nodes[1].Start("--join", nodes[0].Peer.ToString());
        await using var third = nodes[2].Start("--join", nodes[0].Peer.ToString());
        await Task.WhenAll(second.LineAsync(" Up: "), third.LineAsync(" Up: "));
        ReplaceList(nodes[0], "InitialNodes", nodes[0]);
        await NodeMetrics.AtRestAsync(nodes[0]);
        await using var client = await Client.ConnectAsync(nodes[1].Cql);
        await client.CreateTableAsync(replicas: 3);
        await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'kept')", ConsistencyLevel.All);
        machine.Signal(PosixSignalNumber.Terminate);
        await machine.ExitAsync();
        Directory.Delete(nodes[0].DataDirectory, recursive: true);

        Array.ForEach([second, third], static other => other.Signal(PosixSignalNumber.Stop));
        await using var emptied = nodes[0].Start("--Nodes=2");
        await emptied.LineAsync(UpOfSecondNode(nodes[0]));
        Array.ForEach([second, third], static other => other.Signal(PosixSignalNumber.Continue));

        await Until.TrueAsync("both nodes have set their stores aside", () => Task.FromResult(
            emptied.Lines.Count(static line => line.Contains("store.second-cluster-", StringComparison.Ordinal)) >= 2));
        await client.EventuallyAsync(Select, ConsistencyLevel.All);
        await Until.TrueAsync("all nodes are ready", async () =>
            (await CoterieCommand.RunAsync("status", "--contact", nodes[1].Admin.ToString())).Output.Contains("4 of 4", StringComparison.Ordinal));

        static string UpOfSecondNode(NodeConfiguration first) => $" Up: CQL {first.Address}:{first.Cql.Port + 1}";
    }

    private static void ReplaceList(NodeConfiguration node, string key, NodeConfiguration listed)
    {
        node.Settings.Remove("InitialNodes");
        node.Settings.Remove("Join");
        node.Settings[key] = new JsonArray(listed.Peer.ToString());
        node.Write();
    }

    private static async Task KillAsync(CoterieProcess node, string lost)
    {
        node.Signal(PosixSignalNumber.Kill);
        await node.ExitAsync();
        Directory.Delete(lost, recursive: true);
    }

    private static async Task ExpectRejoinedAsync(NodeConfiguration node)
    {
        await Until.TrueAsync("it has all its data", async () => await NodeMetrics.OfAsync(node, NodeMetrics.IncompleteGroups) == 0);
        await using var client = await Client.ConnectAsync(node.Cql);
        Assert.Equal("kept", Client.Text((await client.EventuallyAsync(Select, ConsistencyLevel.All)).Rows[0][0]));
    }
}
