using System.Net;
using Coterie.Host.Admin;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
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

    [Theory]
    [InlineData("192.0.2.1", "local", 503)]
    [InlineData("192.0.2.1", null, 200)]
    [InlineData("127.0.0.1", "local", 200)]
    [InlineData("127.0.0.1", "near", 400)]
    public async Task A_probe_can_require_that_the_name_leads_to_this_machine(string record, string? address, int status)
    {
        var options = HostOptionsReader.Read(
            file: null, new System.Collections.Hashtable(), Settings("node", FreeAddress.Take(), "n1:7000"), [], out _,
            _ => [IPAddress.Parse(record)]);
        var query = new QueryCollection(QueryHelpers.ParseQuery(address is null ? "" : $"address={address}"));

        var answer = await MachineReadiness.AnswerAsync(AdminAnswer.Text(200, "ready"), options!, query, CancellationToken.None);

        Assert.Equal(status, answer.Status);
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
