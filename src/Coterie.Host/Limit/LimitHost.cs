using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Coterie.Host.Network;
using Coterie.Node.Limit;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Limit;

/// <summary>A process of <c>coterie bench --limit</c>, which runs a <see cref="LimitNode"/> and reports how many frames it has sent.</summary>
public static class LimitHost
{
    public const string Ready = "ready";

    /// <summary>The id of the prepared write that these processes answer.</summary>
    public static ReadOnlyMemory<byte> WriteId => LimitStatements.Write;

    public static ReadOnlyMemory<byte> ReadId => LimitStatements.Read;

    public static async Task<int> RunNodeAsync(int index, ImmutableArray<IPEndPoint> peers, IPEndPoint cql, int valueBytes)
    {
        using var network = new SocketNetwork(NullLoggerFactory.Instance, TimeProvider.System);
        await using var node = new LimitNode(new LimitNodeParts(
            index, peers, cql, valueBytes, network, TimeProvider.System, new Random(), NullLoggerFactory.Instance));
        await node.StartAsync(CancellationToken.None);
        return await AnswerAsync(() => string.Create(CultureInfo.InvariantCulture, $"{node.FramesSent} {node.Counters.Responses.Value} {node.Flushes}"));
    }

    /// <summary>Prints <see cref="Ready"/>, and then answers each line of the standard input until it ends.</summary>
    public static async Task<int> AnswerAsync(Func<string> answer)
    {
        await Console.Out.WriteLineAsync(Ready);
        while (await Console.In.ReadLineAsync() is not null)
        {
            await Console.Out.WriteLineAsync(answer());
        }

        return 0;
    }
}
