using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Repair.Schedule;

namespace Coterie.Repair.Tests;

public sealed class RestingPairsTests
{
    private static readonly PairMarks Marks = new(1, 10, 2, 20);
    private static readonly TimeSpan Now = TimeSpan.FromHours(1);

    private readonly IdlePairs _pairs = new();
    private readonly RepairTarget _target;

    public RestingPairsTests()
    {
        var view = new RepairTargetTests.View(RepairTargetTests.Cluster(2, 2));
        _target = RepairTarget.DrivenBy(view.Current.Nodes.Keys.Min(), view.Current, new ReplicaMaps(view, "dc1"))[0];
    }

    [Fact]
    public void A_pair_becomes_idle_after_three_exchanges_without_work()
    {
        Exchange(2);
        Assert.False(_pairs.IsAtRest(_target, Marks, Now));
        Exchange(1);
        Assert.True(_pairs.IsAtRest(_target, Marks, Now));
    }

    [Fact]
    public void A_write_or_restart_on_either_side_ends_the_idle_state()
    {
        Exchange(3);
        Assert.False(_pairs.IsAtRest(_target, Marks with { Mine = 11 }, Now));
        Assert.False(_pairs.IsAtRest(_target, Marks with { Theirs = 21 }, Now));
        Assert.False(_pairs.IsAtRest(_target, Marks with { MyStart = 3 }, Now));
        Assert.False(_pairs.IsAtRest(_target, Marks with { TheirStart = 3 }, Now));
        Assert.False(_pairs.IsAtRest(_target, null, Now));
    }

    [Fact]
    public void A_difference_or_changed_marks_reset_the_idle_count()
    {
        Exchange(3);
        _pairs.Exchanged(_target, Marks, hadNothingToDo: false, Now);
        Exchange(2);
        Assert.False(_pairs.IsAtRest(_target, Marks, Now));

        Exchange(1);
        _pairs.Exchanged(_target, Marks with { Mine = 11 }, hadNothingToDo: true, Now);
        Assert.False(_pairs.IsAtRest(_target, Marks with { Mine = 11 }, Now));
    }

    [Fact]
    public void An_idle_pair_is_compared_again_after_a_tenth_of_gc_grace()
    {
        Exchange(3);
        var tenth = _target.Table.Options.GcGrace / 10;
        Assert.True(_pairs.IsAtRest(_target, Marks, Now + tenth - TimeSpan.FromSeconds(1)));
        Assert.False(_pairs.IsAtRest(_target, Marks, Now + tenth));
    }

    [Fact]
    public void A_pair_has_marks_only_for_tables_that_both_sides_report()
    {
        var mine = new TableMarks(1, new Dictionary<uint, long> { [7] = 10, [8] = 11 });
        var theirs = TableMarks.Read(new TableMarks(2, new Dictionary<uint, long> { [7] = 20 }).ToBytes());
        Assert.Equal(Marks, PairMarks.Of(7, mine, theirs));
        Assert.Null(PairMarks.Of(8, mine, theirs));
        Assert.Null(PairMarks.Of(7, mine, null));
        Assert.Null(PairMarks.Of(7, null, theirs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_pair_rests_for_a_tenth_of_the_shortest_grace_period_or_of_the_time_between_early_sweeps(bool sweepsEarly)
    {
        var options = sweepsEarly
            ? TableOptions.Default with { SweepExpired = ExpirySweep.Early }
            : TableOptions.Default with { GcGrace = TimeSpan.Zero };
        var target = _target with { Table = new TableSchema("ks", "a", Guid.Empty, _target.Table.StorageId, [], options) };
        var tenth = (sweepsEarly ? DeletionRules.EarlyStepOf(options) : DeletionRules.GraceMin) / 10;
        Exchange(3);

        Assert.True(_pairs.IsAtRest(target, Marks, Now + tenth - TimeSpan.FromSeconds(1)));
        Assert.False(_pairs.IsAtRest(target, Marks, Now + tenth));
    }

    private void Exchange(int times)
    {
        for (var i = 0; i < times; i++)
        {
            _pairs.Exchanged(_target, Marks, hadNothingToDo: true, Now);
        }
    }
}
