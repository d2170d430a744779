using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Replica.Reads.Isolation;
using Microsoft.Extensions.Time.Testing;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

/// <summary>A replica answers each read from one state, and holds that state if the coordinator asks for it.</summary>
public sealed class ReadIsolationTests
{
    private static readonly Guid Id = new(1, 0, 0, new byte[8]);
    private static readonly ReadCommand ByKey = ReplicaFixture.Single("a", Only(1), Only(2));
    private static readonly ReadCommand LiveRows = new()
    {
        Table = ReplicaFixture.Table, NowSeconds = 1, PartitionKey = ByKey.PartitionKey, Token = ByKey.Token, Slices = [RowSlice.All],
        Limit = 9, IsLiveOnly = true,
    };

    private readonly ReplicaFixture _replica = new();

    /// <summary>The batch commits before each of the read's steps in turn, as it can on the commit thread.</summary>
    [Theory]
    [InlineData("rows by key")]
    [InlineData("two slices")]
    [InlineData("partition")]
    [InlineData("resumed token range")]
    public void A_batch_that_commits_during_a_read_is_seen_whole_or_not_at_all(string read)
    {
        var command = read switch
        {
            "rows by key" => ByKey,
            "two slices" => ReplicaFixture.Single("a", Slice(0, 2), Slice(2, 9)),
            "partition" => ReplicaFixture.Single("a", RowSlice.All),
            _ => new ReadCommand
            {
                Table = ReplicaFixture.Table, NowSeconds = 1, Token = Token.Minimum, EndToken = new Token(long.MaxValue),
                ResumeAfter = new ResumePoint(ByKey.Token, ByKey.PartitionKey!.Value, RowKey(0)), Slices = [RowSlice.All],
                WithStatic = true, Limit = 9,
            },
        };
        for (var step = 1; step <= 3; step++)
        {
            var replica = new ReplicaFixture();
            replica.Apply("a", (EntryKey.Static.ToArray(), Value(1, "old")), (RowKey(1), Value(1, "old")));
            var before = replica.ReadUnremembered(command, ReadRequestHead.Data);
            var left = step;
            replica.Disk.IsDamaged = (_, _) =>
            {
                if (--left == 0)
                {
                    replica.Apply(
                        "a", (EntryKey.Header.ToArray(), Deletion(2)), (EntryKey.Static.ToArray(), Value(3, "new")),
                        (RowKey(2), Value(3, "new")));
                }

                return false;
            };

            var during = replica.ReadRaw(ReplicaFixture.Request(command, ReadRequestHead.Data)).Body;

            var after = replica.ReadUnremembered(command, ReadRequestHead.Data);
            Assert.NotEqual(before, after);
            Assert.True(during.SequenceEqual(before) || during.SequenceEqual(after), $"part of a batch before step {step}");
        }
    }

    [Fact]
    public void A_held_snapshot_shows_its_state_until_it_is_released()
    {
        _replica.Apply("a", (RowKey(1), Value(1, "old")));
        var before = _replica.ReadUnremembered(ByKey, ReadRequestHead.Data);
        Assert.Equal(ReplyStatus.Ok, Hold());

        _replica.Apply("a", (RowKey(1), Deletion(2)), (RowKey(2), Value(2, "new")));
        Assert.Equal(2, _replica.Read(ByKey).Partitions[0].Rows.Count);
        Assert.Equal(before, ReadHeld().Body);

        _replica.Release(Id);
        Assert.Equal(ReplyStatus.Failed, ReadHeld().Status);
    }

    [Fact]
    public void A_held_snapshot_ends_with_the_timeout_of_its_read()
    {
        Hold();
        _replica.Time.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(ReplyStatus.Ok, ReadHeld().Status);

        _replica.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ReplyStatus.Failed, ReadHeld().Status);
    }

    [Fact]
    public void Too_many_held_snapshots_are_refused_and_closing_releases_all()
    {
        var snapshots = new ReadSnapshots(_replica.Engine, _replica.Notes, new StoppedTimers());
        Assert.Equal(Limits.HeldSnapshotsMax, Enumerable.Range(0, Limits.HeldSnapshotsMax + 1).Count(id => Acquires(LiveRows, id)));
        Assert.True(Acquires(ByKey, 0));

        snapshots.Close();
        Assert.False(Acquires(ByKey, 0));
        Assert.False(Acquires(LiveRows, 0));

        bool Acquires(ReadCommand command, int id)
        {
            var request = ReplicaFixture.Request(command, ReadRequestHead.Data, new Guid(id, 0, 0, new byte[8]));
            return snapshots.TryAcquire(new ReadCommandReader(request.AsSpan(1)), default, deadline: long.MaxValue) is not null;
        }
    }

    private ReplyStatus Hold()
    {
        var deadline = _replica.Time.GetTimestamp() + (5 * _replica.Time.TimestampFrequency);
        return _replica.ReadRaw(ReplicaFixture.Request(LiveRows, ReadRequestHead.Data, Id), deadline).Status;
    }

    private (ReplyStatus Status, byte[] Body) ReadHeld() => _replica.ReadRaw(ReplicaFixture.Request(ByKey, ReadRequestHead.Data, Id));

    /// <summary>
    /// A time provider whose timers never fire. Each gets its own fake clock, since one clock takes quadratic time for many timers.
    /// </summary>
    private sealed class StoppedTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new FakeTimeProvider().CreateTimer(callback, state, dueTime, period);
    }
}
