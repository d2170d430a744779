using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>A node starts from a copy of its store that was made before its last start.</summary>
public sealed class OldDiskTests : IDisposable
{
    private const string Select = "SELECT v FROM shop.cart WHERE id = 1";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task An_old_store_is_set_aside_and_refilled()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start();
        await using var second = nodes[1].Start();
        await GoBackAsync(nodes[2], replicas: 3);

        await using var old = nodes[2].Start();
        await old.LineAsync("This node lacks data that others have");
        Assert.NotEmpty(Directory.GetFiles(Assert.Single(Directory.GetDirectories(nodes[2].DataDirectory, "store.old-*"))));
        await ExpectLaterWriteAsync(nodes[2]);
    }

    [Fact]
    [Long]
    public async Task An_old_store_with_one_of_two_copies_is_reported_until_it_is_accepted()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 2);
        await using var first = nodes[0].Start();
        await GoBackAsync(nodes[1], replicas: 2);

        await using var held = nodes[1].Start();
        await held.LineAsync("one of only two copies");
        var status = await CoterieCommand.RunAsync("status", "--contact", nodes[0].Admin.ToString());
        Assert.Contains("troubleshooting.md#old-disk", status.Output, StringComparison.Ordinal);
        await StopAsync(held);

        await using var accepted = await nodes[1].StartUpAsync("--AcceptOldDisk=true");
        await ExpectLaterWriteAsync(nodes[1]);
        Assert.Empty(Directory.GetDirectories(nodes[1].DataDirectory, "store.old-*"));
    }

    [Fact]
    public async Task A_declared_rollback_withdraws_the_verdict_and_refuses_a_store_that_missed_it()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 2);
        await using var first = nodes[0].Start();
        await GoBackAsync(nodes[1], replicas: 2);
        var copy = CopyStore(nodes[1]);
        await using var held = nodes[1].Start();
        await held.LineAsync("one of only two copies");

        var half = await CoterieCommand.RunAsync(
            "declare-rollback", nodes[1].Cql.ToString(), "--yes", "--contact", nodes[0].Admin.ToString());
        Assert.Contains("1 of 2 nodes cannot record a rollback", half.Error, StringComparison.Ordinal);

        // The command declares nothing until the first node has connected to the restarted one.
        var declared = half;
        await Until.TrueAsync("both nodes answer", async () =>
        {
            declared = await CoterieCommand.RunAsync("declare-rollback", "--yes", "--contact", nodes[0].Admin.ToString());
            return !declared.Error.Contains("no answer from", StringComparison.Ordinal);
        });
        Assert.Contains("The rollback is declared", declared.Output, StringComparison.Ordinal);
        await held.LineAsync("The cluster has recorded its rollback");
        await StopAsync(held);

        Directory.Delete(nodes[1].StoreDirectory, recursive: true);
        Directory.Move(copy, nodes[1].StoreDirectory);
        await using var abandoned = nodes[1].Start();
        await abandoned.LineAsync("its store has missed a rollback");
        await Until.TrueAsync("status gives the advice", async () =>
            (await CoterieCommand.RunAsync("status", "--contact", nodes[0].Admin.ToString())).Output
                .Contains("If the rollback was intended", StringComparison.Ordinal));
    }

    /// <summary>A node restarts two seconds after a declaration. Here the refill of its old store becomes possible in between.</summary>
    [Fact]
    public async Task An_old_store_is_not_set_aside_once_a_rollback_to_it_is_declared()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var first = nodes[0].Start();
        await using var second = nodes[1].Start();
        await GoBackAsync(nodes[2], replicas: 3);
        second.Signal(PosixSignalNumber.Stop);
        await using var old = nodes[2].Start();
        await old.LineAsync("It is not refilled");

        var declared = await CoterieCommand.RunAsync(
            "declare-rollback", nodes[2].Cql.ToString(), "--minority", "--yes", "--contact", nodes[2].Admin.ToString());
        second.Signal(PosixSignalNumber.Continue);

        Assert.Contains("The rollback is declared", declared.Output, StringComparison.Ordinal);
        await old.LineAsync(static line => line.Contains("has started on a snapshot", StringComparison.Ordinal)
            || line.Contains("set aside as", StringComparison.Ordinal));
        Assert.Empty(Directory.GetDirectories(nodes[2].DataDirectory, "store.old-*"));
    }

    /// <summary>Runs the node twice, and leaves it stopped with the store of its first run.</summary>
    private async Task GoBackAsync(NodeConfiguration node, int replicas)
    {
        await using (var process = await node.StartUpAsync())
        {
            await using var client = await Client.ConnectAsync(node.Cql);
            await client.CreateTableAsync(replicas: replicas);
            await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'earlier')", ConsistencyLevel.All);
            await StopAsync(process);
        }

        var copy = CopyStore(node);
        await using (var process = await node.StartUpAsync())
        {
            await using var client = await Client.ConnectAsync(node.Cql);
            await client.EventuallyAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'later')", ConsistencyLevel.All);
            await StopAsync(process);
        }

        Directory.Delete(node.StoreDirectory, recursive: true);
        Directory.Move(copy, node.StoreDirectory);
    }

    private string CopyStore(NodeConfiguration node)
    {
        var copy = Directory.CreateDirectory(Path.Combine(_directory.Path, "copy")).FullName;
        Array.ForEach(Directory.GetFiles(node.StoreDirectory), file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
        return copy;
    }

    private static async Task StopAsync(CoterieProcess process)
    {
        process.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await process.ExitAsync());
    }

    private static async Task ExpectLaterWriteAsync(NodeConfiguration node)
    {
        await Until.TrueAsync("it has all its data", async () => await NodeMetrics.OfAsync(node, NodeMetrics.IncompleteGroups) == 0);
        await using var client = await Client.ConnectAsync(node.Cql);
        Assert.Equal("later", Client.Text((await client.EventuallyAsync(Select, ConsistencyLevel.One)).Rows[0][0]));
    }
}
