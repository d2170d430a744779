using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Tests.Staleness;

public sealed class ReceiptsTests
{
    private static readonly StorageId Table = new(7);
    private static readonly NodeId Peer = Node(2);
    private static readonly ReplicaGroup Group = new([Node(1), Peer, Node(3)], []);

    private readonly TwoClocks _clocks = new();

    [Theory]
    [InlineData(5, 3_600, 3_600)] // The machine was suspended.
    [InlineData(90, -3_600, 90)] // The wall clock was set back.
    public void An_age_is_the_greater_of_what_the_two_clocks_say(int monotonic, int wall, int expected)
    {
        var receipts = WithReceiptOf(Group);

        (_clocks.Monotonic, _clocks.Wall) = (TimeSpan.FromSeconds(monotonic), TimeSpan.FromSeconds(wall));

        Assert.Equal(TimeSpan.FromSeconds(expected), receipts.AgeOf(Table, Group, Peer, receipts.Now));
    }

    [Theory]
    [InlineData(RingStep.Filling, true)]
    [InlineData(RingStep.Joint, false)]
    public void The_joint_step_of_a_move_has_no_receipts(RingStep step, bool isKnown)
    {
        var moving = Group with { Step = step };

        Assert.Equal(isKnown, WithReceiptOf(moving).AgeOf(Table, moving, Peer, default) is not null);
    }

    [Fact]
    public void A_receipt_does_not_hold_for_ranges_that_have_moved() =>
        Assert.Null(WithReceiptOf(Group).AgeOf(Table, new([Node(1), Peer, Node(4)], []), Peer, default));

    private static NodeId Node(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private Receipts WithReceiptOf(ReplicaGroup group)
    {
        var receipts = new Receipts(_clocks);
        receipts.Add(Table, group, Peer, receipts.Now, mark: 0);
        return receipts;
    }

    private sealed class TwoClocks : TimeProvider
    {
        public TimeSpan Monotonic { get; set; }

        public TimeSpan Wall { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Monotonic.Ticks;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + Wall;
    }
}
