using System.Net;
using System.Net.Sockets;
using Coterie.WebConsole.Http;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>Tests the warm-up request that the console sends to itself at startup.</summary>
public sealed class WarmUpRequestTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_warm_up_request_blocks_neither_startup_nor_disposal()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var page = new WarmUpRequest();

        page.Ask((IPEndPoint)silent.LocalEndpoint, trust: null);

        using var asked = await silent.AcceptTcpClientAsync(Cancel);
        using var reader = new StreamReader(asked.GetStream());
        Assert.Equal("GET / HTTP/1.1", await reader.ReadLineAsync(Cancel));
        Assert.False(page.Asked.IsCompleted);
        await page.DisposeAsync();
        Assert.True(page.Asked.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_failed_warm_up_request_is_ignored()
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        var nobody = (IPEndPoint)free.LocalEndpoint;
        free.Stop();
        await using var page = new WarmUpRequest();

        page.Ask(nobody, trust: null);

        await page.Asked;
    }
}
