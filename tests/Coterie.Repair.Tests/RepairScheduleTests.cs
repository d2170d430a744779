using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Schedule;

namespace Coterie.Repair.Tests;

public sealed class RepairScheduleTests
{
    private static readonly RepairOptions Options = new()
    {
        Interval = TimeSpan.FromMinutes(1),
        RetryPause = TimeSpan.FromSeconds(5),
        AwaitedRetryPause = TimeSpan.FromSeconds(2),
        PauseAfterReturn = TimeSpan.FromSeconds(10),
    };

    private static readonly RepairTarget First = Target(1, peer: 2);
    private static readonly RepairTarget Second = Target(2, peer: 2);
    private static readonly RepairTarget Third = Target(3, peer: 3);

    private readonly RepairSchedule _schedule = new(Node(1), Options);
    private readonly RunningComparisons _running = new();

    [Fact]
    public void A_new_target_is_due_at_once_and_a_compared_one_an_interval_later()
    {
        Update(At(0), First);
        Assert.Equal(First, Next(At(0)));
        _schedule.Ended(First, succeeded: true, At(3));
        Assert.Null(Next(At(62)));
        Assert.Equal(First, Next(At(63)));
    }

    [Fact]
    public void A_failed_target_is_due_again_soon()
    {
        Update(At(0), First);
        _schedule.Ended(First, succeeded: false, At(3));
        Assert.Null(Next(At(7)));
        Assert.Equal(First, Next(At(8)));
    }

    [Fact]
    public void The_longest_overdue_target_is_next()
    {
        Update(At(0), First, Second, Third);
        _schedule.Ended(First, true, At(10));
        _schedule.Ended(Third, true, At(11));
        _schedule.Ended(Second, true, At(12));
        Assert.Equal(First, Next(At(100)));
        _schedule.Ended(First, true, At(100));
        Assert.Equal(Third, Next(At(100)));
        _schedule.Ended(Third, true, At(100));
        Assert.Equal(Second, Next(At(100)));
    }

    [Fact]
    public void A_target_that_keeps_failing_does_not_starve_the_others()
    {
        Update(At(0), First, Second);
        for (var now = 0; now < 10; now++)
        {
            if (Next(At(now)) is { } next)
            {
                Assert.False(now > 0 && next == Second);
                _schedule.Ended(next, next == Second, At(now));
            }

            if (now == 0)
            {
                Assert.Equal(Second, Next(At(0)));
                _schedule.Ended(Second, true, At(0));
            }
        }
    }

    [Fact]
    public void Only_live_peers_are_compared()
    {
        Update(At(0), First, Third);
        Assert.Equal(Third, _schedule.Next(At(0), peer => peer == Third.Peer, _running));
        Assert.Null(_schedule.Next(At(0), static _ => false, _running));
    }

    [Fact]
    public void A_returning_peer_is_compared_after_a_short_delay()
    {
        Update(At(0), First, Second, Third);
        _schedule.Ended(First, true, At(0));
        _schedule.Ended(Second, true, At(0));
        _schedule.Ended(Third, true, At(0));
        _schedule.Returned(First.Peer, At(20));
        Assert.Null(Next(At(29)));
        Assert.Equal(First.Peer, Next(At(30))?.Peer);
        _schedule.Ended(First, true, At(30));
        Assert.Equal(Second, Next(At(30)));
    }

    [Theory]
    [InlineData(20, 27)]
    [InlineData(300, 61)]
    public void A_postponed_target_is_due_when_the_hints_stop_or_after_an_interval(int lastHint, int due)
    {
        var far = First with { Distance = Neighbours.OtherDatacenter };
        Update(At(0), far);
        _schedule.Returned(far.Peer, At(0));
        _schedule.Postponed(far, At(1));
        Update(At(1), far);

        Assert.Equal(due, Enumerable.Range(1, 100).First(second =>
        {
            _schedule.ObserveHints(hints: Math.Min(second, lastHint + 1), At(second));
            return Next(At(second)) is not null;
        }));
    }

    [Fact]
    public void A_target_is_due_at_once_if_the_hints_stopped_while_it_was_being_postponed()
    {
        Update(At(0), First);
        _schedule.Postponed(First, At(1));
        Assert.Equal(First, Next(At(1)));
    }

