using System.Runtime.CompilerServices;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Lets only one peer at a time copy the rows of a group of ranges to this replica while the replica is incomplete. Otherwise each peer
/// that finds the replica empty would send it all rows. A refused peer compares again a little later. Used only by the writer loop.
/// </summary>
internal sealed class CopyLeases(HorizonIndex horizons)
{
    /// <summary>
    /// The size from which a page counts as part of a copy, and needs the lease. It is less than a full page.
    /// Smaller repairs need no lease.
    /// </summary>
    public const int PageBytesMin = 256 * 1024;

    /// <summary>How long a lease lasts after its holder's last page.</summary>
    public const int Milliseconds = 3_000;

    private readonly ConditionalWeakTable<GroupEntry, Lease> _leases = [];

    /// <summary>Takes or extends the lease of the token's group. Returns false if another node holds it.</summary>
    public bool TryTake(StorageId table, Token token, NodeId sender)
    {
        if (horizons.Of(table, token) is not { State.Deletes.IsIncomplete: true } group)
        {
            return true;
        }

        var now = horizons.Now;
        if (_leases.TryGetValue(group, out var lease) && lease.Holder != sender && Math.Abs(now - lease.At) < Milliseconds)
        {
            return false;
        }

        _leases.AddOrUpdate(group, new Lease(sender, now));
        return true;
    }

    private sealed record Lease(NodeId Holder, long At);
}
