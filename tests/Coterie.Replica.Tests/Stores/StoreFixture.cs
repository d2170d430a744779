using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Coterie.Replica.Local;
using Coterie.Replica.Stores;
using Coterie.Storage;
using Microsoft.Extensions.Logging;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>
/// The loops that watch one node's store, in a cluster of three voters. They run on the test's thread with a fake clock, and each method
/// returns when they have nothing left to do.
/// </summary>
internal sealed class StoreFixture : IMetadataView, IDisposable
{
    /// <summary>An answer that remembers a start which the store does not list. It proves the store old.</summary>
    public static readonly PositionAnswer Accusation = new(new(Now.Milliseconds, new StoreProgress(-1, 1_000)), true) { Serves = true };

    /// <summary>A position for a peer's store.</summary>
    public static readonly StorePosition PeerPosition = new(7, new StoreProgress(5, 100));

    private readonly QueuedContext _context = new();
    private readonly CountingIds _ids = new();
    private readonly LogLines _log = new();
    private readonly List<Exception> _failures = [];
    private readonly PeerTimelines _peerTimelines = new();
    private readonly StoreGate _gate = new();
    private readonly LocalState _state;
    private readonly UncheckedWrites _writes;
    private BackgroundLoop[] _loops = [];

    public StoreFixture()
    {
        Replica.Place(0, 1_000, 2_000);
        Change(static now => now with { Epoch = new(5), Voters = [.. now.Nodes.Values.Select(static node => node.PeerAddress)] });
        _state = new LocalState(Replica.Engine, Replica);
        (_writes, Timeline, Store) = (new(_state), new(_state), new(_state, Replica.Time));
        Complete(() => Store.StartAsync(_ids, isNew: true));
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed;

    public ClusterMetadata Current => Replica.Current;

    public ReplicaFixture Replica { get; } = new();

    public ScriptedPeers Peers { get; } = new();

    public OwnStore Store { get; }

    public OwnTimeline Timeline { get; }

    public OldStoreWatch Watch => (OldStoreWatch)_loops[0];

    public StoreWitness Witness => (StoreWitness)_loops[1];

    /// <summary>Completes when the node may fetch metadata.</summary>
    public Task FirstRound { get; private set; } = Task.CompletedTask;

    public Epoch PeersEpoch { get; set; } = new(5);

    /// <summary>The change that the node finds when it fetches its peers' metadata.</summary>
    public Func<ClusterMetadata, ClusterMetadata> Missed { get; set; } = static metadata => metadata;

    public bool IsResuming { get; set; }

    public bool HasItsData { get; set; } = true;

    public bool MayRunElsewhere { get; set; }

    /// <summary>How many times the watch has reported that it took the store out of service.</summary>
    public int TimesHeld { get; private set; }

    public Exception? StoppedBy { get; private set; }

    public List<string> Log => _log.Lines;

    /// <summary>Starts or restarts the node, up to the point at which it would check its address.</summary>
    public void Start(bool isNew = false)
    {
        StopLoops();
        Complete(() => Store.StartAsync(_ids, isNew));
        var parts = Parts();
        var watch = new OldStoreWatch(parts);
        _loops = [watch, new StoreWitness(_state, this, watch), new TimelineWatch(parts)];
        Run(() =>
        {
            Witness.Load(Store);
            watch.CloseGate();
            Array.ForEach(_loops, loop => loop.Start(Replica.Time, _failures.Add));
            FirstRound = watch.FirstRoundAsync(default);
        });
    }

    /// <summary>Continues the start. The task completes when the node may serve clients.</summary>
    public Task RecordStart() => Begin(() => Watch.RecordStartAsync(default));

    public void StartAndServe()
    {
        Start();
        Assert.True(RecordStart().IsCompletedSuccessfully);
    }

    public void MarkPending(long? snapshot = 3) => Complete(() => Timeline.SetAsync(new Timeline(default, snapshot)));

    public void Pass(int milliseconds)
    {
        for (var passed = 0; passed < milliseconds; passed += 10)
        {
            Run(() => Replica.Time.Advance(TimeSpan.FromMilliseconds(10)));
        }
    }

    public void Change(Func<ClusterMetadata, ClusterMetadata> change) => Run(() => Apply(change));

    public void Greet(NodeId peer) => Run(() => Peers.Greet(peer));

    public void Reply(NodeId peer, ReplyStatus status = ReplyStatus.Ok) => Run(() => Peers[peer].Reply(status));

    /// <summary>Records the result of a handshake with a peer on another timeline.</summary>
    public void Meet(NodeId peer, TimelineConflict conflict, Timeline theirs = default) =>
        Run(() => _peerTimelines.Record(peer, theirs, conflict));

    /// <summary>Sends the node a peer's request.</summary>
    public WitnessReply Ask(NodeId from, StorePosition position = default, NodeId foundOldBy = default)
    {
        var (body, reply) = (new PositionRequest(position, 0, foundOldBy).ToBytes(), new WitnessReply());
        Run(() => Witness.Handle(new Request(from, Verb.StorePosition, body, long.MaxValue, new ReplyTo(reply, 0))));
        return reply;
    }

    public bool MaySend(NodeId peer, Verb verb = Verb.Mutate) => _gate.MaySend(peer, verb);

    public void TakeWrite()
    {
        var batch = new StorageBatch();
        batch.Put(StorageArea.Hints, [1], [1]);
        _writes.Follow(batch);
        _writes.EndWrite(batch, isApplied: true);
    }

    public void Run(Action action)
    {
        _context.Run(action);
        Assert.Empty(_failures);
    }

    public void Dispose() => StopLoops();

    private void StopLoops() => Array.ForEach(_loops, loop => Complete(async () => await loop.DisposeAsync()));

    private void Complete(Func<Task> start) => Assert.True(Begin(start).IsCompletedSuccessfully);

    private Task Begin(Func<Task> start)
    {
        var task = Task.CompletedTask;
        Run(() => task = start());
        return task;
    }

    private void Apply(Func<ClusterMetadata, ClusterMetadata> change)
    {
        var before = Current;
        Replica.Change(change);
        Changed?.Invoke(before, Current);
    }

    private ValueTask CatchUp()
    {
        Apply(Missed);
        return ValueTask.CompletedTask;
    }

    private StoreWatchParts Parts() => new()
    {
        Cluster = Replica.ClusterWith([]) with { Metadata = this, Messenger = Peers, Liveness = Peers, CatchUpAsync = CatchUp },
        Links = Peers,
        Gate = _gate,
        PeerTimelines = _peerTimelines,
        Store = Store,
        Timeline = Timeline,
        UncheckedWrites = _writes,
        Watched = () => Current.Nodes.Keys.Where(static node => node != Self).ToHashSet(),
        EpochOf = _ => PeersEpoch,
        IsResuming = () => IsResuming,
        Held = () => TimesHeld++,
        HasItsData = () => HasItsData,
        MayRunElsewhere = _ => Task.FromResult(MayRunElsewhere),
        Stop = reason => StoppedBy = reason,
        Timeout = TimeSpan.FromSeconds(2),
        Logger = _log,
    };

    /// <summary>The reply to <see cref="Ask"/>. Its status is null until the node has sent it.</summary>
    internal sealed class WitnessReply : IReplyChannel
    {
        private PositionAnswer? _answer;

        public ReplyStatus? Status { get; private set; }

        public PositionAnswer Answer => Assert.NotNull(_answer);

        public void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) =>
            (Status, _answer) = (status, PositionAnswer.In(status, body));
    }

    private sealed class QueuedContext : SynchronizationContext
    {
        private readonly Queue<(SendOrPostCallback Callback, object? State)> _posted = [];

        public override void Post(SendOrPostCallback d, object? state) => _posted.Enqueue((d, state));

        /// <summary>Runs the action, and then the continuations that it causes.</summary>
        public void Run(Action action)
        {
            var outer = Current;
            SetSynchronizationContext(this);
            try
            {
                action();
                while (_posted.TryDequeue(out var next))
                {
                    next.Callback(next.State);
                }
            }
            finally
            {
                SetSynchronizationContext(outer);
            }
        }
    }

    private sealed class CountingIds : IdSource
    {
        private int _count;

        public override Guid NextGuid() => new(++_count, 0, 0, new byte[8]);
    }

    private sealed class LogLines : ILogger
    {
        public List<string> Lines { get; } = [];

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
