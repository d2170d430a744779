using System.IO.Hashing;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Server.Feeds;

/// <summary>
/// Ensures that a majority of the table's replicas has each write of a sequencer's round, before the writes get their numbers in the feed.
/// A pending row does not prove that, since repair copies it separately from its write. So the replicas are asked, and a write that too
/// few of them have is sent again.
/// </summary>
internal sealed class MajorityCheck
{
    private const int ResentAtOnce = 256;

    /// <summary>How long to wait for a replica's answer. A missed answer only causes some writes to be sent again needlessly.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(100);

    /// <summary>How far in the future a write's creation time may be. A later time must have come from a wrong clock.</summary>
    private static readonly TimeSpan AheadMax = TimeSpan.FromMinutes(1);

    private readonly FeedRows _rows;
    private readonly Dictionary<UInt128, Tally> _tallies = [];
    private readonly List<(NodeId Replica, Tally[] Rows)> _questions;
    private readonly ReplyQueue _replies;

    private MajorityCheck(FeedRows rows, int shard, IReadOnlyCollection<byte[]> keys, long bytes)
    {
        _rows = rows;
        var cluster = rows.Cluster;
        var placed = cluster.Maps.Metadata.Epoch;
        var map = cluster.Maps.For(rows.Feed.Table.Keyspace);
        foreach (var key in keys)
        {
            _tallies[XxHash128.HashToUInt128(key)] = new Tally(key, map?.LookupForWrite(DataKey.TokenOf(key)) ?? ReplicaSet.Empty);
        }

        _questions =
        [
            .. from tally in _tallies.Values
               from replica in tally.Replicas.Nodes.Take(tally.Replicas.Answering)
               group tally by replica into ofReplica
               where cluster.Liveness.IsAlive(ofReplica.Key)
               from some in ofReplica.Chunk(FeedOffer.RowsMax)
               select (ofReplica.Key, some),
        ];
        _replies = new ReplyQueue(Math.Max(1, _questions.Count));
        foreach (var (slot, (replica, asked)) in _questions.Index())
        {
            var question = new FeedOffer(rows.Feed.Options.Id, shard, Array.ConvertAll(asked, static tally => (tally.Key, 0)));
            var timeout = cluster.Distances.Wait(AnswerTime, trips: 2, [replica]) + TransferTime.Of(bytes);
            cluster.Messenger.Send(replica, Verb.FeedCheck, question.ToBytes(), timeout, _replies, slot, placed);
        }
    }

    /// <summary>Asks the replicas of these pending rows. They answer while the rows are read, so a round takes no longer.</summary>
    /// <param name="bytes">The size of the rows. Answers queue behind them, and large ones cost much to send again.</param>
    /// <returns>Null in a leader-based keyspace, where only a committed write has a pending row.</returns>
    public static MajorityCheck? Begin(FeedRows rows, int shard, IReadOnlyCollection<byte[]> keys, long bytes) =>
        rows.IsLeaderBased ? null : new(rows, shard, keys, bytes);

    /// <summary>Returns those of the writes that a majority has. The others stay pending, and are offered again.</summary>
    /// <remarks>
    /// A write that is too old cannot be sent again, because replicas refuse it. They confirm such a write once repair has
    /// compared each of them with the others.
    /// </remarks>
    public async Task<List<ReadOnlyMemory<byte>>> ConfirmAsync(List<ReadOnlyMemory<byte>> writes)
    {
        var unconfirmed = writes.Index().Select(write => NeedOf(write.Index, write.Item)).OfType<Need>().ToList();
        for (var awaited = _questions.Count; awaited > 0 && unconfirmed.Count > 0; awaited--)
        {
            Count(await _replies.NextAsync(CancellationToken.None));
            unconfirmed.RemoveAll(IsMet);
        }

        var lacking = new HashSet<int>();
        foreach (var some in unconfirmed.Chunk(ResentAtOnce))
        {
            var areStored = await Task.WhenAll(some.Select(need => _rows.ResendAsync(writes[need.Index])));
            lacking.UnionWith(some.Where((_, i) => !areStored[i]).Select(static need => need.Index));
        }

        return [.. writes.Where((_, index) => !lacking.Contains(index))];
    }

    /// <summary>Returns what must be confirmed for a write.</summary>
    /// <returns>Null if the table was truncated after the write, so that no replica needs to have its row.</returns>
    private Need? NeedOf(int index, ReadOnlyMemory<byte> write)
    {
        var mutation = new MutationReader(write.Span);
        if (mutation.Table != _rows.Feed.Table.StorageId)
        {
            return null;
        }

        // After a reset of floors, treat a write from the future as created at the reset. Replicas have refused such writes since then, so
        // it must be from before the reset.
        var reset = _rows.Cluster.Metadata.Current.FloorReset;
        var isFromFuture = mutation.Created.Milliseconds - _rows.Now.Milliseconds > AheadMax.TotalMilliseconds;
        var created = isFromFuture && reset.Epoch != Epoch.Zero ? reset.Floor : mutation.Created;
        return new Need(index, created, _tallies[XxHash128.HashToUInt128(PendingWrites.KeyOf(write))]);
    }

    private bool IsMet(Need need) =>
        need.Tally.Bounds.Count(bound => bound.CompareTo(need.Created) > 0) >= Math.Max(1, need.Tally.Replicas.Required(_rows.Quorum));

    private void Count(ReplyQueue.Reply reply)
    {
        var asked = _questions[reply.Slot].Rows;
        try
        {
            var bounds = reply.Status == ReplyStatus.Ok ? FeedCheckReply.Read(reply.Body, asked.Length).Bounds : [];
            foreach (var (tally, bound) in asked.Zip(bounds))
            {
                tally.Bounds.Add(bound);
            }
        }
        catch (MalformedDataException)
        {
            // The replica confirms nothing.
        }
    }

    /// <summary>A pending row, and what its replicas have answered so far (<see cref="FeedCheckReply.Bounds"/>).</summary>
    private sealed record Tally(byte[] Key, ReplicaSet Replicas)
    {
        public List<CreationTime> Bounds { get; } = [];
    }

    /// <summary>A write that needs a majority, by its place among the round's writes.</summary>
    private sealed record Need(int Index, CreationTime Created, Tally Tally);
}
