using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// The metadata change that raises a provisional replication factor to three. It has no effect if an ALTER KEYSPACE or a node's departure
/// was decided first.
/// </summary>
/// <param name="Datacenter">One of <see cref="KeyspaceSchema.Provisional"/>.</param>
public sealed record RaiseFactor(string Keyspace, string Datacenter) : MetadataChange
{
    public override FormatLevel LeastLevel => ProvisionalFactors.Since;

    /// <summary>Where the copies will be, and how many.</summary>
    public CopyPlace Place => new(Datacenter == ProvisionalFactors.Anywhere ? null : Datacenter, ProvisionalFactors.Goal);

    internal ChangeOutcome ApplyTo(ClusterMetadata next)
    {
        if (!ProvisionalFactors.Due(next).Contains(this))
        {
            return ChangeOutcome.NothingToDo(next);
        }

        var keyspace = next.Keyspaces[Keyspace];
        ReplicationStrategy raised = keyspace.RequestedReplication is NetworkTopologyStrategy topology
            ? new NetworkTopologyStrategy(topology.ReplicationFactors.SetItem(Datacenter, ProvisionalFactors.Goal))
            : new SimpleStrategy(ProvisionalFactors.Goal);
        keyspace = keyspace with { Provisional = ProvisionalFactors.Among(keyspace.Provisional, raised) };
        return ChangeOutcome.Done(MembershipTransition.Replicate(next, keyspace, raised));
    }
}
