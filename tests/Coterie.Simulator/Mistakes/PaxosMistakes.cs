using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.Paxos;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted Paxos mistakes, mostly simulated by tampering with messages between nodes.</summary>
public static class PaxosMistakes
{
    /// <summary>A replica that rejected a proposal is counted as having accepted it.</summary>
    public static FrameTampering RefusedProposalsCount() => Replies(Verb.PartitionAccept, static reply => reply with { IsGranted = true });

    /// <summary>Proposers ignore previously accepted proposals instead of completing them.</summary>
    public static FrameTampering AcceptedProposalsAreIgnored() =>
        Promises(static state => state.WithoutPending);

    /// <summary>Proposers do not ensure that a majority has the last decision before they start the next.</summary>
    public static FrameTampering LaggingReplicasAreIgnored() =>
        Promises(static state => PartitionState.Initial.WithPromise(state.Next.Promised));

    /// <summary>A preempted proposer does not recognize its own proposal after another proposer has completed it.</summary>
    public static FrameTampering ProposalsLoseTheirNames() =>
        Promises(static state => state with { Earlier = [.. state.Earlier.Select(static name => name with { Id = Guid.Empty })] });

    /// <summary>Replicas accept a proposal without checking that their rows match those on which its condition was evaluated.</summary>
    public static FrameTampering RowsAreNotCompared() => new(static (verb, header, body) =>
        verb == Verb.PartitionAccept && header.Kind == PeerFrameKind.Request ? (header, (PartitionAccept.Decode(body) with { Expected = null }).ToBytes()) : (header, body));

    /// <summary>A replica acknowledges a proposal below its floor, and then the commit, although it discards the rows.</summary>
    public static FrameTampering DiscardedRowsAreAcknowledged() => new(static (verb, header, body) =>
    {
        var isStale = header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Stale;
        var ok = header with { Code = (byte)ReplyStatus.Ok };
        return verb switch
        {
            Verb.PartitionAccept when isStale => (ok, new PartitionReply(IsGranted: true, PartitionOrders.Initial, default).ToBytes()),
            Verb.PartitionCommit when isStale => (ok, []),
            _ => (header, body),
        };
    });

    /// <summary>A replica gives a proposer a fixed time for its commit, however far away it is, and then competes with it.</summary>
    public static void IgnoreDistances(PendingProposals proposals) =>
        typeof(PendingProposals).GetProperty(nameof(PendingProposals.Distances))!.SetValue(proposals, null);

    private static FrameTampering Promises(Func<PartitionState, PartitionState> change) =>
        Replies(Verb.PartitionPrepare, reply => reply with { Orders = reply.Orders.With(isLocal: false, change(reply.Orders.Global)) });

    private static FrameTampering Replies(Verb changed, Func<PartitionReply, PartitionReply> change) => new((verb, header, body) =>
        verb == changed && header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Ok ? (header, change(PartitionReply.Read(body)).ToBytes()) : (header, body));
}

/// <summary>Planted mistake: a restarted node does not find its pending (accepted, uncommitted) proposals.</summary>
public sealed class OverlookedProposals(IStorageEngine inner) : WrappedEngine(inner)
{
    public override IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        Inner.Scan(area, lower, area == StorageArea.Agreements ? lower : upper, reverse);
}

/// <summary>Planted mistake: accepted Paxos proposals are not persisted, as if never synced. See docs/formats.md.</summary>
public sealed class ForgottenProposals(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, static item => item.Area != StorageArea.Agreements || !item.Key.StartsWith("d"u8));
}