    [Fact]
    public void A_returning_peer_never_postpones_a_due_target()
    {
        Update(At(0), First);
        _schedule.Returned(First.Peer, At(0));
        Assert.Equal(First, Next(At(0)));
    }

    [Fact]
    public void Removed_targets_are_forgotten_and_the_others_keep_their_due_time()
    {
        Update(At(0), First, Second);
        _schedule.Ended(First, true, At(0));
        Update(At(1), First);
        Assert.Null(Next(At(1)));
        Update(At(2), First, Second);
        Assert.Equal(Second, Next(At(2)));
        _schedule.Ended(Third, true, At(3));
    }

    [Fact]
    public void A_joining_node_compares_with_the_leaving_node_then_a_majority_and_the_rest_later()
    {
        var targets = Joining(peers: [2, 3, 4], leaving: 3);
        Update(At(0), targets);
        Assert.Equal([Node(3), Node(2)], ComparedAt(At(0)));
        Assert.Empty(ComparedAt(At(59)));
        Assert.Equal([Node(2), Node(3), Node(4)], ComparedAt(At(60)));
    }

    /// <summary>The peer that is compared first sends all rows; later peers send only differences.</summary>
    [Fact]
    public void A_joining_node_copies_from_the_nearest_peer()
    {
        Update(At(0), [.. Joining(peers: [2, 3, 4], leaving: 3).Select(static target => target with { Distance = target.Peer == Node(4) ? 0 : 2 })]);
        Assert.Equal([Node(4), Node(3)], ComparedAt(At(0)));
    }

    [Fact]
    public void A_joining_node_waits_for_the_relay_that_fetches_rows_for_both()
    {
        var group = new ReplicaGroup([.. new[] { 1, 2, 3, 5 }.Select(Node)], [new TokenSpan(Token.Minimum, new Token(0))]) { Joining = [Node(1), Node(5)], Leaving = [Node(3)] };
        var forerunner = Of(9, group, 5) with { IsRelay = true };
        RepairTarget[] targets = [forerunner, Of(9, group, 2), Of(9, group, 3)];
        Update(At(0), targets);
        Assert.Equal(forerunner, Next(At(0)));
        _schedule.Ended(forerunner, succeeded: false, At(0));
        Assert.Null(Next(At(1)));
        Assert.Equal(Node(3), _schedule.Next(At(1), static peer => peer != Node(5), _running)?.Peer);
        Assert.Equal([Node(5), Node(3), Node(2)], ComparedAt(At(2)));

        Update(At(3));
        Update(At(3), targets);
        _schedule.AbandonRelay(forerunner);
        Assert.Equal([Node(3), Node(2)], ComparedAt(At(3)));
    }

