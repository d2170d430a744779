using Coterie.Model.Consistency;
using Coterie.Processes.Disk;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>A cluster expands to a second data centre and leaves the first, as seen by clients of both.</summary>
[Long]
public sealed class DatacenterTests : IDisposable
{
    private const int Rows = 500;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_cluster_moves_to_a_new_data_centre()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 3);
        await using var one = nodes[0].Start();
        await using var two = nodes[1].Start();
        await using var three = nodes[2].Start();
        await Task.WhenAll(one.LineAsync(" Up: "), two.LineAsync(" Up: "), three.LineAsync(" Up: "));
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.AskAsync("CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}");
        await client.AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        var writes = new AcknowledgedWrites(nodes[0].Cql);
        await writes.WriteAsync(Rows, 100, ConsistencyLevel.LocalQuorum);

        string[] join = ["--join", nodes[0].Peer.ToString(), "--Datacenter=dc2"];
        await using var four = nodes[3].Start(join);
        await using var five = nodes[4].Start(join);
        await using var six = nodes[5].Start(join);
        await Task.WhenAll(four.LineAsync(" Up: "), five.LineAsync(" Up: "), six.LineAsync(" Up: "));

        // Clients of the new data centre get Unavailable until it has all the data.
        await using var there = await Client.ConnectAsync(nodes[3].Cql);
        Assert.Equal("Unavailable", (await Assert.ThrowsAsync<Clients.Cql.CqlErrorException>(() => there.AskAsync("SELECT id FROM shop.cart", ConsistencyLevel.LocalQuorum))).CodeName);
        await client.AskAsync("ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': 3}");
        foreach (var level in new[] { ConsistencyLevel.LocalOne, ConsistencyLevel.LocalQuorum })
        {
            await Until.TrueAsync($"dc2 answers at {level}", async () => await CountAsync(there, level) is { } count && (count == Rows ? true : throw new InvalidOperationException($"{count} rows")));
        }

        await writes.WriteAsync(100, 100, ConsistencyLevel.EachQuorum);
        await NodeMetrics.AtRestAsync(nodes[3]);

        // The nodes of dc1 cannot leave while the keyspace has replicas there.
        var needed = await AskAsync("leave", nodes[0]);
        Assert.Contains("Keyspace 'shop' keeps 3 replicas in the data centre 'dc1', which would have 2 nodes left", needed.Error, StringComparison.Ordinal);
        await there.AskAsync("ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 0, 'dc2': 3}");
        await NodeMetrics.AtRestAsync(nodes[3]);
        Assert.All(await Task.WhenAll(nodes[..3].Select(static node => AskAsync("leave", node))), static left => Assert.True(left.ExitCode == 0, left.ToString()));
        Assert.All(await Task.WhenAll(one.ExitAsync(), two.ExitAsync(), three.ExitAsync()), static code => Assert.Equal(0, code));
        await writes.VerifyAsync(there, ConsistencyLevel.All);
        Assert.Equal(3, (await AskAsync("ring", nodes[3])).Output.Split('\n').Count(static line => line.Contains("| member", StringComparison.Ordinal)));
    }

    /// <summary>The row count, or null if the read is still unavailable.</summary>
    private static async Task<int?> CountAsync(Clients.Cql.NodeClient client, ConsistencyLevel level)
    {
        try
        {
            return (await client.AllRowsAsync("SELECT id FROM shop.cart", level)).Count;
        }
        catch (Clients.Cql.CqlErrorException refusal) when (refusal.CodeName == "Unavailable")
        {
            return null;
        }
    }

    private static Task<CommandResult> AskAsync(string command, NodeConfiguration contact) => CoterieCommand.RunAsync(command, "--contact", contact.Admin.ToString());
}
