using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator.Hints;

/// <summary>
/// Hinted handoff: replays hints to replicas that are up again. For each of them at once, it reads a chunk, sends it, and
/// deletes the acknowledged hints. It sleeps while there are none.
/// </summary>
/// <remarks>A hint is deleted only once the replica has it on disk. A crash in between just delivers it twice, harmlessly.</remarks>
public sealed class HintReplayer : BackgroundLoop
{
    /// <summary>Bounds the memory for chunks.</summary>
    private const int TargetsAtOnceMax = 16;

    /// <summary>Enough for a whole chunk with many replicas. A copy that is not remembered may be stored again.</summary>
    private const int RememberedCopiesMax = 32 * Limits.HintChunkCountMax;

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan EmptyPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DeferredPause = TimeSpan.FromSeconds(10);
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(5));

    private readonly ClusterContext _cluster;
    private readonly HintStore _hints;
    private readonly ILogger _logger;
    private readonly TableIndex _tables;
    private readonly long _begun;

    // One byte rate for all replicas, in ticks. It allows no burst, because the limit exists to prevent bursts.
    private readonly RateLimiter _rate = new();

    // Used only by the loop. A running chunk has its target's progress to itself.
    private readonly Dictionary<NodeId, Progress> _progress = [];
    private readonly Dictionary<NodeId, Task> _running = [];
    private NodeId _last;

    public HintReplayer(ClusterContext cluster, HintStore hints, ILogger<HintReplayer> logger)
    {
        _cluster = cluster;
        _hints = hints;
        _logger = logger;
        _tables = new TableIndex(cluster.Metadata, alsoDropped: true);
        _begun = cluster.Time.GetTimestamp();
        _hints.ReplayNeeded += Signal;
        cluster.Liveness.Changed += OnLiveness;
        cluster.Metadata.Changed += OnMetadata;
    }

    private TimeSpan Now => _cluster.Time.GetElapsedTime(_begun);

    public override ValueTask DisposeAsync()
    {
        _hints.ReplayNeeded -= Signal;
        _cluster.Liveness.Changed -= OnLiveness;
        _cluster.Metadata.Changed -= OnMetadata;
        return base.DisposeAsync();
    }

    private void OnLiveness(NodeId node, bool alive) => Signal();

    /// <summary>Wakes the loop when a member departs or is removed. Its hints can then be replayed, without a liveness event.</summary>
    private void OnMetadata(ClusterMetadata before, ClusterMetadata after)
    {
        var hasRemoved = !ReferenceEquals(before.Nodes, after.Nodes) && !before.Nodes.Keys.All(after.Nodes.ContainsKey);
        if (hasRemoved || !after.Ring.Departing.IsEmpty)
        {
            Signal();
        }
    }

    protected override async Task RunAsync()
    {
        try
        {
            while (!Stopping.IsCancellationRequested)
            {
                RecordEndedChunks();
                await WaitAsync(StartChunks());
            }
        }
        finally
        {
            await Task.WhenAll(_running.Values);
        }
    }

    /// <summary>Starts a chunk for each target that is not paused. Returns the time until a pause ends; null if there is none.</summary>
    private TimeSpan? StartChunks()
    {
        TimeSpan? wait = null;
        foreach (var target in TargetsRoundRobin().Where(target => !_running.ContainsKey(target)))
        {
            var progress = ProgressOf(target);
            var pause = TimeSpan.FromTicks(Math.Max(progress.PausedUntil.Ticks, _rate.FreeAt)) - Now;
            if (pause > TimeSpan.Zero)
            {
                wait = wait < pause ? wait : pause;
            }
            else if (_running.Count < TargetsAtOnceMax)
            {
                _last = target;
                _ = SignalAfterAsync(_running[target] = TryReplayChunkAsync(target, progress));
            }
        }

        return wait;
    }

    private async Task SignalAfterAsync(Task chunk)
    {
        await chunk;
        Signal();
    }

    private void RecordEndedChunks()
    {
        foreach (var (target, _) in _running.Where(static running => running.Value.IsCompleted).ToList())
        {
            _running.Remove(target);
            var progress = ProgressOf(target);
            var length = TimeSpan.FromSeconds((double)progress.SentBytes / _hints.Options.BytesPerSecond);
            _rate.Reserve(Now.Ticks, length.Ticks);
            progress.Failures = progress.End == ChunkEnd.Troubled ? progress.Failures + 1 : 0;
            progress.PausedUntil = Now + progress.End switch
            {
                ChunkEnd.Empty => EmptyPause,
                ChunkEnd.Deferred => DeferredPause,
                ChunkEnd.Troubled => Backoff.After(progress.Failures - 1),
                _ => TimeSpan.Zero,
            };
        }
    }

    /// <summary>The targets ready for replay, in round-robin order after the last one served, since all share one rate limit.</summary>
    private List<NodeId> TargetsRoundRobin()
    {
        var (targets, metadata) = (new List<NodeId>(), _cluster.Maps.Metadata);
        foreach (var waiting in _hints.Waiting())
        {
            // Hints for a node that has given up its ranges go to their current replicas.
            var hasLeft = !metadata.Nodes.ContainsKey(waiting.Target) || metadata.Ring.Departing.Contains(waiting.Target);
            if (hasLeft || _cluster.Liveness.IsAlive(waiting.Target))
            {
                targets.Add(waiting.Target);
            }
        }

        var first = targets.FindIndex(target => target.CompareTo(_last) > 0);
        return first <= 0 ? targets : [.. targets[first..], .. targets[..first]];
    }

    private async Task TryReplayChunkAsync(NodeId target, Progress progress)
    {
        try
        {
            (progress.End, progress.SentBytes) = await ReplayChunkAsync(target, progress);
        }
        catch (Exception exception)
        {
            // Keep the loop running. Retrying loses nothing, because unacknowledged hints are never deleted.
            CoordinatorLog.ReplayFailed(_logger, target, exception);
            (progress.End, progress.SentBytes) = (ChunkEnd.Troubled, 0);
        }
    }

    /// <returns>The chunk's outcome and the number of bytes sent.</returns>
    private async Task<(ChunkEnd End, long SentBytes)> ReplayChunkAsync(NodeId target, Progress progress)
    {
        var (_, status, body) = await _cluster.Messenger.AskAsync(
            _cluster.Self, Verb.HintRead, new HintReadRequest(target, progress.From).ToBytes(), StoreTimeout, CancellationToken.None);
        if (status != ReplyStatus.Ok)
        {
            return (ChunkEnd.Troubled, 0);
        }

        var chunk = HintChunk.Read(body);
        if (chunk.Hints.Count == 0 && progress.KeptFrom is { } kept)
        {
            (progress.From, progress.KeptFrom) = (kept, null);
            return (ChunkEnd.Deferred, 0);
        }

        if (chunk.Hints.Count == 0)
        {
            return (await HandleEmptyChunkAsync(target, progress, chunk.IsDamaged), 0);
        }

        var placed = _cluster.Maps.Metadata.Epoch;
        var (hints, mutations, routes) = Examine(target, chunk);
        var overlap = _cluster.Distances.Overlap(_cluster.Self, target);
        var (taken, bytesToSources) = await SendToSourcesAsync(mutations, routes, placed, progress.Core.Window * overlap);

        // Go on with the hints before the first failure. Under overload, a whole chunk might never succeed.
        hints = hints[..await ForwardAsync(hints, mutations, routes[..taken], placed, progress)];
        if (hints.Length == 0)
        {
            return (ChunkEnd.Troubled, bytesToSources);
        }

        progress.Core.Begin(hints, overlap);
        var operation = new ReplayOperation(_cluster.Messenger, target, placed, progress.Core, mutations, _hints.Counters, ReplyTimeout);
        await operation.RunAsync();
        var end = progress.Core.End(out var refused);
        _hints.Counters.HintDropped(HintDrop.Refused, refused);
        var forgotten = progress.KeptFrom is not null || await ForgetAsync(target, progress, end, hints);
        if (!progress.Core.MustBackOff && (progress.Core.AnyDeferred || progress.KeptFrom is not null))
        {
            // Only a prefix can be deleted. So the hints after a deferred one are delivered, but stay until a later pass.
            progress.KeptFrom ??= progress.From;
            progress.From = hints[^1].Sequence + 1;
        }

        return (forgotten && !progress.Core.MustBackOff ? ChunkEnd.Through : ChunkEnd.Troubled, bytesToSources + operation.SentBytes);
    }

    /// <summary>Sends each hint for a joining replica to its <see cref="HintRoute.Sources"/> in turn, until one takes it.</summary>
    /// <param name="window">The most hints in flight.</param>
    /// <returns>The number of hints before the first that no source took, and the bytes sent.</returns>
    private async Task<(int Taken, long SentBytes)> SendToSourcesAsync(
        ReadOnlyMemory<byte>[] mutations, HintRoute?[] routes, Epoch placed, int window)
    {
        long sentBytes = 0;
        foreach (var some in Enumerable.Range(0, routes.Length).Where(hint => routes[hint] is { Sources.IsEmpty: false }).Chunk(window))
        {
            sentBytes += some.Sum(hint => (long)mutations[hint].Length);
            if (Array.IndexOf(await Task.WhenAll(some.Select(TrySendAsync)), false) is >= 0 and var failed)
            {
                return (some[failed], sentBytes);
            }
        }

        return (routes.Length, sentBytes);

        async Task<bool> TrySendAsync(int hint)
        {
            foreach (var source in routes[hint]!.Value.Sources.Where(_cluster.Liveness.IsAlive))
            {
                var reply = await _cluster.Messenger.AskAsync(source, Verb.Replay, mutations[hint].Span, ReplyTimeout, placed, default);
                if (reply.Status is ReplyStatus.Ok or ReplyStatus.Stale)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Copies hints for moved or moving rows to the new replicas before deletion: at ANY, a hint may be the only copy.</summary>
    /// <returns>The number of hints before the first that could not be copied.</returns>
    private async Task<int> ForwardAsync(
        ReplayHint[] hints, ReadOnlyMemory<byte>[] mutations, HintRoute?[] routes, Epoch placed, Progress progress)
    {
        progress.Copies.RemoveWhere(copy => copy.Placed != placed);
        for (var i = 0; i < routes.Length; i++)
        {
            foreach (var replica in routes[i]?.Copies ?? [])
            {
                var copy = (placed, hints[i].Sequence, replica);
                if (!progress.Copies.Contains(copy) && !await AwaitedHint.StoreAsync(_hints, replica, mutations[i]))
                {
                    return i;
                }

                if (progress.Copies.Count < RememberedCopiesMax)
                {
                    progress.Copies.Add(copy);
                }
            }
        }

        return routes.Length;
    }

    /// <summary>Decodes a chunk. Marks hints to be dropped if they are damaged or too old, their table is gone, or the row moved.</summary>
    private (ReplayHint[] Hints, ReadOnlyMemory<byte>[] Mutations, HintRoute?[] Routes) Examine(NodeId target, HintChunk chunk)
    {
        var hints = new ReplayHint[chunk.Hints.Count];
        var mutations = new ReadOnlyMemory<byte>[hints.Length];
        var routes = new HintRoute?[hints.Length];
        for (var i = 0; i < hints.Length; i++)
        {
            var stored = chunk.Hints[i];
            HintRoute? route = null;
            long formed = 0;
            HintDrop? drop;
            try
            {
                var mutation = new MutationReader(HintRecord.MutationOf(stored.Record.Span));
                formed = mutation.Created.Milliseconds;
                mutations[i] = stored.Record[1..];
                drop = _tables.KeyspaceOf(mutation.Table) is not { } keyspace ? HintDrop.Stale
                    : _hints.IsTooOld(formed) ? HintDrop.Window
                    : (route = HintRoute.Of(_cluster.Maps.For(keyspace.Name), target, mutation.Token)).Value.HasMoved ? HintDrop.Moved
                    : null;
            }
            catch (MalformedDataException exception)
            {
                CoordinatorLog.HintDamaged(_logger, stored.Sequence, exception.Message);
                drop = HintDrop.Corrupt;
            }

            hints[i] = new ReplayHint(stored.Sequence, HintKey.HintBytes + stored.Record.Length, formed, drop);
            routes[i] = route;
        }

        return (hints, mutations, routes);
    }

    private async Task<bool> ForgetAsync(NodeId target, Progress progress, ReplayEnd end, ReplayHint[] hints)
    {
        if (end.Count == 0)
        {
            return true;
        }

        if (_cluster.Gate.IsClosed)
        {
            // Forwarded copies may be too late for a departing node's handover, so the hints stay and are handed over themselves.
            return false;
        }

        var (_, status, _) = await _cluster.Messenger.AskAsync(
            _cluster.Self, Verb.HintForget, new HintForgetRequest(target, end.UpTo).ToBytes(), StoreTimeout, CancellationToken.None);
        if (status != ReplyStatus.Ok)
        {
            return false;
        }

        for (var i = 0; i < end.Count; i++)
        {
            if (hints[i].Drop is { } reason)
            {
                _hints.Counters.HintDropped(reason);
            }
        }

        progress.From = end.UpTo + 1;
        progress.Copies.RemoveWhere(copy => copy.Sequence <= end.UpTo);
        _hints.RecordDeleted(target, end.Count, end.Bytes, end.OldestLeft);
        return true;
    }

    /// <summary>Handles a read that returned no hints. Unreadable hints are deleted, or they would block all later ones.</summary>
    private async Task<ChunkEnd> HandleEmptyChunkAsync(NodeId target, Progress progress, bool isDamaged)
    {
        if (isDamaged)
        {
            var upTo = _hints.LastSequence;
            var (_, status, _) = await _cluster.Messenger.AskAsync(
                _cluster.Self, Verb.HintForget, new HintForgetRequest(target, upTo).ToBytes(), StoreTimeout, CancellationToken.None);
            if (status == ReplyStatus.Ok)
            {
                progress.From = upTo + 1;
                _hints.Counters.HintDropped(HintDrop.Corrupt, Math.Max(1, _hints.ResetCount(target)));
            }

            return ChunkEnd.Troubled;
        }

        if (progress.From == 0)
        {
            _hints.ResetCount(target);
        }

        // Rescan once from the start: counted hints may lie before this position, or still be in flight to the store.
        progress.From = 0;
        return ChunkEnd.Empty;
    }

    private Progress ProgressOf(NodeId target)
    {
        if (!_progress.TryGetValue(target, out var progress))
        {
            _progress.Add(target, progress = new Progress());
        }

        return progress;
    }

    private enum ChunkEnd
    {
        /// <summary>The chunk was replayed without a timeout or overload.</summary>
        Through,

        /// <summary>The replica or this node's store was overloaded or did not reply.</summary>
        Troubled,

        /// <summary>There was nothing to send yet.</summary>
        Empty,

        /// <summary>All hints were sent, and the replica deferred some.</summary>
        Deferred,
    }

    /// <summary>The state of the replay to one replica.</summary>
    private sealed class Progress
    {
        public ReplayCore Core { get; } = new(Limits.HintsReplayingMax);

        /// <summary>The next sequence number to read; earlier hints have been deleted, or are kept for the next pass.</summary>
        public ulong From { get; set; }

        /// <summary>Where the next pass begins; null unless a hint was deferred in this one.</summary>
        public ulong? KeptFrom { get; set; }

        /// <summary>
        /// The stored copies of hints that are not deleted yet. A repeated chunk leaves them out, or an overloaded node would store hints
        /// faster than it deletes them.
        /// </summary>
        public HashSet<(Epoch Placed, ulong Sequence, NodeId Replica)> Copies { get; } = [];

        /// <summary>The outcome of the last chunk.</summary>
        public ChunkEnd End { get; set; }

        /// <summary>The bytes sent of the last chunk.</summary>
        public long SentBytes { get; set; }

        /// <summary>How many chunks in a row have failed.</summary>
        public int Failures { get; set; }

        public TimeSpan PausedUntil { get; set; }
    }
}
