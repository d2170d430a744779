using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Takes new nodes into a cluster that is there. Whoever is asked, by a node that knows nobody yet, has it decided that the node is a member, and gives it the metadata. From format level 7 on.
/// </summary>
/// <remarks>Register it for <see cref="Verb.Join"/>.</remarks>
public sealed class Admission(MetadataService metadata, MemberSearch search, ILogger<Admission> logger) : IRequestHandler
{
    private const int ProblemBytesMax = 64 * 1024;

    public void Handle(in Request request)
    {
        try
        {
            var reader = new ByteReader(request.Body);
            var node = MetadataCodec.ReadNode(ref reader);
            var replaced = reader.ReadString(ProblemBytesMax, "the node that is replaced");
            reader.ExpectEnd("the request to join");

            // Ends in bounded time, whatever happens, and answers.
            _ = AnswerAsync(node, replaced, request.Reply);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(request.From.ToString(), problem.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    /// <param name="replaced">The node whose place it takes, by its id or an address; empty: none.</param>
    internal static byte[] Encode(NodeInfo node, string replaced)
    {
        var body = new System.Buffers.ArrayBufferWriter<byte>();
        MetadataCodec.WriteNode(body, node);
        body.WriteString(replaced);
        return body.WrittenSpan.ToArray();
    }

    /// <summary>The metadata of the cluster that has taken the node in; or why it has not, and whether it never will, as the node is configured.</summary>
    /// <exception cref="MalformedDataException">Not such an answer.</exception>
    internal static (ClusterMetadata? Metadata, string Problem, bool IsFinal) Read(ReadOnlySpan<byte> answer)
    {
        if (MetadataMessages.ReadSnapshot(answer) is { } metadata)
        {
            return (metadata, "", false);
        }

        var reader = new ByteReader(answer);
        reader.ReadByte();
        var problem = reader.ReadString(ProblemBytesMax, "why a node cannot join");
        var isFinal = reader.ReadBoolean("never");
        reader.ExpectEnd("the answer to a node that joins");
        return (null, problem, isFinal);
    }

    private async Task AnswerAsync(NodeInfo node, string replaced, ReplyTo reply)
    {
        string? problem;
        var isFinal = false;
        try
        {
            (var gone, problem, isFinal) = await ReplacedAsync(node, replaced);
            if (problem is null && MetadataTransition.Apply(metadata.Current, new AddNode(node, gone)) is { Changed: false, Refusal: ChangeRefusal.None })
            {
                // It has been taken in and asks again. Deciding that once more would use up an epoch.
                reply.Send(ReplyStatus.Ok, MetadataMessages.Snapshot(metadata.Current));
                return;
            }

            if (problem is null)
            {
                var result = await metadata.ChangeAsync(new AddNode(node, gone), CancellationToken.None);
                if (result.Outcome.Refusal == ChangeRefusal.None)
                {
                    reply.Send(ReplyStatus.Ok, MetadataMessages.Snapshot(metadata.Current));
                    return;
                }

                problem = result.Outcome.Message;
            }
        }
        catch (MetadataUnavailableException unavailable)
        {
            problem = unavailable.Message;
        }

        var body = new System.Buffers.ArrayBufferWriter<byte>();
        body.WriteByte(0);
        body.WriteString(problem);
        body.WriteBoolean(isFinal);
        reply.Send(ReplyStatus.Ok, body.WrittenSpan);
    }

    /// <summary>The member whose place the node takes, or why it cannot; neither: it comes in addition, or has been taken in already and asks again, because the answer was lost.</summary>
    /// <exception cref="MetadataUnavailableException">This node knows no such member, and cannot find out whether it is behind.</exception>
    private async Task<(NodeId? Gone, string? Problem, bool IsFinal)> ReplacedAsync(NodeInfo node, string named)
    {
        if (named.Length > 0 && !metadata.Current.Nodes.ContainsKey(node.Id) && metadata.Current.MemberNamed(named) is null)
        {
            // This node may be behind, and a final refusal ends the new one. An entry that changes nothing is decided after all earlier ones, so this node then knows those.
            await metadata.ChangeAsync(new KeepNode(default), CancellationToken.None);
        }

        var current = metadata.Current;
        return named.Length == 0 || current.Nodes.ContainsKey(node.Id) ? (null, null, false)
            : current.MemberNamed(named) is not { } gone
                ? (null, $"the cluster has no node {named} that could be replaced; its nodes are {string.Join(", ", current.Nodes.Values.Select(static member => $"{member.CqlAddress} ({member.Id})"))}", true)
            : await search.AnswersAnyoneAsync(gone.Id, CancellationToken.None) ? (null, $"{gone.CqlAddress} is alive and cannot be replaced: let this node join, then have that one leave", false)
            : (gone.Id, null, false);
    }
}
