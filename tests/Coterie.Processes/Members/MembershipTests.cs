using Coterie.Model.Consistency;
using Coterie.Processes.Disk;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary><c>coterie start --join</c>, <c>coterie replace</c>, <c>coterie leave</c> and <c>coterie remove</c>, and what they refuse.</summary>
public sealed class MembershipTests : IDisposable
{
    private const int Refused = 78;
    private const int Usage = 64;
    private const int Unavailable = 69;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_joins_and_leaves_and_another_is_removed_when_it_is_dead()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 2);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.CreateTableAsync(replicas: 3);
        await client.AskAsync("CREATE KEYSPACE once WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.AskAsync("CREATE TABLE once.t (k int PRIMARY KEY)");
        var writes = new AcknowledgedWrites(nodes[0].Cql);
        await writes.WriteAsync(100, 100, ConsistencyLevel.Quorum);

        // Two nodes join at once. Then the members refuse unsafe commands.
        string[] join = ["--join", nodes[0].Peer.ToString(), "--join", nodes[1].Peer.ToString()];
        await using var four = nodes[3].Start(join);
        await using var five = nodes[4].Start(join);
        await Until.TrueAsync("a node that joins says so", async () => (await AskAsync("status", nodes[3])).Output.Contains("joining", StringComparison.Ordinal));
        await Task.WhenAll(four.LineAsync(" Up: "), five.LineAsync(" Up: "));
        Assert.Equal(5, (await AskAsync("ring", nodes[4])).Output.Split('\n').Count(static line => line.Contains("| member", StringComparison.Ordinal)));
        var alive = await AskAsync("remove", nodes[0], nodes[4].Cql.ToString(), "--yes");
        Assert.Equal(1, alive.ExitCode);
        Assert.Contains($"{nodes[4].Cql} is alive: make it leave instead", alive.Error, StringComparison.Ordinal);

        var left = await AskAsync("leave", nodes[3]);
        Assert.True(left.ExitCode == 0, left.ToString());
        Assert.Contains("The node has left", left.Output, StringComparison.Ordinal);
        Assert.Equal(0, await four.ExitAsync());
        Assert.Contains("not a member of the cluster any more", four.Lines[^1], StringComparison.Ordinal);
        await RefusesToStartAsync(nodes[3], join);

        five.Signal(PosixSignalNumber.Kill);
        await five.ExitAsync();
        var asked = alive;
        await Until.TrueAsync("node 5 is seen down", async () => (asked = await AskAsync("remove", nodes[0], nodes[4].Cql.ToString())).ExitCode == Usage);
        Assert.Contains("rows of once.t: some have no copy on any other node", asked.Output, StringComparison.Ordinal);
        Assert.Contains("hints that it kept for other nodes", asked.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("rows of shop.cart", asked.Output, StringComparison.Ordinal);
        var removed = await AskAsync("remove", nodes[0], nodes[4].Cql.ToString(), "--yes");
        Assert.True(removed.ExitCode == 0, removed.ToString());
        Assert.Contains("The node has been removed", removed.Output, StringComparison.Ordinal);
        await RefusesToStartAsync(nodes[4], join);

        var needed = await AskAsync("leave", nodes[2]);
        Assert.Equal(1, needed.ExitCode);
        Assert.Contains("Keyspace 'shop' keeps 3 replicas in the cluster, which would have 2 nodes left", needed.Error, StringComparison.Ordinal);
        await writes.VerifyAsync(client, ConsistencyLevel.All);
    }

    [Fact]
    [Long]
    public async Task A_leaving_node_stays_if_the_leave_is_cancelled_in_time()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 0);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.CreateTableAsync(replicas: 2);
        var writes = new AcknowledgedWrites(nodes[0].Cql);
        await writes.WriteAsync(100, 100, ConsistencyLevel.Quorum);

        var leaving = AskAsync("leave", nodes[2]);
        await Until.TrueAsync("node 3 is to leave", async () => (await AskAsync("ring", nodes[0])).Output.Contains("leaving", StringComparison.Ordinal));
        var kept = await AskAsync("leave", nodes[0], "--cancel", nodes[2].Cql.ToString());
        Assert.True(kept.ExitCode == 0, kept.ToString());
        Assert.Contains("The node is staying", kept.Output, StringComparison.Ordinal);
        var told = await leaving;
        Assert.Equal(1, told.ExitCode);
        Assert.Contains("The node is staying after all: someone cancelled its departure", told.Output, StringComparison.Ordinal);
        Assert.Contains("there is nothing to cancel", (await AskAsync("leave", nodes[2], "--cancel")).Output, StringComparison.Ordinal);
        await writes.VerifyAsync(client, ConsistencyLevel.All);

        Assert.Equal(0, (await AskAsync("leave", nodes[2])).ExitCode);
        Assert.Equal(0, await three.ExitAsync());
        var late = await AskAsync("leave", nodes[2], "--cancel");
        Assert.Equal(Unavailable, late.ExitCode);
        Assert.Contains("A node that has left stays out", late.Error, StringComparison.Ordinal);
        Assert.Contains("A node that has left stays out", (await AskAsync("leave", nodes[0], "--cancel", nodes[2].Cql.ToString())).Error, StringComparison.Ordinal);
        await writes.VerifyAsync(client, ConsistencyLevel.All);
    }

    /// <summary>One of three nodes is lost at replication factor 3, so it cannot be removed without a replacement.</summary>
    [Fact]
    public async Task A_new_node_takes_the_place_of_a_dead_one()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 1);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.CreateTableAsync(replicas: 3);
        await client.AskAsync("CREATE KEYSPACE bank WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
        await client.AskAsync("CREATE TABLE bank.accounts (k int PRIMARY KEY, v int)");
        await client.AskAsync("INSERT INTO bank.accounts (k, v) VALUES (1, 100)");
        var writes = new AcknowledgedWrites(nodes[0].Cql);
        await writes.WriteAsync(100, 100, ConsistencyLevel.Quorum);

        string[] member = ["--config", nodes[3].Write(), "--join", nodes[0].Peer.ToString()];
        three.Signal(PosixSignalNumber.Kill);
        await three.ExitAsync();
        var unknown = await CoterieCommand.RunAsync(["replace", "10.9.9.9", .. member]);
        Assert.Equal(Refused, unknown.ExitCode);
        Assert.Contains("coterie: the cluster has no node 10.9.9.9 that could be replaced; its nodes are ", unknown.Error, StringComparison.Ordinal);
        await using var four = CoterieProcess.Start(["replace", nodes[2].Cql.ToString(), "--exit-with-parent", .. member]);
        await four.LineAsync(" Up: ");
        await Until.TrueAsync("the dead one is no member any more", async () => (await AskAsync("ring", nodes[3])).Output is var ring && !ring.Contains("leaving", StringComparison.Ordinal)
            && ring.Split('\n').Count(static line => line.Contains("| member", StringComparison.Ordinal)) == 3);
        await writes.VerifyAsync(client, ConsistencyLevel.All);
        await RefusesToStartAsync(nodes[2], []);

        // The replacement also takes the dead node's place in the Raft group, so a majority survives another failure.
        one.Signal(PosixSignalNumber.Kill);
        await one.ExitAsync();
        await using var other = await Client.ConnectAsync(nodes[3].Cql);
        await other.EventuallyAsync("INSERT INTO bank.accounts (k, v) VALUES (2, 50)", ConsistencyLevel.Quorum);
        Assert.Equal(100, Client.Int(Assert.Single((await other.AskAsync("SELECT v FROM bank.accounts WHERE k = 1")).Rows)[0]));
    }

    /// <summary>Two of three nodes are lost. The survivor is not a majority, so no node can join until it takes over.</summary>
    [Fact]
    public async Task The_last_of_three_nodes_takes_over_and_others_join()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 2);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[2].Cql);
        await client.CreateTableAsync(replicas: 3);
        var writes = new AcknowledgedWrites(nodes[2].Cql);
        await writes.WriteAsync(100, 100, ConsistencyLevel.All);
        string[] gone = [nodes[0].Cql.ToString(), nodes[1].Cql.ToString()];
        var alive = await AskAsync("take-over", nodes[2], [.. gone, "--yes"]);
        Assert.Equal(1, alive.ExitCode);
        Assert.All(gone, node => Assert.Contains(node, alive.Error, StringComparison.Ordinal));
        Assert.Contains(": alive", alive.Error, StringComparison.Ordinal);

        one.Signal(PosixSignalNumber.Kill);
        two.Signal(PosixSignalNumber.Kill);
        await Task.WhenAll(one.ExitAsync(), two.ExitAsync());
        var asked = alive;
        await Until.TrueAsync("the two are seen down", async () => (asked = await AskAsync("take-over", nodes[2], gone)).ExitCode == Usage);
        Assert.Contains("make sure they are off", asked.Output, StringComparison.Ordinal);
        var taken = await AskAsync("take-over", nodes[2], [.. gone, "--yes"]);
        Assert.True(taken.ExitCode == 0, taken.ToString());

        string[] join = ["--join", nodes[2].Peer.ToString()];
        await using var four = nodes[3].Start(join);
        await using var five = nodes[4].Start(join);
        await Task.WhenAll(four.LineAsync(" Up: "), five.LineAsync(" Up: "));
        await writes.VerifyAsync(client, ConsistencyLevel.All);
        await RefusesToStartAsync(nodes[0], []);
    }

    [Fact]
    public async Task Two_emptied_nodes_continue_from_the_third_and_an_old_disk_is_shut_out()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[2].Cql);
        await client.AskAsync(
            "CREATE KEYSPACE bank WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
        await client.AskAsync("CREATE TABLE bank.accounts (k int PRIMARY KEY, v int)");
        await client.EventuallyAsync("INSERT INTO bank.accounts (k, v) VALUES (1, 100)", ConsistencyLevel.Quorum);
        await Until.TrueAsync(
            "the survivor has the row",
            async () => (await client.AskAsync("SELECT v FROM bank.accounts", ConsistencyLevel.One)).Rows.Count > 0);
        Assert.Contains("nothing to take over", (await AskAsync("take-over", nodes[2])).Output, StringComparison.Ordinal);

        one.Signal(PosixSignalNumber.Kill);
        two.Signal(PosixSignalNumber.Kill);
        await Task.WhenAll(one.ExitAsync(), two.ExitAsync());
        var oldDisk = nodes[0].DataDirectory + ".old";
        Directory.Move(nodes[0].DataDirectory, oldDisk);
        Directory.Delete(nodes[1].DataDirectory, recursive: true);
        await using var first = nodes[0].Start();
        await using var second = nodes[1].Start();
        await Task.WhenAll(first.LineAsync(" Up: "), second.LineAsync(" Up: "));
        await StatusAsync(static text => text.Contains("surviving copies: `coterie take-over`", StringComparison.Ordinal));
        var asked = await AskAsync("take-over", nodes[2]);
        Assert.Equal(Usage, asked.ExitCode);
        Assert.Contains("acknowledged writes to bank.accounts", asked.Output, StringComparison.Ordinal);

        var taken = await AskAsync("take-over", nodes[2], "--yes");
        Assert.True(taken.ExitCode == 0, taken.ToString());
        await client.AskAsync("CREATE TABLE bank.later (k int PRIMARY KEY)");
        await client.EventuallyAsync("INSERT INTO bank.accounts (k, v) VALUES (2, 50)", ConsistencyLevel.Quorum);
        await StatusAsync(static text => text.Contains("3 of 3 nodes ready", StringComparison.Ordinal));
        await Until.TrueAsync("the group has its members", async () =>
            !(await AskAsync("status", nodes[2], "--json")).Output.Contains("\"step\"", StringComparison.Ordinal));

        three.Signal(PosixSignalNumber.Kill);
        await three.ExitAsync();
        await using var other = await Client.ConnectAsync(nodes[1].Cql);
        var rows = (await other.EventuallyAsync("SELECT v FROM bank.accounts", ConsistencyLevel.Quorum)).Rows;
        Assert.Equal(150, rows.Sum(static row => Client.Int(row[0])));

        first.Signal(PosixSignalNumber.Kill);
        await first.ExitAsync();
        Directory.Delete(nodes[0].DataDirectory, recursive: true);
        Directory.Move(oldDisk, nodes[0].DataDirectory);
        await using var old = nodes[0].Start();
        Assert.Equal(Refused, await old.ExitAsync());
        Assert.Contains(old.Lines, static line => line.Contains("coterie take-over", StringComparison.Ordinal));

        Task StatusAsync(Func<string, bool> isExpected) =>
            Until.TrueAsync("the status is as expected", async () => isExpected((await AskAsync("status", nodes[2])).Output));
    }

    private static Task<CommandResult> AskAsync(string command, NodeConfiguration contact, params string[] arguments) =>
        CoterieCommand.RunAsync([command, .. arguments, "--contact", contact.Admin.ToString()]);

    /// <summary>The node is no longer a member, and its data may contain rows that have since been deleted.</summary>
    private static async Task RefusesToStartAsync(NodeConfiguration node, string[] join)
    {
        await using var again = node.Start(join);
        Assert.Equal(Refused, await again.ExitAsync());
        Assert.Contains("not a member of the cluster any more", again.Lines[^1], StringComparison.Ordinal);
    }
}
