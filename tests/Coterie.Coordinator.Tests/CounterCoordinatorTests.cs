using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Counters;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.Tests;

/// <summary>An increment goes to another replica only if the first applied nothing.</summary>
public sealed class CounterCoordinatorTests : IMessenger
{
    private static readonly RequestOutcome Alone = new(RequestResult.Unavailable, Required: 2, Answered: 1, Failed: 0, DataPresent: false);
    private static readonly RequestOutcome Done = Alone with { Result = RequestResult.Success, Answered = 2 };

    private readonly TestCluster _cluster = new();
    private readonly HashSet<NodeId> _asked = [];
    private RequestOutcome[] _replies = [];

    [Theory]
    [InlineData(RequestResult.Success)]
    [InlineData(RequestResult.Timeout)]
    [InlineData(RequestResult.Failure)]
    public async Task After_a_replica_that_sees_too_few_peers_the_next_one_decides(RequestResult result)
    {
        var second = Done with { Result = result };

        Assert.Equal(second, await IncrementAsync(ConsistencyLevel.Quorum, Alone, second, Done));
        Assert.Equal(2, _asked.Count);
    }

    [Fact]
    public async Task If_every_replica_sees_too_few_peers_the_increment_is_unavailable()
    {
        Assert.Equal(Alone, await IncrementAsync(ConsistencyLevel.Quorum, Alone, Alone, Alone));
        Assert.Equal(3, _asked.Count);
    }

    [Fact]
    public async Task A_coordinator_that_also_sees_too_few_replicas_asks_no_other()
    {
        _cluster.Troubles[2] = Trouble.Dead;
        var refusal = Alone with { Required = 3, Answered = 2 };

        Assert.Equal(refusal, await IncrementAsync(ConsistencyLevel.All, refusal, Done));
        Assert.Single(_asked);
    }

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        var reply = new byte[CountReply.Bytes];
        CountReply.Write(_replies[_asked.Count], reply);
        Assert.True(_asked.Add(target));
        sink.OnReply(slot, ReplyStatus.Ok, reply);
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    private async Task<RequestOutcome> IncrementAsync(ConsistencyLevel level, params RequestOutcome[] replies)
    {
        _replies = replies;
        var coordinator = new CounterCoordinator(_cluster.Context with { Self = TestReplicas.Node(3), Messenger = this });
        return (await coordinator.WriteAsync(_cluster.Request(level, "k", (TestRows.RowKey(1), [0])))).Outcome;
    }
}
