using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Admits new nodes to an existing cluster. The contacted member commits the addition and replies with the metadata. Requires format level
/// 7. A cluster gets a second machine only if its first cannot form a new cluster alone; see docs/decisions/0055-lone-founder.md.
/// </summary>
/// <remarks>Register it for <see cref="Verb.Join"/>.</remarks>
public sealed class Admission(ClusterContext cluster, MetadataService metadata, MemberSearch search, ILogger<Admission> logger)
    : IRequestHandler
{
    private const int ProblemBytesMax = 64 * 1024;

    /// <summary>The timeout of a request that is passed on. It is shorter than the joining node's own.</summary>
    private static readonly TimeSpan PassingTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether this machine would form a new cluster without asking any other, if it started now with an empty disk. It reads the
    /// configuration anew, so that a change needs no restart.
    /// </summary>
    public required Func<Task<bool>> WouldFormAloneAsync { get; init; }

    /// <summary>Whether a rollback is not recorded yet. A node that was admitted meanwhile would seem to have missed it.</summary>
    public Func<bool> IsRollingBack { get; init; } = static () => false;

    public void Handle(in Request request)
    {
        try
        {
            var reader = new ByteReader(request.Body);
            var node = MetadataCodec.ReadNode(ref reader);
            var replaced = reader.ReadString(ProblemBytesMax, "the node that is replaced");
            var beside = ReadBeside(ref reader);
            node = node with { Name = reader.ReadTrailingName() };
            reader.ExpectEnd("the request to join");

            // The task always finishes in bounded time and sends a reply.
            _ = AnswerAsync(node, replaced, beside, request.Reply);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(request.From.ToString(), problem.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    /// <param name="replaced">The id or address of the node to replace; empty for none.</param>
    /// <param name="beside">The nodes of its machine, with commas. The node waits until one is a member, unless it is the first.</param>
    internal static byte[] Encode(NodeInfo node, string replaced, string beside = "")
    {
        var body = new System.Buffers.ArrayBufferWriter<byte>();
        MetadataCodec.WriteNode(body, node);
        body.WriteString(replaced);
        if (beside.Length > 0)
        {
            body.WriteString("");
            body.WriteString(beside);
        }

        body.WriteTrailingName(node.Name);
        return body.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a join reply: the cluster's metadata, or the reason for the refusal and whether it is permanent.</summary>
    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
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

    /// <summary>An empty string, which no name begins with, announces the member on the node's machine.</summary>
    private static string ReadBeside(ref ByteReader reader)
    {
        var ahead = reader;
        if (ahead.Remaining == 0 || ahead.ReadString(ProblemBytesMax, "member name").Length > 0)
        {
            return "";
        }

        reader = ahead;
        return reader.ReadString(ProblemBytesMax, "the member on the same machine");
    }

    /// <summary>Whether the node is new, and would add a machine to a cluster that has one.</summary>
    private static bool IsSecondMachine(NodeInfo node, ClusterMetadata current) =>
        current.CountMachines() == 1 && !current.Nodes.Values.Any(member => member.Machine == node.Machine);

    /// <summary>The member that the others of a cluster with one machine have joined beside; null if it is gone.</summary>
    private static NodeInfo? FirstOfMachine(ClusterMetadata current) =>
        current.Nodes.Values.FirstOrDefault(member => member.Machine == member.Id && !current.Ring.Gone.Contains(member.Id));

    private async Task AnswerAsync(NodeInfo node, string replaced, string beside, ReplyTo reply)
    {
        var listed = beside.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        // A member that has lost its disk keeps its machine, even if the node that it once joined beside has left.
        var neighbour = metadata.Current.Nodes.GetValueOrDefault(node.Id)
            ?? listed.Select(metadata.Current.MemberNamed).FirstOrDefault(static member => member is not null);
        node = node with { Machine = neighbour?.Machine ?? node.Id };
        node = metadata.Current.FormatLevel < MemberName.Since ? node with { Name = null } : node;
        string? problem;
        var isFinal = false;
        try
        {
            (var gone, problem, isFinal) = await ReplacedAsync(node, replaced);
            problem ??= IsRollingBack() ? "the cluster has not recorded its rollback yet" : null;
            if (neighbour is null && listed is [var first, ..] && NodeNames.Find([node], first) is null)
            {
                problem ??= $"{first}, which is on the same machine, must become a member first";
            }

            if (problem is null && gone is null && IsSecondMachine(node, metadata.Current))
            {
                var founder = FirstOfMachine(metadata.Current);
                if (await WouldFormAloneAsync())
                {
                    problem = $"{founder?.Label ?? "the cluster's machine"} would form a second cluster if it lost its disk, because its "
                        + "InitialNodes names only itself. In its configuration file, replace InitialNodes with "
                        + $"\"Join\": [ \"{node.PeerEndPoint}\" ]. That needs no restart, "
                        + "unless InitialNodes comes from its environment or command line";
                }
                else if (founder is not null && founder.Id != cluster.Self)
                {
                    // A node that was started with Beside has a configuration of its own, so the machine's first node decides.
                    var request = Encode(node, replaced, beside);
                    var answer = await cluster.Messenger.AskAsync(founder.Id, Verb.Join, request, PassingTimeout, CancellationToken.None);
                    if (answer.Status == ReplyStatus.Ok)
                    {
                        reply.Send(ReplyStatus.Ok, answer.Body);
                        return;
                    }

                    problem = $"{founder.Label} must admit the cluster's second machine, and does not answer: start it, or remove it";
                }
            }

            if (problem is null)
            {
                // A node repeats its request if it was refused or missed the reply. Committing each of those would waste an epoch.
                var change = new AddNode(node, gone);
                var outcome = MetadataTransition.Apply(metadata.Current, change);
                outcome = outcome.Changed ? (await metadata.ChangeAsync(change, CancellationToken.None)).Outcome : outcome;
                if (outcome.Refusal == ChangeRefusal.None)
                {
                    reply.Send(ReplyStatus.Ok, MetadataMessages.Snapshot(metadata.Current));
                    return;
                }

                problem = outcome.Message;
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

    /// <summary>
    /// Finds the member to replace, or the reason why it cannot be replaced. Returns neither if the node replaces no member, or was already
    /// admitted and is retrying after a lost reply.
    /// </summary>
    /// <exception cref="MetadataUnavailableException">The member is unknown here, and the metadata may be stale.</exception>
    private async Task<(NodeId? Gone, string? Problem, bool IsFinal)> ReplacedAsync(NodeInfo node, string named)
    {
        if (named.Length > 0 && !metadata.Current.Nodes.ContainsKey(node.Id) && metadata.Current.MemberNamed(named) is null)
        {
            // This node may be behind, and a final refusal stops the joining node. Commit a no-op entry first, to learn all earlier
            // entries.
            await metadata.ChangeAsync(new KeepNode(default), CancellationToken.None);
        }

        var current = metadata.Current;
        return named.Length == 0 || current.Nodes.ContainsKey(node.Id) ? (null, null, false)
            : current.MemberNamed(named) is not { } gone
                ? (null,
                    $"the cluster has no node {named} that could be replaced; its nodes are "
                    + $"{string.Join(", ", current.Nodes.Values.Select(static member => $"{member.Label} ({member.Id})"))}",
                    true)
            : await search.AnswersAnyoneAsync(gone.Id, CancellationToken.None) ? (null, $"{gone.Label} is alive and cannot be replaced: let this node join, then have that one leave", false)
            : (gone.Id, null, false);
    }
}
