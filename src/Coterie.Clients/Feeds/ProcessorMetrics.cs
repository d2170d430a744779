using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Coterie.Clients.Requests;
using Coterie.Model.Time;

namespace Coterie.Clients.Feeds;

/// <summary>The failures of one instance of a processor, and the lag of the shards that it handles.</summary>
internal sealed class ProcessorMetrics(string processor, string keyspace, string table, TimeProvider time) : IDisposable
{
    // Both tables have weak keys, so that they do not keep an abandoned instance alive, with everything that it refers to.
    private static readonly ConditionalWeakTable<ShardLag, ProcessorMetrics> Tracked = [];

    /// <summary>The instances that cannot follow any shard, and since when.</summary>
    private static readonly ConditionalWeakTable<ProcessorMetrics, StrongBox<long>> Stalled = [];

    private static readonly Counter<long> Failures =
        Telemetry.Meter.CreateCounter<long>("coterie.client.feed.failures", "{call}", "Calls of a handler that failed");

    private static readonly Counter<long> DeadLetters =
        Telemetry.Meter.CreateCounter<long>("coterie.client.feed.dead_letters", "{record}", "Records that were set aside");

    private static readonly ObservableGauge<long> LagRecords = Telemetry.Meter.CreateObservableGauge(
        "coterie.client.feed.lag.records", static () => Observe(static lag => lag.Records()), "{record}", "Records that are not handled");

    private static readonly ObservableGauge<double> LagSeconds = Telemetry.Meter.CreateObservableGauge(
        "coterie.client.feed.lag.seconds",
        static () => Observe(static lag => lag.Seconds()).Concat(Stalled.Select(static one => one.Key.SecondsSince(one.Value.Value))),
        "s",
        "The age of the first such record; without a shard, how long the instance has been stalled");

    private readonly KeyValuePair<string, object?>[] _tags =
        [new("coterie.feed.processor", processor), new("db.namespace", keyspace), new("db.collection.name", table)];

    public void CountFailure() => Failures.Add(1, _tags);

    public void CountDeadLetter() => DeadLetters.Add(1, _tags);

    /// <summary>
    /// Records whether this instance is stalled: it is starting, rebuilding or unable to renew its leases. It owns no shards then, so their
    /// lag cannot show it.
    /// </summary>
    public void NoteStalled(bool isStalled) => _ = isStalled ? Stalled.TryAdd(this, new(time.GetTimestamp())) : Stalled.Remove(this);

    public void Dispose() => NoteStalled(false);

    /// <summary>Reports a shard's lag until the result is disposed.</summary>
    public ShardLag Track(ShardWorker worker)
    {
        var lag = new ShardLag(worker, time);
        Tracked.Add(lag, this);
        return lag;
    }

    /// <summary>
    /// Periodically reads each shard's newest record number, while a lag metric has a listener. A worker that is stuck or behind does not
    /// see that number itself.
    /// </summary>
    public async Task WatchAsync(Func<CancellationToken, Task<IReadOnlyList<FeedShard>>> read, TimeSpan interval, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(interval, time, stop);
            try
            {
                var shards = LagRecords.Enabled || LagSeconds.Enabled ? await read(stop) : [];
                foreach (var (lag, _) in Tracked.Where(one => one.Value == this && one.Key.Shard < shards.Count))
                {
                    lag.NoteNewest(shards[lag.Shard].Newest);
                }
            }
            catch (CoterieException)
            {
                // The workers meet the same error, and report it.
            }
        }
    }

    private static IEnumerable<Measurement<T>> Observe<T>(Func<ShardLag, T> measure)
        where T : struct =>
        Tracked.Select(one => new Measurement<T>(measure(one.Key), [.. one.Value._tags, new("coterie.feed.shard", one.Key.Shard)]));

    private Measurement<double> SecondsSince(long timestamp) => new(time.GetElapsedTime(timestamp).TotalSeconds, _tags);

    internal sealed class ShardLag(ShardWorker worker, TimeProvider time) : IDisposable
    {
        private const int SamplesMax = 10_000;

        /// <summary>
        /// The greatest age at which a record's timestamp is taken for its time of writing. An older timestamp is not a time: it comes from
        /// an add-wins table, or is an application's version number.
        /// </summary>
        private static readonly TimeSpan AgeMax = TimeSpan.FromDays(365);

        private readonly Lock _lock = new();

        /// <summary>Samples of the shard's newest record number, each with the time at which that number was first seen.</summary>
        private readonly Queue<(long Newest, long Seen)> _samples = [];
        private long _newest;

        public int Shard => worker.Shard;

        /// <summary>The write timestamp of the record that is being handled, or 0.</summary>
        public long Timestamp { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void NoteNewest(long newest)
        {
            lock (_lock)
            {
                ForgetHandled();
                if (newest > _newest && _samples.Count < SamplesMax)
                {
                    _samples.Enqueue((newest, time.GetTimestamp()));
                }

                _newest = Math.Max(_newest, newest);
            }
        }

        public long Records() => Math.Max(0, Volatile.Read(ref _newest) - worker.Handled);

        public double Seconds()
        {
            lock (_lock)
            {
                ForgetHandled();
                var sinceSeen = _samples.TryPeek(out var oldest) ? time.GetElapsedTime(oldest.Seen).TotalSeconds : 0;
                var sinceWritten = ((double)time.Microseconds() - Timestamp) / TimeSpan.MicrosecondsPerSecond;
                return sinceWritten < AgeMax.TotalSeconds ? Math.Max(sinceSeen, sinceWritten) : sinceSeen;
            }
        }

        public void Dispose() => Tracked.Remove(this);

        private void ForgetHandled()
        {
            while (_samples.TryPeek(out var oldest) && oldest.Newest <= worker.Handled)
            {
                _samples.Dequeue();
            }
        }
    }
}
