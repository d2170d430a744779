using Coterie.Model.Deletes;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// The sweep rule of a Raft group: purges tombstones that are past the table's grace period and whose entries are applied. The applied
/// index is made durable first, so that a restart does not apply those entries again.
/// </summary>
/// <param name="isRingUnchanged">
/// Whether the group still has its ranges and members. Otherwise another member on this node may be fetching rows into those ranges,
/// and a deletion that has arrived must stay for the shadowed rows that follow it.
/// </param>
internal sealed class AppliedRule(SweepPermits ground, SweepPermit permit, CreationTime horizon, Func<bool> isRingUnchanged) : SweepRule
{
    private readonly PurgeLimit _limit = new(horizon, new WriteTimestamp(permit.Stamp));

    public override PurgeLimit? Limit => Holds && permit.Stamp > 0 ? _limit : null;

    public override bool Holds => ground.Holds(permit) && isRingUnchanged();

    protected override async Task<PurgeLimit> SecureAsync()
    {
        if (Holds && !await ground.MarkAsync(permit))
        {
            throw new IOException("how far a group is applied could not be made durable");
        }

        return _limit;
    }
}
