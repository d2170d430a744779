using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests where reads and writes go in each step of a move that raises the replication factor from 2 to 3.</summary>
public sealed class MovingMapTests
{
    private static readonly ReplicaRequirement All = new(RequirementScope.Anywhere, 0) { Share = ReplicaShare.All };

    private readonly TestCluster _cluster = new TestCluster().Form(4, new SimpleStrategy(2));
    private readonly ReplicaMaps _maps;

    /// <summary>A token of the nodes 1 and 2, which node 3 is to get too.</summary>
    private readonly Token _token;

    public MovingMapTests()
    {
        _maps = new ReplicaMaps(_cluster, "dc1");
        _token = _cluster.Current.Nodes[Id(1)].Tokens[0];
        _cluster.Apply(new AlterKeyspace("k", false, new SimpleStrategy(3), null, null));
        Assert.False(Map.IsMoving(_token));
        Begin();
    }

    private ReplicaMap Map => _maps.For("k")!;

    [Fact]
    public void A_replica_that_is_being_filled_gets_writes_but_no_reads()
    {
        Assert.Equal([Id(1), Id(2)], Map.Lookup(_token).Nodes);
        Assert.Equal([Id(1), Id(2), Id(3)], Map.LookupForWrite(_token).Nodes);
        Assert.Equal(2, Map.LookupForWrite(_token).Required(All));
        Assert.True(Map.IsMoving(_token));
    }

    [Fact]
    public void In_the_joint_step_the_new_replica_counts_for_reads_and_writes()
    {
        Step(RingMove.Join);
        Assert.Equal((3, 3), (Map.Lookup(_token).Required(All), Map.LookupForWrite(_token).Required(All)));
        Assert.True(Map.IsMoving(_token));
    }

    [Fact]
    public void Ranges_that_move_between_the_same_replicas_have_the_same_quorums()
    {
        Step(RingMove.Join);
        Assert.True(Map.Lookup(_token).HasSameQuorums(Map.Lookup(_cluster.Current.Nodes[Id(1)].Tokens[1])));
    }

    [Fact]
    public void A_range_that_was_held_back_keeps_the_quorums_of_its_old_replication()
    {
        _cluster.Apply(new HoldRangesBack(_cluster.Current.Ring.Epoch, [Id(3)]));
        _cluster.Apply(new HoldRangesBack(_cluster.Current.Ring.Epoch, [Id(1)]));
        Step(RingMove.Join);
        Step(RingMove.Finish);

        Assert.True(Map.GroupOf(_token)!.IsHeldBack);
        Assert.Equal(2, Map.Lookup(_token).Required(All));
        Assert.Null(Map.Lookup(_token).MajorityByDatacenter);
    }

    [Fact]
    public void A_range_that_gets_only_some_of_its_new_replicas_counts_those()
    {
        _cluster.Apply(new AlterKeyspace("k", false, new SimpleStrategy(4), null, null));
        Begin();
        _cluster.Apply(new HoldRangesBack(_cluster.Current.Ring.Epoch, [Id(4)]));

        Step(RingMove.Join);
        Assert.Equal(3, Map.Lookup(_token).Required(All));
        Step(RingMove.Finish);
        Assert.Equal(3, Map.Lookup(_token).Required(All));
        Assert.Equal(4, Map.LookupForWrite(_token).Count);
    }

    [Fact]
    public void The_joint_step_counts_by_a_new_factor_that_exceeds_the_nodes()
    {
        _cluster.Apply(new AlterKeyspace("k", false, new SimpleStrategy(5), null, null));
        Begin();

        Step(RingMove.Join);

        Assert.Equal(5, Map.Lookup(_token).Required(All));
    }

    private void Begin()
    {
        var tokens = _cluster.Current.Nodes.ToImmutableSortedDictionary(static pair => pair.Key, static pair => pair.Value.Tokens);
        _cluster.Apply(new BeginRingChange(_cluster.Current.Ring.Epoch, tokens));
    }

    private void Step(RingMove move) => _cluster.Apply(new StepRingChange(_cluster.Current.Ring.Epoch, move));
}
