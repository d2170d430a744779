using System.Buffers;
using Coterie.Backups.Runtime;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Backups;

/// <summary>Passes the steps that peers request to a node's backups. In production, the host's admin routes do that.</summary>
/// <param name="asked">Called with each request.</param>
internal sealed class StepHandler(SimulatedNode node, SimulatedProcess process, Action<NodeQuestion>? asked) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var (question, reply) = (NodeQuestion.Read(request.Body), request.Reply);
        asked?.Invoke(question);
        process.Post(async () =>
        {
            var answer = new ArrayBufferWriter<byte>();
            (await NodeBackups.AnswerAsync(node.Node?.Backups, question)).Write(answer);
            reply.Send(ReplyStatus.Ok, answer.WrittenSpan);
        });
    }
}
