using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>Answers a <see cref="MembershipSurvey"/> with the sender's memberships in the Raft groups that are stored here.</summary>
public sealed class MembershipsHandler(IMetadataView metadata, IStorageEngine engine, ILogger<MembershipsHandler> logger) : IRequestHandler
{
    public void Handle(in Request request)
    {
        if (!engine.TrySchedule(new Listing(this, request.From, request.Reply)))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private MembershipList MembershipsOf(NodeId node)
    {
        // Read the metadata last, so that it is no older than any stored group.
        var stored = GroupStore.StoredGroups(engine);
        var current = metadata.Current;

        // Until the layout is stored, groups have only founders, and one without keyspaces can be used again. Afterwards it cannot.
        var memberships = current.Ring.Leaders is { } layout
            ? from id in stored
              let roster = layout.Groups.GetValueOrDefault(id)
              where roster is not null && roster.Has(node)
              select GroupMembership.Of(node, id, roster)
            : stored.Select(static id => new GroupMembership(id, GroupMembership.Founder));
        return new MembershipList(current.Epoch.Value, memberships.ToHashSet());
    }

    private void Answer(NodeId node, ReplyTo reply)
    {
        try
        {
            reply.Send(ReplyStatus.Ok, MembershipsOf(node).ToBytes());
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            ReplicaLog.TreeNotAnswered(logger, Verb.GroupMemberships, exception);
            reply.Send(ReplyStatus.Failed, []);
        }
    }

    private sealed class Listing(MembershipsHandler owner, NodeId node, ReplyTo reply) : IStorageWork
    {
        public void Run() => owner.Answer(node, reply);
    }
}
