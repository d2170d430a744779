using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using static Coterie.Testing.Tests.TestCluster;

namespace Coterie.Testing.Tests;

/// <summary>Starts and stops in-process clusters. Each test must leave the temporary directory empty.</summary>
public sealed class CoterieClusterTests : IDisposable
{
    private static readonly string TemporaryFiles = OperatingSystem.IsWindows() ? "TMP" : "TMPDIR";

    private readonly string? _before = Environment.GetEnvironmentVariable(TemporaryFiles);
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-testing-tests-");

    public CoterieClusterTests() => Environment.SetEnvironmentVariable(TemporaryFiles, _directory.FullName);

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(TemporaryFiles, _before);
        var left = _directory.GetFileSystemInfos();
        _directory.Delete(recursive: true);
        Assert.Empty(left);
    }

    [Fact]
    public async Task A_write_through_one_node_is_read_through_another()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await FillAsync(cluster);

        Assert.Equal(3, cluster.ContactPoints.Distinct().Count());
        Assert.All(cluster.ContactPoints, address => Assert.True(IPAddress.IsLoopback(address.Address)));
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal("tea", await ReadAsync(node, ConsistencyLevel.All));
        }
    }

    [Fact]
    public async Task A_node_that_is_killed_comes_back_with_its_data()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await FillAsync(cluster);
        await using var client = await NodeClient.ConnectAsync(cluster.ContactPoints[1], Cancel);

        await cluster.Nodes[1].KillAsync();

        Assert.False(cluster.Nodes[1].IsRunning);
        await Assert.ThrowsAsync<IOException>(() => client.QueryAsync(Select, ConsistencyLevel.One, Cancel));
        await Assert.ThrowsAsync<IOException>(() => NodeClient.ConnectAsync(cluster.ContactPoints[1], Cancel));
        Assert.Equal("tea", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.Quorum));

        await cluster.Nodes[1].StartAsync(Cancel);
        Assert.Equal("tea", await ReadAsync(cluster.Nodes[1], ConsistencyLevel.One));
    }

    [Fact]
    public async Task Nothing_is_written_to_the_console_whatever_happens_to_the_nodes()
    {
        var (output, errors) = (Console.Out, Console.Error);
        using var written = new StringWriter();
        Console.SetOut(written);
        Console.SetError(written);
        try
        {
            await using var cluster = await StartFilledAsync();
            await cluster.Nodes[1].KillAsync();
            await cluster.WaitUntilSettledAsync(Cancel);
            await cluster.Nodes[1].StartAsync(Cancel);
            await Assert.ThrowsAsync<CqlErrorException>(() => cluster.ExecuteAsync("SELECT nonsense", Cancel));
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(errors);
        }

        Assert.Equal("", written.ToString());
    }

    [Fact]
    public async Task All_nodes_can_be_stopped_and_started()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await FillAsync(cluster);

        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.ExecuteAsync(Select, Cancel));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync(Cancel)));

        Assert.Equal("tea", await ReadAsync(cluster.Nodes[2], ConsistencyLevel.Quorum));
    }

    [Fact]
    public async Task Concurrent_clusters_are_isolated()
    {
        var clusters = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PatientCluster.StartAsync()));
        try
        {
            await Task.WhenAll(clusters.Select(FillAsync));
            Assert.Equal(12, clusters.SelectMany(cluster => cluster.ContactPoints).Distinct().Count());
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task Data_centres_and_settings_are_as_asked_for()
    {
        await using var cluster = await CoterieCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, Datacenters = 2, Settings = new Dictionary<string, string> { ["Rack"] = "left" } }, Cancel);
        await using var client = await NodeClient.ConnectAsync(cluster.ContactPoints[1], Cancel);
        var place = (await client.QueryAsync("SELECT data_center, rack FROM system.local", ConsistencyLevel.One, Cancel)).Rows.Single();
        Assert.Equal(["dc2", "left"], place.Select(Text));
    }

    [Fact]
    public async Task A_setting_that_is_not_known_is_refused()
    {
        var options = new CoterieClusterOptions { Settings = new Dictionary<string, string> { ["Colour"] = "blue" } };
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => CoterieCluster.StartAsync(options, Cancel));
        Assert.Contains("Colour", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_default_data_centre_name_matches_Cassandras_containers()
    {
        CoterieClusterOptions[] options = [new() { Nodes = 1 }, new() { Nodes = 1, Datacenters = 1 }, new() { Nodes = 1, Settings = new Dictionary<string, string> { ["Datacenter"] = "east" } }];
        foreach (var (one, name) in options.Zip(["datacenter1", "dc1", "east"]))
        {
            await using var cluster = await CoterieCluster.StartAsync(one, Cancel);
            Assert.Equal((name, name), (cluster.Nodes[0].Datacenter, await ReadAsync(cluster.Nodes[0], ConsistencyLevel.One, "SELECT data_center FROM system.local")));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_disk_store_has_files_and_both_stores_survive_a_restart(bool inMemory)
    {
        await using var cluster = await StartFilledAsync(new() { InMemory = inMemory });
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync(Cancel)));
        await cluster.WaitUntilSettledAsync(Cancel);

        Assert.Equal("tea", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.All));
        Assert.Equal(inMemory ? 0 : 3, _directory.GetFiles("CURRENT", SearchOption.AllDirectories).Length);
    }

    [Fact]
    public async Task A_cluster_removes_only_directories_left_by_a_killed_process()
    {
        await using var living = await CoterieCluster.StartAsync(1, Cancel);
        var (orphan, foreign) = (_directory.CreateSubdirectory("coterie-testing-orphan"), _directory.CreateSubdirectory("coterie-testing-foreign"));
        await File.WriteAllBytesAsync(Path.Combine(orphan.FullName, "owner.lock"), [], Cancel);

        await using var next = await CoterieCluster.StartAsync(1, Cancel);

        Assert.False(Directory.Exists(orphan.FullName));
        foreign.Delete();
        Assert.Equal(2, _directory.GetFiles("CURRENT", SearchOption.AllDirectories).Length);
    }
}
