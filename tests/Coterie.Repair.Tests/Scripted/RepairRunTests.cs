using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using static Coterie.Repair.Tests.Scripted.ScriptedCluster;

namespace Coterie.Repair.Tests.Scripted;

/// <summary>The repair service in the background, on request, and for a handover.</summary>
public sealed class RepairRunTests
{
    private readonly RepairCounters _counters = new();
    private ScriptedCluster _cluster = new(RepairTargetTests.Cluster(2, 2));

    [Theory]
    [InlineData(null, null, 2, 2)]
    [InlineData("ks", "a", 2, 1)]
    [InlineData("other", null, 2, 0)]
    [InlineData(null, null, 1, 0)]
    public void A_run_compares_the_named_tables_that_have_another_replica(string? keyspace, string? table, int copies, int parts)
    {
        _cluster = new(RepairTargetTests.Cluster(2, copies));
        Assert.Equal(parts, Repair(Service(), new RepairRun(keyspace, table, dryRun: false)).Count);
    }

    [Fact]
    public void A_run_leaves_out_the_new_replica_that_fetches_rows_for_this_one()
    {
        _cluster = new(RepairTargetTests.Moving(1, 2));
        var self = RepairTargetTests.DrivenBy(1, _cluster.View.Current).Exists(static target => target.IsRelay) ? Node(1) : Node(2);
        Assert.Equal([Node(3), Node(4)], Repair(Service(self: self)).Select(static part => part.Peer).Distinct().Order());
    }

