using System.Net;

namespace Coterie.Browser;

/// <summary>Finds the addresses of a development cluster's nodes, for tests that go past the console.</summary>
internal static class NodeAddresses
{
    private const int AdminPortAboveCql = 9180 - 9042;

    public static async Task<IPEndPoint> AdminOfAsync(ConsolePage page, string node)
    {
        var cql = IPEndPoint.Parse(await page.Page.EvaluateAsync<string>(
            "async name => (await (await fetch('api/lab')).json()).nodes.find(node => node.name === name).address", node));
        return new IPEndPoint(cql.Address, cql.Port + AdminPortAboveCql);
    }
}
