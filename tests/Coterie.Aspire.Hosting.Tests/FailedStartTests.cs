using static Coterie.AspireHosting.Tests.TestApplication;

namespace Coterie.AspireHosting.Tests;

[Integration]
public sealed class FailedStartTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>All cases share one application, because Aspire starts more slowly than a cluster.</summary>
    [Fact]
    public async Task A_cluster_that_cannot_start_says_why_and_leaves_others_alone()
    {
        var script = _folder.Write("bad.cql", "SELECT * FROM system.local;\n\nSELECT * FROM nowhere.nothing;");
        Directory.CreateDirectory(_folder.PathOf("small/node1"));
        Directory.CreateDirectory(_folder.PathOf("cluttered/node1"));
        Directory.CreateDirectory(_folder.PathOf("cluttered/node2"));
        _folder.Write("cluttered/node2/notes.txt", "not a node's");
        await using var application = await StartAsync(builder =>
        {
            var scripted = builder.AddCoterie("scripted").WithNodes(1).WithInitScript(script);
            builder.AddExecutable("app", "/bin/sh", _folder.PathOf(""), "-c", "touch started").WithReference(scripted).WaitFor(scripted, WaitBehavior.StopOnResourceUnavailable);
            builder.AddCoterie("resized").WithNodes(2).WithDataDirectory(_folder.PathOf("small"));
            builder.AddCoterie("cluttered").WithNodes(2).WithDataDirectory(_folder.PathOf("cluttered"));
            builder.AddCoterie("good").WithNodes(1);
        });

        Assert.Contains($"{script}, line 3: SELECT * FROM nowhere.nothing", await ReasonAsync("scripted"), StringComparison.Ordinal);
        await application.UntilAsync("scripted-node1", KnownResourceStates.Exited);
        Assert.False((await application.CommandAsync("scripted-node1", KnownResourceCommands.StartCommand)).Success);
        await application.UntilAsync("app", KnownResourceStates.FailedToStart);
        Assert.False(File.Exists(_folder.PathOf("started")));

        Assert.Contains("Ask for WithNodes(1)", await ReasonAsync("resized"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<DistributedApplicationException>(() => application.NodesAsync("resized"));

        Assert.Contains(_folder.PathOf("cluttered/node2"), await ReasonAsync("cluttered"), StringComparison.Ordinal);
        await application.UntilAsync("cluttered-node2", KnownResourceStates.FailedToStart);

        await application.ReadyAsync("good");
        Assert.Equal(["good"], await QueryAsync(Assert.Single(await application.NodesAsync("good")), "SELECT cluster_name FROM system.local"));

        async Task<string> ReasonAsync(string cluster)
        {
            await application.UntilAsync(cluster, KnownResourceStates.FailedToStart);
            return await application.LogLineAsync(cluster, "did not start");
        }
    }
}
