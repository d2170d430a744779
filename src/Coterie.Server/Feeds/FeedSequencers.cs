using System.IO.Hashing;
using Coterie.Cluster.Transport;
using Coterie.Model.Feeds;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Server.Services;

namespace Coterie.Server.Feeds;

/// <summary>
/// Receives replicas' offers, and runs a round of a shard's <see cref="ShardSequencer"/> for all that are waiting. An offer is answered
/// after its round, so each replica has at most one waiting for each shard.
/// </summary>
internal sealed class FeedSequencers(ExecutionServices services) : BackgroundLoop, IRequestHandler
{
    /// <summary>Rounds of different shards that run at once. Their requests share the coordinators' limits with those of clients.</summary>
    private const int RoundsMax = 16;

    /// <summary>
    /// The wait before a round, for the next offers of the replicas that the last round has answered. Without it, replicas take turns,
    /// and each offer waits for a whole round while newer rows are in none.
    /// </summary>
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(3);

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<(StorageId Feed, int Shard), Shard> _shards = [];

    /// <summary>The shards that have offers and no running round.</summary>
    private readonly Queue<Shard> _ready = [];
    private readonly List<Task> _rounds = [];
    private Task? _signal;
    private volatile Catalog _catalog = new(ClusterMetadata.Empty, []);

    public void Handle(in Request request)
    {
        FeedOffer offer;
        try
        {
            offer = FeedOffer.Read(request.Body);
        }
        catch (MalformedDataException)
        {
            request.Reply.Send(ReplyStatus.Failed, []);
            return;
        }

        if (!(offer.Shard < Feeds().GetValueOrDefault(offer.Feed)?.Feed.Options.Shards))
        {
            request.Reply.Send(ReplyStatus.Stale, []);
            return;
        }

        Enqueue(new Waiting(request.From, offer, request.Reply))?.Reply.Send(ReplyStatus.Overloaded, []);
        Signal();
    }

    protected override async Task RunAsync()
    {
        while (!Stopping.IsCancellationRequested)
        {
            while (_rounds.Count < RoundsMax && NextReady() is { } shard)
            {
                _rounds.Add(RunRoundAsync(shard));
            }

            _signal = _signal is { IsCompleted: false } ? _signal : WaitAsync(null);
            var ended = await Task.WhenAny([.. _rounds, _signal]);
            _rounds.Remove(ended);
            await ended;
        }

        await Task.WhenAll(_rounds);
    }

    /// <returns>The earlier offer of the same node that this one replaces, after it has timed out there.</returns>
    private Waiting? Enqueue(Waiting waiting)
    {
        using (_lock.Enter())
        {
            var key = (waiting.Offer.Feed, waiting.Offer.Shard);
            if (!_shards.TryGetValue(key, out var shard))
            {
                _shards.Keys.Where(known => !_catalog.Feeds.ContainsKey(known.Feed)).ToList().ForEach(dropped => _shards.Remove(dropped));
                _shards[key] = shard = new Shard(key.Feed, new ShardSequencer(key.Shard, services.Time));
            }

            var replaced = shard.Offers.Find(other => other.From == waiting.From);
            shard.Offers.Remove(replaced!);
            shard.Offers.Add(waiting);
            if (!shard.IsBusy)
            {
                shard.IsBusy = true;
                _ready.Enqueue(shard);
            }

            return replaced;
        }
    }

    private Shard? NextReady()
    {
        using (_lock.Enter())
        {
            return _ready.TryDequeue(out var shard) ? shard : null;
        }
    }

    private async Task RunRoundAsync(Shard shard)
    {
        await Task.Delay(Gathering, services.Time);
        var (offers, keys, bytes) = TakeOffers(shard);
        var status = ReplyStatus.Failed;
        try
        {
            if (keys.Count == 0 || (Feeds().TryGetValue(shard.Feed, out var rows) && await shard.Sequencer.AppendAsync(rows, keys, bytes)))
            {
                status = ReplyStatus.Ok;
            }
        }
        catch (FeedUnavailableException)
        {
            // The replicas offer the rows again.
        }
        finally
        {
            using (_lock.Enter())
            {
                if (shard.IsBusy = shard.Offers.Count > 0)
                {
                    _ready.Enqueue(shard);
                }
            }

            offers.ForEach(offer => offer.Reply.Send(status, []));
        }
    }

    /// <summary>Takes waiting offers until their rows would fill one offer, not counting those that are repeated or just appended.</summary>
    private (List<Waiting> Offers, IReadOnlyCollection<byte[]> Keys, long Bytes) TakeOffers(Shard shard)
    {
        var (offers, keys, bytes) = (new List<Waiting>(), new Dictionary<UInt128, byte[]>(), 0L);
        shard.Sequencer.Age();
        using (_lock.Enter())
        {
            while (shard.Offers is [var next, ..] && keys.Count < FeedOffer.RowsMax && bytes < FeedOffer.BytesEnough)
            {
                shard.Offers.RemoveAt(0);
                offers.Add(next);
                foreach (var row in next.Offer.Rows)
                {
                    var hash = XxHash128.HashToUInt128(row.Key);
                    bytes += !shard.Sequencer.IsRecent(hash) && keys.TryAdd(hash, row.Key) ? row.Bytes : 0;
                }
            }
        }

        return (offers, keys.Values, bytes);
    }

    private Dictionary<StorageId, FeedRows> Feeds()
    {
        var (metadata, catalog) = (services.Metadata.Current, _catalog);
        if (!ReferenceEquals(catalog.Metadata, metadata))
        {
            _catalog = catalog = new Catalog(metadata, Feed.AllOf(metadata).ToDictionary(
                static feed => feed.Options.Id, feed => new FeedRows(services, metadata.Keyspaces[feed.Table.Keyspace], feed)));
        }

        return catalog.Feeds;
    }

    private sealed record Catalog(ClusterMetadata Metadata, Dictionary<StorageId, FeedRows> Feeds);

    private sealed record Waiting(NodeId From, FeedOffer Offer, ReplyTo Reply);

    private sealed record Shard(StorageId Feed, ShardSequencer Sequencer)
    {
        public List<Waiting> Offers { get; } = [];

        /// <summary>Whether the shard is in the queue of ready ones, or has a running round.</summary>
        public bool IsBusy { get; set; }
    }
}
