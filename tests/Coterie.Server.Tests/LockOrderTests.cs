using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Threading;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests;

/// <summary>Reproduces the lock order of the 0.9.0 deadlock without blocking: the Raft message batcher sent under its lock, and a failed connection took a
/// group's lock on the same thread.</summary>
public sealed class LockOrderTests
{
    [Fact]
    public void A_cycle_is_found_on_one_thread()
    {
        TrackedLock group = new("PlantedGroup.cs", "Gate"), otherGroup = new("PlantedGroup.cs", "Gate"), batcher = new("PlantedBatcher.cs", "_gate"), link = new("PlantedLink.cs", "_lock");
        Nest(group, batcher);
        Nest(batcher, link);
        Nest(group, group);

        Assert.EndsWith("PlantedGroup.Gate is taken under PlantedBatcher._gate, and PlantedBatcher._gate is taken under PlantedGroup.Gate", Violation(() => Nest(batcher, otherGroup)), StringComparison.Ordinal);
        Assert.Contains("a cycle of locks", Violation(() => Nest(link, group)), StringComparison.Ordinal);
        Assert.Contains("a cycle of locks", Violation(() => Nest(group, otherGroup)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_that_is_sent_under_a_lock_is_found_although_no_connection_fails()
    {
        await using var cluster = await TestCluster.StartAsync();
        var (node, batcher) = (cluster.Nodes[0], new TrackedLock("PlantedBatcher.cs", "_gate"));

        Assert.EndsWith("Send runs callbacks while the lock PlantedBatcher._gate is held", Violation(SendUnderLock), StringComparison.Ordinal);

        void SendUnderLock()
        {
            using (batcher.Enter())
            {
                node.Messenger!.Send(node.Id, Verb.Raft, [], TimeSpan.FromSeconds(1), new ReplyQueue(1), 0);
            }
        }
    }

    private static void Nest(TrackedLock outer, TrackedLock inner)
    {
        using (outer.Enter())
        {
            inner.Enter().Dispose();
        }
    }

    private static string Violation(Action planted)
    {
        var violation = Assert.Throws<BrokenInvariantException>(planted);
        Assert.True(LockOrder.Violations.TryRemove(violation, out _));
        return violation.Message;
    }
}
