using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Repair.Tests;

public sealed class RepairServiceTests
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task An_error_in_one_comparison_stops_neither_the_others_nor_the_node()
    {
        Exception? broken = null;
        await using var service = Create(new Broken(new BrokenRequestException("a body of 70 MB")), exception => broken = exception);
        var run = await RunAsync(service);

        Assert.Equal(run.PartsTotal, run.Parts().Count);
        Assert.InRange(run.PartsTotal, 2, 1_000);
        Assert.All(run.Parts(), static part => Assert.Equal("Broken request: a body of 70 MB", part.Failure));
        Assert.Null(broken);
    }

    [Fact]
    public async Task An_invariant_that_broke_stops_the_node()
    {
        Exception? broken = null;
        await using var service = Create(new Broken(new BrokenInvariantException("the ring has a hole")), exception => broken = exception);
        await RunAsync(service);
        Assert.IsType<BrokenInvariantException>(broken);
    }

    [Fact]
    public async Task A_run_that_ends_because_the_node_stops_reports_a_failure()
    {
        await using var service = Create(new Broken(new OperationCanceledException()), static _ => { });

        var run = await RunAsync(service);

        Assert.Equal("the node is stopping", Assert.Single(run.Parts()).Failure);
    }

    private static async Task<RepairRun> RunAsync(RepairService service)
    {
        var run = new RepairRun(null, null, dryRun: false);
        Assert.True(service.Begin(run));
        using var deadline = new CancellationTokenSource(MaxWait);
        while (!run.IsDone)
        {
            deadline.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }

        return run;
    }

    private static RepairService Create(IMessenger messenger, Action<Exception> broken)
    {
        var view = new RepairTargetTests.View(RepairTargetTests.Cluster(2, 2));
        var cluster = new Cluster.ClusterContext
        {
            Self = view.Current.Nodes.Keys.Min(),
            Messenger = messenger,
            Metadata = view,
            Maps = new ReplicaMaps(view, "dc1"),
            Liveness = new NobodyAlive(),
            Time = new FakeTimeProvider(),
            Receipts = new(new FakeTimeProvider()),
            Ids = null!,
            CatchUpAsync = static () => ValueTask.CompletedTask,
        };
        return new RepairService(new RepairParts
        {
            Cluster = cluster,
            Random = new Random(1),
            Counters = new RepairCounters(),
            Logger = NullLogger.Instance,
            Broken = broken,
            Backlog = new BacklogWatch(cluster, TimeSpan.FromSeconds(1)),
        });
    }

    private sealed class Broken(Exception exception) : IMessenger
    {
        public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw exception;

        public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw exception;
    }

    /// <summary>Reports all peers as down, so that failed comparisons are not retried.</summary>
    private sealed class NobodyAlive : ILiveness
    {
        public event Action<NodeId, bool>? Changed
        {
            add { }
            remove { }
        }

        public bool IsAlive(NodeId node) => false;
    }
}
