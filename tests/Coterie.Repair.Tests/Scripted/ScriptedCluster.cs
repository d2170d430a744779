using System.Net;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Coterie.Repair.Exchanges;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Repair.Tests.Scripted;

/// <summary>
/// Nodes that answer as a test says, and otherwise as equal, complete replicas would. The code under test runs on the test's thread and on
/// a fake clock, inside <see cref="Run"/> and <see cref="Finish{T}"/>.
/// </summary>
internal sealed class ScriptedCluster(ClusterMetadata metadata) : SynchronizationContext, IMessenger, ILiveness, ILogger
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly Queue<Action> _ready = [];

    public ScriptedCluster()
        : this(RepairTargetTests.Cluster(3, 3))
    {
    }

    public event Action<NodeId, bool>? Changed
    {
        add { }
        remove { }
    }

    public static NodeId Self => Node(1);

    public static NodeId Peer => Node(2);

    public static ExchangeReply Complete { get; } = new(IsSwept: true, IsIncomplete: false, IsTooSoon: false, PairCuts.None(3), default);

    public RepairTargetTests.View View { get; } = new(metadata);

    public FakeTimeProvider Time { get; } = new();

    public TimeSpan Now { get; private set; }

    public List<Sent> Requests { get; } = [];

    public List<int> LoggedEvents { get; } = [];

    public HashSet<NodeId> Down { get; } = [];

    /// <summary>Returns a body, a message or a <see cref="ReplyStatus"/>; null for the usual answer.</summary>
    public Func<Sent, object?> Answer { get; set; } = static _ => null;

    public Func<Sent, TimeSpan> Delay { get; set; } = static _ => TimeSpan.Zero;

    public ClusterContext Context => field ??= new ClusterContext
    {
        Self = Self,
        Messenger = this,
        Metadata = View,
        Maps = new ReplicaMaps(View, "dc1"),
        Liveness = this,
        Time = Time,
        Receipts = new(Time),
        Ids = new EmptyIds(),
        CatchUpAsync = static () => ValueTask.CompletedTask,
    };

    public static NodeId Node(int number) => new(new Guid(number, 0, 0, new byte[8]));

    public static RangeHash Known(UInt128 hash, long count) => new(true, hash, count, HasRecent: false);

    public List<Sent> Of(Verb verb, NodeId? node = null) => Requests.FindAll(one => one.Verb == verb && one.Node == (node ?? one.Node));

    public ReplicaRequests Replicas(ExchangeFigures? figures = null) =>
        new(this, Self, TimeSpan.FromSeconds(30), figures ?? new ExchangeFigures(), CancellationToken.None) { IsAlive = IsAlive };

    /// <summary>Calls the action, and lets the time pass.</summary>
    public void Run(double seconds, Action? start = null)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        RunUntil(() => Now >= end, start);
    }

    public T Finish<T>(Func<Task<T>> start)
    {
        Task<T>? task = null;
        Finish(() => (Task)(task = start()));
        return task!.Result;
    }

    public void Finish(Func<Task> start)
    {
        Task? task = null;
        RunUntil(() => task!.IsCompleted, () => task = start());
        task!.GetAwaiter().GetResult();
    }

    public bool IsAlive(NodeId node) => !Down.Contains(node);

    public override void Post(SendOrPostCallback d, object? state) => _ready.Enqueue(() => d(state));

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        Assert.True(Requests.Count < 200_000, "the requests do not end");
        var sent = new Sent(target, verb, body.ToArray());
        Requests.Add(sent);
        var answer = Down.Contains(target) ? ReplyStatus.Unreachable : Answer(sent) ?? Usual(sent);
        _ = ReplyAsync();

        async Task ReplyAsync()
        {
            await Task.Delay(Delay(sent), Time);
            sink.OnReply(slot, answer as ReplyStatus? ?? ReplyStatus.Ok, (answer as IWritable)?.ToBytes() ?? answer as byte[] ?? []);
        }
    }

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel > LogLevel.Debug;

    void ILogger.Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
        LoggedEvents.Add(eventId.Id);

    private static object Usual(Sent sent) => sent.Verb switch
    {
        Verb.TreeBegin => Complete with { Cuts = PairCuts.None(ExchangeRequest.Read(sent.Body).Nodes.Length) },
        Verb.TreeHash or Verb.TreeRehash => sent.Hashes(static _ => Known(1, 1))!,
        Verb.TreeSplit => new RangeBounds([]),
        Verb.RowDigests => new RowSummaries(null, [], 0),
        Verb.RowDifference => new RowDifference([], new RowSummaries(null, [], 0)),
        Verb.RowScan => TestRows.Page([]),
        Verb.GroupRoundBegin => new RoundBegun(Leads: true, default),
        Verb.GroupRoundMark => new RoundMark(1, 1),
        Verb.GroupDigest => new PageDigest(1, 1, 1, DigestRequest.Read(sent.Body).Range.Upper),
        Verb.TreeMarks or Verb.Backlog => ReplyStatus.Failed,
        _ => ReplyStatus.Ok,
    };

    private void RunUntil(Func<bool> isDone, Action? start)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            for (start?.Invoke(); ; Now += Step, Time.Advance(Step))
            {
                while (_ready.TryDequeue(out var next))
                {
                    next();
                }

                if (isDone())
                {
                    return;
                }

                Assert.True(Now < TimeSpan.FromHours(2), "the work does not end");
            }
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    private sealed class EmptyIds : IdSource
    {
        public override Guid NextGuid() => Guid.Empty;
    }
}

internal sealed record Sent(NodeId Node, Verb Verb, byte[] Body)
{
    public bool IsToPeer => Node != ScriptedCluster.Self;

    public bool AsksForHashes => Verb is Verb.TreeHash or Verb.TreeRehash;

    public IReadOnlyList<KeyRange> Ranges => AsksForHashes ? TreeHashRequest.Read(Body).Ranges : [TreeRangeRequest.Read(Body).Range];

    /// <summary>The answer to a request for hashes; null for any other request.</summary>
    public RangeHashes? Hashes(Func<KeyRange, RangeHash> hashOf, long rowsRead = 0) =>
        AsksForHashes ? new RangeHashes([.. Ranges.Select(hashOf)], rowsRead) : null;
}
