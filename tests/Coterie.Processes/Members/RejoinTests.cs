using Coterie.Host.Start;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>Tests nodes that a supervisor restarts whenever they exit, with unchanged lists of peers.</summary>
public sealed class RejoinTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Long]
    public async Task A_node_that_has_left_stays_out_until_its_token_changes()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 2);
        foreach (var node in nodes)
        {
            node.Settings["Join"] = node.Settings["InitialNodes"]!.DeepClone();
            node.Settings["InitialNodes"]!.AsArray().RemoveAt(1);
        }

        await using var founder = nodes[0].Start();
        await founder.LineAsync($"waiting for {nodes[1].Peer}");
        await using (var joined = nodes[1].Start("--RejoinToken=one"))
        {
            // The node gets its tokens five seconds later, so it usually leaves before it has served.
            await joined.LineAsync(" is formed, with id ");
            await using var leave = CoterieProcess.Start(["leave", "--contact", nodes[1].Admin.ToString()]);
            await joined.ExitAsync();
        }

        await using (var restarted = nodes[1].Start("--RejoinToken=one"))
        {
            Assert.Equal(ExitCodes.Configuration, await restarted.ExitAsync());
        }

        await using var rejoined = await nodes[1].StartUpAsync("--RejoinToken=two");
        Assert.Single(Directory.GetDirectories(nodes[1].DataDirectory, "store.left-*"));
        await using var client = await Client.ConnectAsync(nodes[1].Cql);
        Assert.Single((await client.AskAsync("SELECT peer FROM system.peers")).Rows);
    }
}
