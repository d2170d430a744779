using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests;

/// <summary>
/// Tests the checks of a node's advertised address. The node does not bind that address, so it may be wrong or belong to another node.
/// </summary>
public sealed class AdvertisedAddressTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-advertised-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task A_node_does_not_start_while_another_answers_at_its_advertised_address()
    {
        var taken = FreeAddress.Take();
        var first = await StartAsync("first", taken, taken);
        try
        {
            var refusal = await Assert.ThrowsAsync<IOException>(() => StartAsync("second", FreeAddress.Take(), taken));
            Assert.StartsWith($"Cannot advertise {taken}: another node answers there", refusal.Message, StringComparison.Ordinal);
        }
        finally
        {
            await first.StopAsync();
        }
    }

    [Theory]
    [InlineData("192.0.2.1", "127.0.0.1", true)]
    [InlineData("127.0.0.1", "192.0.2.1", false)]
    public async Task A_node_stops_only_if_its_name_moves_to_its_own_machine(string before, string after, bool stops)
    {
        var record = before;
        var options = HostOptionsReader.Read(
            file: null, new System.Collections.Hashtable(), Settings("node", FreeAddress.Take(), "n1:7000"), [], out _,
            _ => [IPAddress.Parse(record)]);
        record = after;

        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var reason = await AdvertisedNameWatch.RunAsync(options!, TimeProvider.System, stop);
        Assert.Equal((stops, stops), (reason is not null, stop.IsCancellationRequested));
    }

    private Task<EmbeddedNode> StartAsync(string folder, IPEndPoint listening, IPEndPoint advertised) =>
        EmbeddedNode.StartAsync(Settings(folder, listening, advertised.ToString()), NullLoggerFactory.Instance, CancellationToken.None);

    private string[] Settings(string folder, IPEndPoint listening, string advertised) =>
    [
        "--ClusterName=test", $"--DataDirectory={Path.Combine(_directory.FullName, folder)}", $"--Cql:Address={FreeAddress.Take()}",
        $"--Admin:Address={FreeAddress.Take()}", $"--Peer:Address={listening}", $"--Peer:Advertise={advertised}",
        $"--InitialNodes={advertised}",
    ];
}
