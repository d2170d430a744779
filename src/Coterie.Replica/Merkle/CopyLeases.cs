using System.Runtime.CompilerServices;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Lets one peer at a time copy a group's rows to an incomplete replica. Otherwise each peer that finds the replica empty sends it all
/// rows. A refused peer compares again a little later. Writer loop only.
/// </summary>
internal sealed class CopyLeases(HorizonIndex horizons)
{
    /// <summary>Less than a full page of a copy. Smaller repairs need no lease.</summary>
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
