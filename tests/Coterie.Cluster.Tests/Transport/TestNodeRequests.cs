using Coterie.Cluster.Transport;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Transport;

/// <summary>Sends requests from a <see cref="TestNode"/>. The benchmarks also compile <c>TestNode.cs</c>, but need none of this.</summary>
internal static class TestNodeRequests
{
    /// <summary>Sends a request with a timeout of one second, and returns the status of its reply.</summary>
    public static async Task<ReplyStatus> AskAsync(this TestNode node, NodeId target, Verb verb = Verb.Read)
    {
        var waiter = new Waiter();
        node.Messenger.Send(target, verb, "x"u8, TimeSpan.FromSeconds(1), waiter, 0);
        return (await waiter.ReplyAsync()).Status;
    }
}
