using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Coordinator.Tests.Contention;

public sealed class WaitQueueHandlerTests : IReplyChannel
{
    private const ulong Leaving = ulong.MaxValue;

    private static readonly NodeId Sender = new(new Guid(1, 0, 0, new byte[8]));

    private readonly FakeTimeProvider _time = new();
    private readonly WaitQueueHandler _host;
    private readonly List<string> _answers = [];

    public WaitQueueHandlerTests() => _host = new WaitQueueHandler(_time, new TestCluster().Context.Distances);

    [Fact]
    public void Each_queue_grants_its_lock_in_arrival_order_and_skips_waiters_that_left()
    {
        Join(1);
        Join(2);
        Join(3, queue: 9);
        Join(4);
        Join(5);
        Assert.Equal(["1 Ok", "3 Ok"], _answers);

        Leave(2);
        Leave(1);
        Assert.Equal(["1 Ok", "3 Ok", "4 Ok after a wait"], _answers);
    }

    [Fact]
    public void An_unreleased_lock_expires_and_so_does_a_waiter_whose_request_timed_out()
    {
        Join(1);
        Join(2, patienceSeconds: 1);
        Join(3);
        _time.Advance(TimeSpan.FromSeconds(1));
        Join(4);
        Assert.Equal(["1 Ok", "3 Ok after a wait"], _answers);
    }

    [Fact]
    public void A_full_queue_replies_overloaded_at_once()
    {
        for (var number = 0; number <= Limits.WaitQueueEntriesMax; number++)
        {
            Join(number);
        }

        Assert.Equal(["0 Ok", $"{Limits.WaitQueueEntriesMax} Overloaded"], _answers);
    }

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (requestId != Leaving)
        {
            _answers.Add($"{requestId} {status}{(body.IsEmpty ? "" : " after a wait")}");
        }
    }

    private void Join(int number, ulong queue = 7, int patienceSeconds = 5) => _host.Handle(
        new Request(Sender, Verb.WaitQueueJoin, new WaitQueueTicket(queue, number).ToBytes(), _time.GetTimestamp() + (patienceSeconds * _time.TimestampFrequency), new ReplyTo(this, (ulong)number)));

    private void Leave(int number) => _host.Handle(new Request(Sender, Verb.WaitQueueLeave, new WaitQueueTicket(7, number).ToBytes(), long.MaxValue, new ReplyTo(this, Leaving)));
}
