using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Recovery;

public sealed class VoteRecoveryTests
{
    [Fact]
    public void A_voter_whose_disk_fills_as_its_loss_is_recorded_votes_again_once_there_is_space() => Script.Run(new(), static script =>
    {
        var node = script.Cluster.Nodes[2];
        script.Wait(5);
        var before = script.Cluster.Newest.Epoch;
        node.LoseStore();
        node.Start();
        script.Await(() => node.LastMetadata.Epoch > before);
        node.Disk.NoSpace = true;
        script.Wait(5);
        Assert.False(node.Node!.HasRecoveredVotes);

        node.Disk.NoSpace = false;

        script.Await(() => node.Node.HasRecoveredVotes);
        Assert.Equal(before.Next, script.Cluster.Newest.Epoch);
    });
}
