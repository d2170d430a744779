using System.Net;
using System.Runtime.CompilerServices;
using Coterie.WebConsole.Http;
using Coterie.WebConsole.Quorum;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.WebConsole.Tests.Quorum;

/// <summary>Checks that <c>docs/why-quorums.html</c> is current. <c>COTERIE_REWRITE=1</c> regenerates it.</summary>
public sealed class StoryFileTests
{
    [Fact]
    public async Task The_file_in_the_repository_is_the_one_that_the_console_serves()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var server = await ConsoleServer.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0), new ConsoleCluster([]), TimeProvider.System, NullLoggerFactory.Instance, null, cancel);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        var served = await client.GetStringAsync(new Uri($"http://{server.Address}/{EmbeddedAssets.Address(StoryFile.Name)}"), cancel);

        if (Environment.GetEnvironmentVariable("COTERIE_REWRITE") is { Length: > 0 })
        {
            await File.WriteAllTextAsync(InRepository(), served, cancel);
        }

        Assert.Equal(await File.ReadAllTextAsync(InRepository(), cancel), served);
        Assert.DoesNotMatch(@"://|\s(src|href)=|url\(|@import", served);
    }

    private static string InRepository([CallerFilePath] string file = "") => Path.Combine(Path.GetDirectoryName(file)!, "../../../docs", StoryFile.Name);
}
