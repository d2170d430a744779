using System.Collections.Concurrent;
using Coterie.Clients.Cql;
using Coterie.Model.Ids;
using Coterie.Tools.Copy;

namespace Coterie.Tools.Tests.Copy;

public sealed class RowSenderTests
{
    private const int Overloaded = 0x1001;

    private readonly List<string> _refused = [];

    [Fact]
    public async Task A_row_is_retried_if_the_cluster_is_overloaded()
    {
        var writer = new Writer(static (_, attempt) => attempt < 4 ? new CqlErrorException(Overloaded, "busy") : null);
        using var sender = Sender(writer, new ImportOptions());
        await sender.SendAsync(Row(1));
        await sender.SendAsync(Row(2));
        await sender.DrainAsync();
        Assert.Equal((2, null, 0), (sender.Written, sender.Failure, _refused.Count));
    }

    [Fact]
    public async Task A_row_that_the_server_refuses_does_not_hold_up_the_others()
    {
        using var sender = Sender(new Writer(static (row, _) => row.Line == 1 ? new CqlErrorException(CqlErrorException.Invalid, "too long") : null), new ImportOptions());
        await sender.SendAsync(Row(1));
        await sender.SendAsync(Row(2));
        await sender.DrainAsync();
        Assert.Equal((1, null, "1: too long"), (sender.Written, sender.Failure, Assert.Single(_refused)));
    }

    [Fact]
    public async Task The_sender_gives_up_when_no_node_answers()
    {
        using var sender = Sender(new Writer(static (_, _) => new IOException("gone")), new ImportOptions { AttemptsMax = 3 });
        await sender.SendAsync(Row(1));
        await sender.DrainAsync();
        Assert.Equal((0, "gone", 0), (sender.Written, sender.Failure, _refused.Count));
    }

    [Fact]
    public async Task Rows_in_flight_stay_within_the_limit()
    {
        var writer = new Writer(static (_, _) => null) { Held = new TaskCompletionSource() };
        using var sender = Sender(writer, new ImportOptions { InFlightMax = 2 });
        await sender.SendAsync(Row(1));
        await sender.SendAsync(Row(2));
        var third = sender.SendAsync(Row(3));
        Assert.False(third.IsCompleted);
        writer.Held.SetResult();
        await third;
        await sender.DrainAsync();
        Assert.Equal(3, sender.Written);
    }

    [Fact]
    public async Task No_batch_holds_conflicting_writes_to_one_cell()
    {
        var writer = new Writer(static (_, _) => null);
        using var sender = Sender(writer, new ImportOptions());
        foreach (var (line, token, key, statics) in ((int, long, int, int)[])[(1, 7, 1, 1), (2, 7, 2, 1), (3, 7, 1, 1), (4, 7, 4, 2), (5, 8, 5, 1)])
        {
            await sender.SendAsync(Row(line) with { Place = new RowPlace(new Token(token), key, statics) });
        }

        await sender.DrainAsync();
        Assert.Equal(["1 2", "3", "4 5"], writer.Taken);
        Assert.Equal(5, sender.Written);
    }

    [Fact]
    public async Task The_rows_of_a_refused_batch_are_retried_individually()
    {
        var writer = new Writer(static (row, _) => row.Line == 2 ? new CqlErrorException(CqlErrorException.Invalid, "too long") : null);
        using var sender = Sender(writer, new ImportOptions());
        for (var line = 1; line <= 64; line++)
        {
            await sender.SendAsync(Row(line));
        }

        await sender.DrainAsync();
        Assert.Equal((63, "2: too long"), (sender.Written, Assert.Single(_refused)));
        Assert.Equal(string.Join(' ', Enumerable.Range(33, 32)), writer.Taken[^1]);
    }

    [Fact]
    public async Task In_a_leader_based_keyspace_batches_are_single_partition_and_sequential_per_partition()
    {
        var writer = new Writer(static (_, _) => null) { Held = new TaskCompletionSource() };
        using var sender = Sender(writer, new ImportOptions(), isLeaderBased: true);
        foreach (var (line, token, key) in ((int, long, int)[])[(1, 5, 1), (2, 5, 2), (3, 5, 1), (4, 9, 4)])
        {
            await sender.SendAsync(Row(line) with { Place = new RowPlace(new Token(token), key, StaticHash: 0) });
        }

        var drained = sender.DrainAsync();
        Assert.Equal(["1 2", "4"], writer.Asked);
        writer.Held.SetResult();
        await drained;
        Assert.Equal(["1 2", "4", "3"], writer.Asked);
    }

    [Fact]
    public async Task With_server_timestamps_a_batch_waits_for_one_that_ends_in_its_partition()
    {
        var writer = new Writer(static (_, _) => null) { Held = new TaskCompletionSource() };
        using var sender = new RowSender(writer, new ImportOptions(), new CopyTable("k", "t", []) { HasServerTimestamps = true }, static (_, _) => { }, new ImmediateTime());
        foreach (var (line, key) in ((int, long)[])[(1, 4), (2, 5), (3, 5), (4, 9)])
        {
            await sender.SendAsync(Row(line) with { Place = Row(key).Place });
        }

        var drained = sender.DrainAsync();
        Assert.Equal(["1 2"], writer.Asked);
        writer.Held.SetResult();
        await drained;
        Assert.Equal(["1 2", "3 4"], writer.Asked);
    }

    [Fact]
    public async Task A_rate_limit_spaces_the_rows()
    {
        var (writer, time) = (new Writer(static (_, _) => null), new ImmediateTime());
        var options = new ImportOptions { RowsPerSecond = 2 };
        using var sender = new RowSender(writer, options, new CopyTable("k", "t", []), static (_, _) => { }, time);
        for (var line = 1; line <= 3; line++)
        {
            await sender.SendAsync(Row(line));
        }

        await sender.DrainAsync();
        Assert.Equal([0.5, 1], time.Waits.Select(static wait => wait.TotalSeconds));
        Assert.Equal(3, sender.Written);
    }

    private static OutgoingRow Row(long line) => new(line, "INSERT", new byte[8], new byte[8], new RowPlace(new Token(line), line, StaticHash: 0));

    private RowSender Sender(IRowWriter writer, ImportOptions options, bool isLeaderBased = false) => new(writer, options, new CopyTable("k", "t", []) { IsLeaderBased = isLeaderBased }, (row, reason) => _refused.Add($"{row.Line}: {reason}"), new ImmediateTime());

    private sealed class Writer(Func<OutgoingRow, int, Exception?> outcome) : IRowWriter
    {
        private readonly Dictionary<long, int> _attempts = [];

        public TaskCompletionSource? Held { get; init; }

        /// <summary>The line numbers of each batch, in order of arrival.</summary>
        public List<string> Asked { get; } = [];

        /// <summary>The line numbers of each accepted batch.</summary>
        public List<string> Taken { get; } = [];

        public async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
        {
            lock (_attempts)
            {
                Asked.Add(string.Join(' ', rows.Select(static row => row.Line)));
            }

            await (Held?.Task ?? Task.CompletedTask);
            lock (_attempts)
            {
                foreach (var row in rows)
                {
                    var attempt = _attempts[row.Line] = _attempts.GetValueOrDefault(row.Line) + 1;
                    if (outcome(row, attempt) is { } problem)
                    {
                        throw problem;
                    }
                }

                Taken.Add(string.Join(' ', rows.Select(static row => row.Line)));
            }
        }
    }

    /// <summary>A clock whose timers fire at once.</summary>
    private sealed class ImmediateTime : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Waits { get; } = [];

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Enqueue(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
