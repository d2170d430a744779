using Coterie.Model.Deletes;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// The sweep rule of a Raft group: purges tombstones that are past the table's grace period and whose entries are applied. The applied
/// index is made durable first, so that a restart does not apply those entries again.
/// </summary>
internal sealed class AppliedRule(SweepPermits ground, SweepPermit permit, CreationTime horizon) : SweepRule
{
    private readonly PurgeLimit _limit = new(horizon, new WriteTimestamp(permit.Stamp));

    public override PurgeLimit? Limit => Holds && permit.Stamp > 0 ? _limit : null;

    public override bool Holds => ground.Holds(permit);

    protected override async Task<PurgeLimit> SecureAsync()
    {
        if (!await ground.MarkAsync(permit))
        {
            throw new IOException("how far a group is applied could not be made durable");
        }

        return _limit;
    }
}
