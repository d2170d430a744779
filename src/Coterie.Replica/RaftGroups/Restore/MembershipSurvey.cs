using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.RaftGroups.Parts;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>After a loss of writes, asks the other nodes once for this node's <see cref="LostMemberships"/>.</summary>
/// <remarks>
/// A forgotten vote or acknowledgement went to a member that had stored its term before it asked. So a group of which no other node has
/// stored anything holds none. The metadata cannot tell, because a new keyspace may continue the log of a dropped one.
/// It can for a node without tokens, which enters a group only through a stored roster. Such a node is not asked: it may have died as it
/// joined.
/// </remarks>
/// <param name="emptied">Returns the groups that may have had rows on a store that this node has lost. No peer may remember those.</param>
public sealed class MembershipSurvey(ClusterContext cluster, LostMemberships lost, Func<IEnumerable<ReplicaGroup>> emptied) : BackgroundLoop
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeId, MembershipList> _answers = [];

    protected override async Task RunAsync()
    {
        for (var rounds = 0; !lost.AreKnown; rounds++)
        {
            var metadata = cluster.Metadata.Current;
            var missing = metadata.Nodes.Values.Where(static node => !node.Tokens.IsEmpty).Select(static node => node.Id)
                .Except([cluster.Self, .. metadata.Ring.Gone, .. _answers.Keys]).ToList();

            // A peer with later metadata may know of nodes that have not been asked.
            if (missing.Count == 0 && _answers.Values.All(answer => answer.AsOf <= metadata.Epoch.Value) && await TryRecordAsync(metadata))
            {
                return;
            }

            await AskAsync(missing);
            await Task.Delay(Backoff.After(rounds), cluster.Time, Stopping);
        }
    }

    private async Task AskAsync(List<NodeId> nodes)
    {
        var asked = nodes.ConvertAll(node => cluster.Messenger.AskAsync(node, Verb.GroupMemberships, [], AnswerTimeout, Stopping));
        foreach (var (node, answer) in nodes.Zip(asked))
        {
            if (await answer is { Status: ReplyStatus.Ok } reply)
            {
                _answers[node] = MembershipList.Read(reply.Body);
            }
        }
    }

    /// <summary>This node's memberships in the groups that a node without tokens is in, and so may have stored.</summary>
    private IEnumerable<GroupMembership> Assumed(ClusterMetadata metadata) =>
        from node in metadata.Nodes.Values
        where node.Tokens.IsEmpty && node.Id != cluster.Self && !metadata.Ring.Gone.Contains(node.Id)
        from pair in metadata.Ring.Leaders?.Groups.AsEnumerable() ?? []
        where pair.Value.Has(node.Id) && pair.Value.Has(cluster.Self)
        select GroupMembership.Of(cluster.Self, pair.Key, pair.Value);

    private async Task<bool> TryRecordAsync(ClusterMetadata metadata)
    {
        try
        {
            var own = emptied().Where(group => group.Present.Contains(cluster.Self))
                .Select(group => GroupMembership.Of(cluster.Self, group.Id, group.Roster));
            var reported = _answers.Values.SelectMany(static answer => answer.Memberships);
            await lost.RecordAsync(reported.Union(Assumed(metadata)).Union(own).ToHashSet());
            return true;
        }
        catch (IOException)
        {
            // The disk or the writer's queue is full, which is reported elsewhere.
            return false;
        }
    }
}
