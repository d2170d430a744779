using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Sends a decided entry to every node and waits until all live ones have applied it, so that a write through any node works right after
/// CREATE TABLE. Waits at most five seconds, briefly for sick nodes, and not for nodes considered dead.
/// </summary>
internal sealed class MetadataAnnouncer(IMessenger messenger, ILiveness liveness, TimeProvider time)
{
    private static readonly TimeSpan TotalTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SickAnswerTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns a warning that names the nodes that have not applied the entry, or null.</summary>
    /// <param name="change">The client's change, which decides whether the warning also names dead nodes; null if there is none.</param>
    public async Task<string?> AnnounceAsync(
        Epoch epoch, byte[] entry, List<NodeInfo> nodes, MetadataChange? change, CancellationToken cancellationToken)
    {
        var body = MetadataMessages.Commit(epoch, entry);
        using var timeout = new CancellationTokenSource(TotalTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var answers = await Task.WhenAll(nodes.Select(node => NotifyAsync(node, epoch, body, either.Token)));
        if (RiskOfMissing(change) is { } risk)
        {
            return Named(static answer => answer != Answer.Applied) is { Length: > 0 } unconfirmed
                ? $"The change is made, but these nodes have not confirmed it: {unconfirmed}. {risk}"
                : null;
        }

        return Named(static answer => answer == Answer.Late) is { Length: > 0 } late
            ? $"The change is made, but not all live nodes have applied it yet: {late}. "
                + "They will, before they take part in anything that needs it."
            : null;

        string Named(Predicate<Answer> isNamed) =>
            string.Join(", ", nodes.Where((_, i) => isNamed(answers[i])).Select(static node => node.PeerEndPoint));
    }

    /// <summary>
    /// Describes what a node that has missed the change can still do; null if that is harmless. Even a node that is considered dead may be
    /// serving clients. It then grants revoked permissions, and accepts writes for dropped data or without marking them for a new feed.
    /// </summary>
    private static string? RiskOfMissing(MetadataChange? change) => change switch
    {
        DroppingChange or AlterTable { Alteration: DropColumns } =>
            "Until such a node has applied it, the writes that it accepts can be dropped with the old data.",
        RoleChange { MayRevokeAccess: true } or AlterTable { StartsFeed: true } =>
            "A node that is only cut off keeps using the old metadata until it is back.",
        _ => null,
    };

    private async Task<Answer> NotifyAsync(NodeInfo node, Epoch epoch, byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                if (!liveness.IsAlive(node.Id))
                {
                    // Send anyway in case the failure detector is wrong, but do not wait.
                    messenger.Send(node.Id, Verb.MetadataCommit, body, AnswerTimeout, new ReplyQueue(1), 0);
                    return Answer.Absent;
                }

                var timeout = liveness.IsHealthy(node.Id) ? AnswerTimeout : SickAnswerTimeout;
                var reply = await messenger.AskAsync(node.Id, Verb.MetadataCommit, body, timeout, cancellationToken);
                if (reply.Status == ReplyStatus.Ok && MetadataMessages.ReadJustEpoch(reply.Body) >= epoch)
                {
                    return Answer.Applied;
                }

                if (!liveness.IsHealthy(node.Id))
                {
                    return Answer.Absent;
                }

                await Task.Delay(RetryPause, time, cancellationToken);
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or Model.MalformedDataException)
        {
            return Answer.Late;
        }
    }

    private enum Answer
    {
        Applied,

        /// <summary>The node is alive but did not confirm in time.</summary>
        Late,

        /// <summary>The node is considered dead or sick, and was not waited for.</summary>
        Absent,
    }
}
