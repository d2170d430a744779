using Coterie.Cluster.Ring;
using Coterie.Model.Wire;
using Coterie.Replica.Local;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Parts;

/// <summary>
/// The Raft memberships that this node may have had before it last lost writes. Only in those can it have forgotten a vote, so it starts
/// every other one as an active member. Until its peers have reported them, any membership may be one.
/// </summary>
public sealed class LostMemberships
{
    private const string Key = "memberships";

    private readonly NodeId _self;
    private readonly LocalArea _area;
    private volatile IReadOnlySet<GroupMembership>? _known;

    /// <exception cref="MalformedDataException">The stored record is corrupt.</exception>
    public LostMemberships(NodeId self, long loss, IStorageEngine engine, IStorageWriter writer)
    {
        (_self, Loss) = (self, loss);
        _area = new LocalArea(engine, writer, "losses/");
        if (_area.Get(Key) is { } value && MembershipList.Read(value) is var stored && stored.AsOf == loss)
        {
            _known = stored.Memberships;
        }
    }

    /// <summary>The incarnation that this node took when it last lost writes; 0 if it never has.</summary>
    public long Loss { get; }

    public bool AreKnown => Loss == 0 || _known is not null;

    /// <summary>Whether this node's membership in the group is known to be newer than the loss.</summary>
    internal bool Excludes(ReplicaGroup group) => _known?.Contains(GroupMembership.Of(_self, group.Id, group.Roster)) == false;

    /// <summary>Stores the memberships. They count only then, or a member that has voted could be passive after a restart.</summary>
    /// <exception cref="IOException">The record could not be made durable.</exception>
    internal async Task RecordAsync(IReadOnlySet<GroupMembership> memberships)
    {
        await _area.PutAsync(Key, new MembershipList(Loss, memberships).ToBytes());
        _known = memberships;
    }
}
