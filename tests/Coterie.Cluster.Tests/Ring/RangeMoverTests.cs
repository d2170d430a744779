using System.Buffers;
using System.Net;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Microsoft.Extensions.Time.Testing;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests which step of a move is proposed, and when. The mover has the default options, so it checks once a second.</summary>
public sealed class RangeMoverTests : IMessenger, IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly TestCluster _cluster = new();
    private readonly List<Exception> _failures = [];

    /// <summary>The replies of the nodes that are not ready. All others that are up report that they are.</summary>
    private readonly Dictionary<NodeId, (ReplyStatus Status, RingProgress Progress)> _replies = [];

    private RangeMover? _mover;

    private RingProgress Ready => new(_cluster.Current.Ring.Epoch, 1, 0);

    [Fact]
    public void A_cluster_at_rest_gets_no_proposal()
    {
        Start(3, new SimpleStrategy(3));
        Assert.Equal("", Run(20));
    }

    [Fact]
    public void A_join_waits_for_further_changes_and_then_stays_in_each_step_for_the_least_time()
    {
        Start(3, new SimpleStrategy(3));
        _cluster.Apply(new AddNode(Node(4)));
        Assert.Equal(("", "Begin"), (Run(5), Run(1)));
        Assert.Equal(("", "Join"), (Run(3), Run(1)));
        Assert.Equal(("", "Finish"), (Run(3), Run(1)));
        Assert.NotEmpty(_cluster.Current.Nodes[Id(4)].Tokens);
    }

    [Fact]
    public void Only_the_first_live_member_moves_ranges()
    {
        Start(3, self: 2);
        _cluster.Apply(new AddNode(Node(4)));
        Assert.Equal("", Run(20));
        _cluster.Down.Add(Id(1));
        Assert.Equal("Begin", Run(6));
    }

    [Fact]
    public void Any_member_records_once_that_it_was_started_in_another_rack()
    {
        Start(3, self: 2, rack: "r2");
        Assert.Equal("ChangeRack", Run(20));
        Assert.Equal("r2", _cluster.Current.Ring.Racks[Id(2)]);
    }

    [Fact]
    public void A_move_is_cancelled_if_a_node_that_was_to_get_tokens_is_removed()
    {
        BeginJoinOfNode4();
        _cluster.Apply(new RemoveNode(Id(4), IsGone: false));
        Assert.Equal("Cancel", Run(1));
    }

    [Theory]
    [InlineData(ReplyStatus.Ok, 1, 0)]
    [InlineData(ReplyStatus.Ok, 0, 1)]
    [InlineData(ReplyStatus.Failed, 0, 0)]
    public void A_step_waits_until_the_new_replica_reports_all_rows_of_this_step(ReplyStatus status, int unready, int epochsBehind)
    {
        BeginJoinOfNode4();
        _replies[Id(4)] = (status, new RingProgress(new Epoch(Ready.Ring.Value - epochsBehind), 1, unready));
        Assert.Equal("", Run(20));
        _replies.Clear();
        Assert.Equal("Join", Run(1));
    }

    [Fact]
    public void The_joint_step_goes_back_once_a_new_replica_has_been_down_for_the_longest_wait()
    {
        BeginJoinOfNode4();
        Assert.Equal("Join", Run(4));
        _cluster.Down.Add(Id(4));
        Assert.Equal(("", "GoBack"), (Run(5), Run(1)));
    }

    [Fact]
    public void Ranges_that_need_a_node_are_held_back_only_after_a_long_absence()
    {
        BeginJoinOfNode4();
        _cluster.Down.Add(Id(3));
        Assert.Equal(("", "Hold"), (Run(30), Run(1)));
        Assert.Equal([Id(3)], _cluster.Current.Ring.Change!.Absent);
    }

    [Fact]
    public void The_long_absence_of_a_node_that_no_range_needs_holds_nothing_back()
    {
        Start(3, new SimpleStrategy(3));
        _cluster.Apply(new AddNode(Node(5)));
        _cluster.Down.Add(Id(5));
        Assert.Equal("", Run(40));
        _cluster.Apply(new AddNode(Node(4)));
        Assert.Equal("Begin", Run(6));

        _cluster.Down.Add(Id(3));

        Assert.Equal("", Run(20));
    }

    [Fact]
    public void Ranges_that_were_held_back_move_only_when_their_replica_is_back()
    {
        Start(3, new SimpleStrategy(1));
        _cluster.Down.Add(Id(3));
        _cluster.Apply(new AddNode(Node(4)));
        Assert.Equal("Begin Hold Join Finish", Run(60));
        Assert.True(_cluster.Current.Ring.IsHoldingBack);

        _cluster.Down.Clear();
        Assert.Equal("Begin Join Finish", Run(20));
        Assert.False(_cluster.Current.Ring.IsMoving);
    }

    [Theory]
    [InlineData(12, "Begin Hold Join Finish", "Begin Join Finish")]
    [InlineData(11, "Begin Hold", "Join Finish Begin Join Finish")]
    public void An_absent_node_becomes_a_replica_only_when_it_is_back(ushort level, string meanwhile, string afterwards)
    {
        Start(3, new SimpleStrategy(1));
        _cluster.Current = _cluster.Current with { FormatLevel = new(level) };
        _cluster.Down.Add(Id(3));
        _cluster.Apply(new AlterKeyspace("k", false, new SimpleStrategy(3), null, null));
        Assert.Equal(meanwhile, Run(90));

        _cluster.Down.Clear();
        Assert.Equal(afterwards, Run(40));
        Assert.False(_cluster.Current.Ring.IsMoving);
    }

    [Fact]
    public void A_rack_changes_while_a_member_is_down()
    {
        Start(3);
        _cluster.Down.Add(Id(3));
        _cluster.Apply(new ChangeRack(Id(2), "r2"));
        Assert.Equal("Begin Join Finish", Run(20));
    }

    [Fact]
    public void A_change_of_replication_begins_while_a_member_is_down_if_some_ranges_do_not_need_it()
    {
        Start(4, new SimpleStrategy(2));
        _cluster.Down.Add(Id(4));
        _cluster.Apply(new AlterKeyspace("k", false, new SimpleStrategy(3), null, null));
        Assert.Equal("Begin", Run(6));
    }

    [Fact]
    public void A_change_of_replication_that_moves_no_range_still_takes_effect()
    {
        Start(3, new SimpleStrategy(3));
        _cluster.Apply(new AlterKeyspace("k", false, TestStrategies.Topology(("dc1", 3)), null, null));
        Assert.Equal("Begin Join Finish", Run(20));
        Assert.IsType<NetworkTopologyStrategy>(_cluster.Current.Keyspaces["k"].Replication);
    }

    [Fact]
    public void A_new_node_that_is_down_gets_no_tokens_and_does_not_delay_another_join()
    {
        Start(1, new SimpleStrategy(3));
        _cluster.Apply(new AddNode(Node(2)));
        _cluster.Apply(new AddNode(Node(3)));
        _cluster.Down.Add(Id(3));
        Assert.Equal("Begin", Run(6));
        Assert.Equal([Id(1), Id(2)], _cluster.Current.Ring.Change!.Tokens.Keys);
    }

    [Theory]
    [InlineData(3, "")]
    [InlineData(2, "Begin")]
    public void A_removal_waits_for_a_new_node_that_is_down_only_if_replicas_would_be_missing(int factor, string proposed)
    {
        Start(3, new SimpleStrategy(factor));
        _cluster.Apply(new AddNode(Node(4)));
        _cluster.Apply(new RemoveNode(Id(3), IsGone: false));
        _cluster.Down.Add(Id(4));
        Assert.Equal(proposed, Run(6));
    }

    [Fact]
    public void A_member_becomes_a_voter_only_once_it_has_answered()
    {
        Start(4);
        _cluster.Current = _cluster.Current with { Voters = _cluster.Current.Voters.Remove(Node(4).PeerAddress) };
        _replies[Id(4)] = (ReplyStatus.Timeout, Ready);
        Assert.Equal("", Run(5));
        _replies.Clear();
        Assert.Equal("SetVoter", Run(5));
        Assert.Contains(Node(4).PeerAddress, _cluster.Current.Voters);
    }

    public ValueTask DisposeAsync() => _mover?.DisposeAsync() ?? default;

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        var (status, progress) = _replies.GetValueOrDefault(target, (ReplyStatus.Ok, Ready));
        var reply = new ArrayBufferWriter<byte>();
        progress.Write(reply);
        sink.OnReply(slot, _cluster.IsAlive(target) ? status : ReplyStatus.Unreachable, reply.WrittenSpan);
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    private void BeginJoinOfNode4()
    {
        Start(3, new SimpleStrategy(3));
        _cluster.Apply(new AddNode(Node(4)));
        Assert.Equal("Begin", Run(6));
    }

    private void Start(int nodes, ReplicationStrategy? replication = null, int self = 1, string rack = "r1")
    {
        var context = new ClusterContext
        {
            Self = Id(self),
            Messenger = this,
            Metadata = _cluster.Form(nodes, replication),
            CatchUpAsync = static () => default,
            Maps = new ReplicaMaps(_cluster, "dc1"),
            Liveness = _cluster,
            Time = _time,
            Receipts = new(_time),
            Ids = null!,
        };
        _mover = new RangeMover(context, rack, _cluster.ProposalsOf(self), new RingOptions());
        _mover.Start(_time, _failures.Add);
    }

    /// <summary>Lets the time pass, and returns the names of the changes that were proposed meanwhile. None may be refused.</summary>
    private string Run(int seconds)
    {
        _cluster.Proposed.Clear();
        for (var second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Empty(_failures);
        Assert.DoesNotContain(_cluster.Logged, static line => line.StartsWith("The ring could not be changed", StringComparison.Ordinal));
        return string.Join(' ', _cluster.Proposed.Select(static change => change switch
        {
            BeginRingChange => "Begin",
            HoldRangesBack => "Hold",
            StepRingChange step => step.Move.ToString(),
            _ => change.GetType().Name,
        }));
    }
}