    [Fact]
    public void A_run_compares_one_table_at_a_time_and_gives_up_on_a_peer_that_keeps_failing()
    {
        _cluster.Answer = static sent => sent.IsToPeer ? ReplyStatus.Failed : null;
        var service = Service();
        Assert.All(Repair(service), static part => Assert.NotNull(part.Failure));
        Assert.Equal((60, 60), (_counters.Exchanges, _counters.ExchangesFailed));
        Assert.InRange(_cluster.Now.TotalSeconds, 58, 62);

        _cluster.Answer = static _ => null;
        Repair(service);
        Assert.All(service.Pairs(), static pair => Assert.Null(pair.Failure));
        Assert.Empty(_cluster.LoggedEvents);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void A_dry_run_counts_the_rows_that_differ_and_begins_no_exchange(bool dryRun, bool differs)
    {
        _cluster.Answer = sent => !differs ? null : sent.Verb switch
        {
            Verb.RowDigests => new RowSummaries(null, [new RowSummary([.. sent.Ranges[0].Lower, 1], 1, 1, false, false)], 1),
            Verb.RowDifference => new RowDifference([0], new RowSummaries(null, [], 0)),
            Verb.RowFetch => new byte[] { 1 },
            _ => sent.Hashes(_ => Known(sent.IsToPeer ? 2u : 1u, 5)),
        };
        var parts = Repair(Service(), new RepairRun(null, null, dryRun));

        Assert.All(parts, part => Assert.Equal((null, differs), (part.Failure, part.Figures.RowsDifferent > 0)));
        Assert.Equal(dryRun, _cluster.Of(Verb.TreeBegin).Count == 0);
    }

    [Fact]
    public void A_pair_has_failed_if_one_of_its_ranges_has()
    {
        _cluster = new(RepairTargetTests.Cluster(4, 3));
        _cluster.Answer = static sent =>
            sent.Verb == Verb.TreeBegin && ExchangeRequest.Read(sent.Body).Nodes.Contains(Node(4)) ? ReplyStatus.Failed : null;
        var service = Service();
        Repair(service);

        Assert.All(service.Pairs(), static pair => Assert.NotNull(pair.Failure));
    }

    [Theory]
    [InlineData(ReplyStatus.Ok, 2)]
    [InlineData(ReplyStatus.Failed, 4)]
    public void Background_comparisons_follow_each_other_at_once_and_only_failed_ones_are_repeated_soon(ReplyStatus end, int exchanges)
    {
        _cluster.Answer = sent => sent.Verb == Verb.TreeEnd ? end : null;
        var service = Service();
        _cluster.Run(1.5, () => service.Start(_cluster.Time, static error => Assert.Fail(error.ToString())));
        Assert.Equal(2, _counters.Exchanges);

        _cluster.Run(8);
        Assert.Equal(exchanges, _counters.Exchanges);
        Assert.Empty(_cluster.LoggedEvents);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Background_comparisons_are_throttled_unless_a_move_waits_for_them(bool isMoving)
    {
        _cluster = new(isMoving ? RepairTargetTests.Moving(1) : RepairTargetTests.Cluster(2, 2));
        _cluster.Answer = static sent => sent.Hashes(static _ => Known(1, 1), rowsRead: 10_000);
        var service = Service(new RepairOptions { RowsPerSecond = 100 });
        _cluster.Run(10, () => service.Start(_cluster.Time, static error => Assert.Fail(error.ToString())));

        Assert.Equal(isMoving, _counters.Exchanges > 0);
    }

    [Fact]
    public void A_comparison_that_was_too_soon_for_a_move_is_repeated_within_seconds()
    {
        _cluster = new(RepairTargetTests.Moving(1));
        _cluster.Answer = static sent => sent.Verb == Verb.TreeBegin ? Complete with { IsTooSoon = true } : null;
        var service = Service();
        _cluster.Run(20, () => service.Start(_cluster.Time, static error => Assert.Fail(error.ToString())));
        var before = _counters.Exchanges;

        _cluster.Run(3);
        Assert.True(_counters.Exchanges > before);
    }

    [Fact]
    public void No_background_comparison_begins_beside_that_of_a_run()
    {
        _cluster.Delay = static sent => TimeSpan.FromSeconds(sent.Verb == Verb.TreeHash ? 20 : 0);
        var service = Service();
        _cluster.Run(0.5, () => service.Begin(new RepairRun("ks", "a", dryRun: false)));
        _cluster.Run(10, () => service.Start(_cluster.Time, static error => Assert.Fail(error.ToString())));

        Assert.Equal([1u, 2u], _cluster.Of(Verb.TreeBegin, Peer).Select(static sent => ExchangeRequest.Read(sent.Body).Table.Value));
    }

    [Theory]
    [InlineData("complete", null)]
    [InlineData("incomplete", "still recovering")]
    [InlineData("emptied", "still recovering")]
    [InlineData("failing", "could not compare")]
    [InlineData("failing once", null)]
    public void A_handover_needs_a_comparison_with_each_replica_and_all_must_be_complete(string peer, string? obstacle)
    {
        var reply = Complete with
        {
            Cuts = PairCuts.None(2),
            IsIncomplete = peer == "incomplete",
            Doubts = peer == "emptied" ? CopyDoubts.Emptied : CopyDoubts.None,
        };
        _cluster.Answer = sent => sent.Verb != Verb.TreeBegin || !sent.IsToPeer ? null
            : peer == "failing" || (peer == "failing once" && _cluster.Of(Verb.TreeBegin, Peer).Count == 1) ? ReplyStatus.Failed
            : reply;

        var found = _cluster.Finish(() => RowHandover.RunAsync(Service(), _cluster.Context, CancellationToken.None));

        Assert.Equal(obstacle is null, found is null);
        Assert.Contains(obstacle ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_handover_does_not_succeed_if_the_node_stops(bool stopsFirst)
    {
        _cluster.Delay = static _ => TimeSpan.FromSeconds(1);
        var service = Service();
        Assert.Equal("it is stopping", _cluster.Finish(async () =>
        {
            await (stopsFirst ? service.DisposeAsync() : ValueTask.CompletedTask);
            var handover = RowHandover.RunAsync(service, _cluster.Context, CancellationToken.None);
            await Task.Delay(TimeSpan.FromSeconds(0.5), _cluster.Time);
            await (stopsFirst ? ValueTask.CompletedTask : service.DisposeAsync());
            return await handover;
        }));
        Assert.Equal(stopsFirst, _cluster.Requests.Count == 0);
    }

    [Fact]
    public void Only_a_table_that_sweeps_early_gets_the_shorter_grace_period()
    {
        var metadata = RepairTargetTests.Cluster(2, 2);
        var (keyspace, usual) = (metadata.Keyspaces["ks"], metadata.Table("ks", "b")!);
        var early = new TableSchema("ks", "a", Guid.Empty, new(1), [], TableOptions.Default with { SweepExpired = ExpirySweep.Early });
        keyspace = keyspace with { Tables = keyspace.Tables.SetItem("a", early) };
        _cluster = new(metadata with { Keyspaces = metadata.Keyspaces.SetItem("ks", keyspace) });
        _cluster.Answer = static _ => new byte[] { 0x7F, 0, 0, 0, 0, 0, 0, 0 };
        var watch = new BacklogWatch(_cluster.Context, TimeSpan.FromSeconds(1));
        _cluster.Run(40, () => watch.Start(_cluster.Time, static error => Assert.Fail(error.ToString())));

        var now = new CreationTime(_cluster.Time.GetUtcNow().ToUnixTimeMilliseconds());
        Assert.Equal((true, false), (watch.RulesOf(early, now).IsEarly, watch.RulesOf(usual, now).IsEarly));
    }

    private IReadOnlyList<RepairPart> Repair(RepairService service, RepairRun? run = null) => _cluster.Finish(async () =>
    {
        Assert.True(service.Begin(run ??= new RepairRun(null, null, dryRun: false)));
        while (!run.IsDone)
        {
            await Task.Delay(TimeSpan.FromSeconds(0.1), _cluster.Time);
        }

        return run.Parts();
    });

    private RepairService Service(RepairOptions? options = null, NodeId? self = null) => new(new RepairParts
    {
        Cluster = _cluster.Context with { Self = self ?? Self },
        Random = new Random(1),
        Counters = _counters,
        Logger = _cluster,
        Broken = static error => Assert.Fail(error.ToString()),
        Backlog = new BacklogWatch(_cluster.Context, TimeSpan.FromSeconds(1)),
        Options = options ?? new RepairOptions(),
    });
}
