using System.Security.Cryptography;
using Coterie.Model.Formats;
using Coterie.Model.Rows;
using Coterie.Processes.Fixtures;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Processes.Start;

/// <summary>A binary that is too old for its data directory refuses to start and leaves the data untouched.</summary>
public sealed class FormatTests : IDisposable
{
    private const int Refused = 78;
    private const int StorageFailed = 74;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Newer_data_is_refused_with_both_levels_and_not_set_aside()
    {
        var next = new FormatLevel((ushort)(FormatLevel.Newest.Number + 1));
        var node = await StoreAsync(next);
        var before = Content(node);

        var refused = await CoterieCommand.RunAsync("start", "--config", WriteAsOneOfThree(node));

        Assert.Equal(Refused, refused.ExitCode);
        var line = Assert.Single(refused.ErrorLines);
        Assert.Contains($"has the format level {next}, and this program reads none above {FormatLevel.Newest}", line, StringComparison.Ordinal);
        Assert.Equal(before, Content(node));
    }

    [Fact]
    [Long]
    public async Task Version_0_1_0_without_format_levels_refuses_newer_data_and_names_the_required_version()
    {
        var node = await StoreAsync(FormatLevel.Newest);
        var before = Content(node);

        var released = await Repository.ReleasedAsync("0.1.0");
        await using (var old = new CoterieProcess(CoterieCommand.StartInfo(released, ["start", "--config", WriteAsOneOfThree(node)])))
        {
            Assert.Equal(StorageFailed, await old.ExitAsync());
            Assert.Contains($"format-{FormatLevel.Newest} {FormatLevel.Newest.FirstVersion}", old.Lines[^1], StringComparison.Ordinal);
        }

        Assert.Equal(before, Content(node));
        node.Settings["InitialNodes"]!.AsArray().Clear();
        node.Settings["InitialNodes"]!.AsArray().Add(node.Peer.ToString());
        await using var again = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(node.Cql);
        Assert.Equal("kept", Client.Text(Assert.Single((await client.AskAsync("SELECT v FROM kept.t WHERE k = 1")).Rows)[0]));
    }

    /// <summary>A stopped node whose store has one row and the given format level.</summary>
    private async Task<NodeConfiguration> StoreAsync(FormatLevel level)
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using (var process = await node.StartUpAsync())
        {
            await using var client = await Client.ConnectAsync(node.Cql);
            await client.AskAsync("CREATE KEYSPACE kept WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
            await client.AskAsync("CREATE TABLE kept.t (k int PRIMARY KEY, v text)");
            await client.AskAsync("INSERT INTO kept.t (k, v) VALUES (1, 'kept')");
        }

        await using var engine = RocksEngine.Open(new RocksOptions { Path = node.StoreDirectory, NewestFormat = level }, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
        await engine.RaiseFormatAsync(level);
        return node;
    }

    /// <summary>Adds two peers, because a node sets a damaged store aside only if peers could refill a new one.</summary>
    private static string WriteAsOneOfThree(NodeConfiguration node)
    {
        foreach (var other in new[] { 1, 2 })
        {
            node.Settings["InitialNodes"]!.AsArray().Add($"{Addresses.Following(node.Address, other)}:{Addresses.PeerPort}");
        }

        return node.Write();
    }

    /// <summary>Hashes of all stored files except the pid file and RocksDB's info logs, which change on every attempt to open the store.</summary>
    private static List<string> Content(NodeConfiguration node) =>
    [
        .. Directory.EnumerateFiles(node.DataDirectory, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(static path => Path.GetFileName(path) is var name && !name.StartsWith("LOG", StringComparison.Ordinal) && name != "coterie.pid")
            .Select(static path => $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}"),
    ];
}
