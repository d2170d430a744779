using Coterie.Backups;
using Coterie.Backups.Restores;
using Coterie.Host.Tests.Backups;
using Coterie.Model.Ids;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Restores;

/// <summary>Tests how a restore shares three slices among three workers. Each slice has ten rows.</summary>
public sealed class SliceSchedulerTests
{
    private static readonly NodeId Second = Members.Id(2);

    private readonly PauselessTime _time = new();
    private readonly TableSlices _slices = new(default, default, Token.Minimum, count: 3);
    private readonly Team _team = new();
    private readonly List<string> _notes = [];
    private readonly List<long?> _positions = [];

    [Fact]
    public async Task Each_worker_gets_a_slice_and_is_told_of_the_end()
    {
        await RunAsync(static (_, slice) => Done(slice));

        Assert.Equal([.. _team.Members, .. _team.Members], _team.Orders.Select(static order => order.Worker));
        Assert.All(_team.Orders[3..], static order => Assert.Null(order.Slice));
        Assert.Equal((30, 1.0), (_slices.Rows, _slices.Fraction));
    }

    [Theory]
    [InlineData("cannot be reached")]
    [InlineData("it is sick")]
    [InlineData("it makes no progress")]
    public async Task Another_worker_continues_the_slice_and_the_position_waits_for_it(string trouble)
    {
        var answers = 0;
        await RunAsync((worker, slice) => worker == Second ? Troubled() : Done(slice, rows: slice.After == 0 ? 6 : 10));

        Assert.EndsWith(trouble, Assert.Single(_notes), StringComparison.Ordinal);
        Assert.Equal(0, _team.Orders.Last(static order => order.Slice is not null).Slice!.After);
        Assert.Equal(30, _slices.Rows);
        Assert.Equal(1, _positions.Max());

        SliceProgress Troubled()
        {
            _time.Advance(SliceScheduler.StallMax / 4);
            _team.Sick = ++answers > 1 && trouble == "it is sick" ? Second : null;
            return answers > 1 && trouble == "cannot be reached" ? SliceProgress.Failed(trouble) : new SliceProgress(0, 4, 7, []);
        }
    }

    [Fact]
    public async Task A_worker_that_is_sick_for_a_moment_keeps_its_slice()
    {
        var answers = 0;
        await RunAsync((_, slice) =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            _team.Sick = ++answers < 7 ? Second : null;
            return answers < 20 ? new SliceProgress(slice.After, 0, answers, []) : Done(slice);
        });

        Assert.Empty(_notes);
    }

    [Fact]
    public async Task A_slow_worker_keeps_its_slice_while_it_is_active()
    {
        var activity = 0;
        await RunAsync((_, slice) =>
        {
            _time.Advance(SliceScheduler.StallMax);
            return ++activity < 20 ? new SliceProgress(slice.After, 0, activity, []) : Done(slice);
        });

        Assert.Empty(_notes);
    }

    [Fact]
    public async Task A_sick_contact_node_does_all_the_work_if_only_it_can_read_the_backup()
    {
        _team.Sick = Members.Id(1);

        await RunAsync((worker, slice) => worker == _team.Sick ? Done(slice) : SliceProgress.Failed("there is no backup"));

        Assert.Equal((30, 2), (_slices.Rows, _notes.Count));
    }

    [Theory]
    [InlineData(true, "bad")]
    [InlineData(false, "no node can continue the restore. node 3: bad. Run the same command to resume")]
    public async Task A_restore_fails_if_no_worker_can_succeed(bool isFatal, string message)
    {
        var failed = SliceProgress.Failed("bad") with { IsFatal = isFatal };

        var failure = await Assert.ThrowsAnyAsync<BackupException>(() => RunAsync((_, _) => failed));

        Assert.Equal((message, isFatal), (failure.Message, failure is TableRestoreException));
        Assert.Equal(isFatal ? 3 : 9, _team.Orders.Count(static order => order.Slice is null));
    }

    [Fact]
    public async Task A_restore_outlasts_half_a_minute_without_its_store()
    {
        var back = _time.GetUtcNow().AddSeconds(30);

        await RunAsync((_, slice) => _time.GetUtcNow() < back ? SliceProgress.Failed("the store is down") : Done(slice));

        Assert.Equal(30, _slices.Rows);
    }

    private static SliceProgress Done(Slice slice, int rows = 10) => new(slice.End, rows, 0, []);

    private async Task RunAsync(Func<NodeId, Slice, SliceProgress> answer)
    {
        _team.Answer = answer;
        await using var scheduler = new SliceScheduler(_team, _time, _notes.Add);
        await scheduler.RunAsync(_slices, AdvancedAsync, TestContext.Current.CancellationToken);

        Task AdvancedAsync()
        {
            _positions.Add(_slices.Current?.Value);
            Assert.InRange(_positions.Count, 1, 100);
            return Task.CompletedTask;
        }
    }

    /// <summary>A fake clock that advances to the end of each pause at once.</summary>
    private sealed class PauselessTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }

    private sealed class Team : IRestoreTeam
    {
        public IReadOnlyList<NodeId> Members { get; } = [.. Enumerable.Range(1, 3).Select(Backups.Members.Id)];

        public NodeId? Sick { get; set; }

        public Func<NodeId, Slice, SliceProgress> Answer { get; set; } = null!;

        public List<(NodeId Worker, Slice? Slice)> Orders { get; } = [];

        public bool IsHealthy(NodeId worker) => worker != Sick;

        public string LabelOf(NodeId worker) => $"node {worker.ToString()[7]}";

        public Task<SliceProgress> OrderAsync(NodeId worker, Slice? slice, CancellationToken cancellationToken)
        {
            Orders.Add((worker, slice));
            return Task.FromResult(slice is null ? new SliceProgress(0, 0, 0, []) : Answer(worker, slice));
        }
    }
}