    [Fact]
    public void A_joining_node_substitutes_another_peer_for_a_dead_one()
    {
        Update(At(0), Joining(peers: [2, 3, 4], leaving: 3));
        Assert.Equal([Node(3), Node(4)], ComparedAt(At(0), dead: Node(2)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_comparison_that_did_not_count_towards_a_range_move_stays_awaited_and_is_retried_soon(bool succeeded)
    {
        Update(At(0), Joining(peers: [2, 3, 4], leaving: 3));
        var first = Next(At(0))!;
        _schedule.Ended(first, succeeded, At(0));
        Assert.True(_schedule.ClassOf(first).IsAwaited);
        Assert.Equal([Node(2), Node(4)], ComparedAt(At(0)));
        Assert.Empty(ComparedAt(At(1)));
        Assert.Equal([Node(3)], ComparedAt(At(2)));
        Assert.False(_schedule.ClassOf(first).IsAwaited);
    }

    [Fact]
    public void Moving_ranges_take_priority_over_overdue_targets()
    {
        Update(At(0), First);
        var targets = Joining(peers: [2, 3, 4], leaving: 3);
        Update(At(1), [First, .. targets]);
        Assert.Equal([Node(3), Node(2), First.Peer], ComparedAt(At(1)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_comparison_that_was_too_soon_for_a_move_lets_longer_overdue_targets_go_first(bool wasTooSoon)
    {
        var awaited = Joining(peers: [2, 3, 4], leaving: 3);
        Update(At(0), [First, .. awaited]);
        Array.ForEach(awaited, target => _schedule.Ended(target, succeeded: true, At(1), wasTooSoon));
        Update(At(2), [First, .. awaited]);

        Assert.Equal(wasTooSoon, Next(At(3)) == First);
    }

    [Fact]
    public void Existing_replicas_of_a_moving_range_compare_an_interval_later()
    {
        var target = Moving(peer: 2, nodes: [1, 2, 3, 4], joining: 4, leaving: 3);
        Update(At(0), target);
        Assert.False(_schedule.ClassOf(target).IsAwaited);
        Assert.Null(Next(At(59)));
        Assert.Equal(target, Next(At(60)));
        _schedule.Ended(target, succeeded: false, At(60));
        Assert.Null(Next(At(124)));
        Assert.Equal(target, Next(At(125)));
    }

    [Theory]
    [InlineData(0, RingStep.Filling, 1)]
    [InlineData(0, RingStep.Joint, 1)]
    [InlineData(Neighbours.OtherDatacenter, RingStep.Filling, 2)]
    [InlineData(Neighbours.OtherDatacenter, RingStep.Joint, 16)]
    public void A_move_overlaps_only_its_comparisons_with_far_peers(int distance, RingStep step, int atOnce)
    {
        Update(At(0), [.. JoiningTables(20).Select(target => target with { Distance = distance, Group = target.Group with { Step = step } })]);
        var started = StartAll();

        Assert.Equal(atOnce, started.Count);
        Assert.Distinct(started.Select(static target => target.TableRanges));
    }

    [Fact]
    public void Rows_are_not_copied_from_a_far_peer_while_a_near_one_has_them()
    {
        var targets = JoiningTables(20).Select(static target => target with
        {
            Distance = target.Peer == Node(4) ? 0 : Neighbours.OtherDatacenter,
            Group = target.Group with { Step = RingStep.Filling },
        });
        Update(At(0), [.. targets]);

        Assert.Equal(Node(4), Assert.Single(StartAll()).Peer);
    }

    [Fact]
    public void Rows_that_only_far_peers_have_are_copied_beside_a_near_comparison()
    {
        var targets = JoiningTables(2).Select(static target => target with
        {
            Distance = target.Table.Name == "t1" ? 0 : Neighbours.OtherDatacenter,
            Group = target.Group with { Step = RingStep.Filling },
        });
        Update(At(0), [.. targets]);

        Assert.Equal(["t1", "t2"], StartAll().Select(static target => target.Table.Name));
    }

    /// <summary>If each choice read all targets, this would take billions of steps.</summary>
    [Fact]
    public void A_move_with_very_many_targets_is_scheduled_to_its_end()
    {
        Update(At(0), [.. JoiningTables(30_000)]);
        Assert.Equal(60_000, ComparedAt(At(0)).Count);
    }

    [Fact]
    public void A_returning_peer_makes_no_other_peers_target_due()
    {
        Update(At(0), Third);
        _schedule.Ended(Third, true, At(0));
        _schedule.Returned(First.Peer, At(1));
        _schedule.ObserveHints(hints: 0, At(30));
        Assert.Null(Next(At(30)));
    }

    [Fact]
    public void The_end_of_one_peers_delay_does_not_end_that_of_another()
    {
        var far = Third with { Distance = Neighbours.OtherDatacenter };
        Update(At(0), far);
        _schedule.Returned(First.Peer, At(0));
        _schedule.Returned(far.Peer, At(5));
        _schedule.Postponed(far, At(5));
        _schedule.ObserveHints(hints: 0, At(7));
        Assert.Null(Next(At(7)));
    }

    [Fact]
    public void A_remaining_replica_compares_once_with_each_one_that_must_receive_its_rows()
    {
        var group = new ReplicaGroup([Node(1), Node(2), Node(3)], First.Group.Ranges) { Leaving = [Node(1)], Step = RingStep.Filling };
        var target = Of(9, group, 2);
        Update(At(0), target);
        Assert.Equal((true, false), (_schedule.ClassOf(target).IsAwaited, _schedule.ClassOf(target).IsCopy));

        _schedule.Exchanged(target);
        Assert.False(_schedule.ClassOf(target).IsAwaited);
    }

    [Fact]
    public void After_its_copy_a_joining_node_compares_with_the_leaving_node_however_far_that_is()
    {
        Update(At(0), [.. Joining(peers: [2, 3, 4], leaving: 3).Select(static one => one with { Distance = one.Peer == Node(3) ? 2 : 0 })]);
        Assert.Equal([Node(2), Node(3)], ComparedAt(At(0)));
    }

    /// <summary>Each comparison is "near" or "far", and may be "awaited" by a move.</summary>
    [Theory]
    [InlineData("near", "near", "table", false)]
    [InlineData("near", "far", "table", true)]
    [InlineData("far", "near", "table", true)]
    [InlineData("near", "near awaited", "table", true)]
    [InlineData("far", "near", "ranges", false)]
    [InlineData("near awaited", "near awaited", "ranges", false)]
    [InlineData("near", "near awaited", "ranges", true)]
    [InlineData("near", "near awaited", "target", false)]
    public void Comparisons_of_one_table_run_side_by_side_only_where_they_cannot_conflict(
        string running, string next, string shared, bool isAdmitted)
    {
        var part = new RepairPart("ks", "t1", First.Peer, new ExchangeFigures());
        _running.Add(new Comparison(First, ClassOf(running), null, part, Task.CompletedTask));
        var target = shared == "table" ? Target(1, peer: 3) : shared == "ranges" ? Of(1, First.Group, 3) : First;

        Assert.Equal(isAdmitted, _running.Admits(target, ClassOf(next)));

        static TargetClass ClassOf(string kind) =>
            new(First.Peer, kind.EndsWith("awaited", StringComparison.Ordinal) ? 0 : null, false, null)
        {
            IsFar = kind == "far",
        };
    }

    [Fact]
    public void Rows_are_copied_from_a_far_peer_if_the_near_one_is_not_being_compared() =>
        Assert.True(_running.HasRoomFor(new TargetClass(First.Peer, 0, false, null) { IsFar = true, IsCopy = true, HasNearSource = true }));

    private static IEnumerable<RepairTarget> JoiningTables(int tables) =>
        from target in Joining(peers: [2, 3, 4], leaving: 3)
        from table in Enumerable.Range(1, tables)
        select new RepairTarget(Table((uint)table), target.Group, target.Peer);

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private static NodeId Node(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static RepairTarget Target(uint table, int peer) => Of(table, new ReplicaGroup([Node(peer)], [new TokenSpan(Token.Minimum, new Token(0))]), peer);

    private static TableSchema Table(uint id) => new("ks", $"t{id}", Guid.Empty, new StorageId(id), [], TableOptions.Default);

    private static RepairTarget Of(uint table, ReplicaGroup group, int peer) => new(Table(table), group, Node(peer));

    /// <summary>Creates the targets of node 1, which is joining, for the given peers.</summary>
    private static RepairTarget[] Joining(int[] peers, int leaving) => [.. peers.Select(peer => Moving(peer, [1, .. peers], joining: 1, leaving))];

    private static RepairTarget Moving(int peer, int[] nodes, int joining, int leaving) =>
        Of(9, new ReplicaGroup([.. nodes.Select(Node)], [new TokenSpan(Token.Minimum, new Token(0))]) { Joining = [Node(joining)], Leaving = [Node(leaving)] }, peer);

    /// <summary>Completes every due comparison successfully and returns the peers in order.</summary>
    private List<NodeId> ComparedAt(TimeSpan now, NodeId? dead = null)
    {
        var peers = new List<NodeId>();
        while (_schedule.Next(now, peer => peer != dead, _running) is { } next)
        {
            peers.Add(next.Peer);
            _schedule.Exchanged(next);
            _schedule.Ended(next, succeeded: true, now);
        }

        return peers;
    }

    /// <summary>Starts comparisons until there is no room for another, and ends none.</summary>
    private List<RepairTarget> StartAll()
    {
        List<RepairTarget> started = [];
        while (Next(At(0)) is { } next)
        {
            started.Add(next);
            var part = new RepairPart("ks", next.Table.Name, next.Peer, new ExchangeFigures());
            _running.Add(new Comparison(next, _schedule.ClassOf(next), null, part, Task.CompletedTask));
        }

        return started;
    }

    private RepairTarget? Next(TimeSpan now) => _schedule.Next(now, static _ => true, _running);

    private void Update(TimeSpan now, params RepairTarget[] targets) => _schedule.Update(targets, now);
}
