using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Coterie.Server.Dynamo;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Client;

/// <summary>Calls a node's DynamoDB API without HTTP. A killed node never replies; a paused one may act after the timeout.</summary>
public sealed class DynamoClient(SimulatedProcess client, SeededRandom random)
{
    private static readonly TimeSpan LatencyMax = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan WatchedEvery = TimeSpan.FromMilliseconds(250);

    public TimeProvider Time => client.Time;

    /// <param name="json">The request body, with single quotes in place of double quotes.</param>
    public async Task<DynamoReply> AskAsync(SimulatedNode node, string operation, string json, TimeSpan timeout)
    {
        await Task.Delay(random.Between(TimeSpan.Zero, LatencyMax), Time);
        if (node is not { Node.Dynamo: { } frontend, Machine.Process: { } process })
        {
            return DynamoReply.NotSent();
        }

        var answered = new TaskCompletionSource<DynamoReply>();
        var request = new DynamoRequest(operation, Encoding.UTF8.GetBytes(json.Replace('\'', '"')), null, new IPEndPoint(client.Address, 1), "");
        process.Post(() => _ = AnswerAsync(frontend, request, answered));
        client.Post(() => _ = WatchAsync(process, timeout, answered));
        return await answered.Task;
    }

    private async Task AnswerAsync(DynamoFrontend frontend, DynamoRequest request, TaskCompletionSource<DynamoReply> answered)
    {
        var answer = await frontend.AnswerAsync(request);
        client.Post(() => answered.TrySetResult(new DynamoReply(answer.Status, JsonNode.Parse(answer.Body.Span)!)));
    }

    private async Task WatchAsync(SimulatedProcess process, TimeSpan timeout, TaskCompletionSource<DynamoReply> answered)
    {
        for (var waited = TimeSpan.Zero; waited < timeout && process.IsAlive && !answered.Task.IsCompleted; waited += WatchedEvery)
        {
            await Task.Delay(WatchedEvery, Time);
        }

        answered.TrySetResult(DynamoReply.Silence());
    }
}
