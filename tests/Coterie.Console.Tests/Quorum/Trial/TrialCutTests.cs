using Coterie.Processes.Fixtures;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Quorum.Trial;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

/// <summary>Tests the trial that cuts a node off: its plan, and that the cut ends whatever happens.</summary>
public sealed class TrialCutTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Node _node = new();

    [Fact]
    public void One_node_takes_the_writes_and_the_others_of_its_data_centre_take_the_reads()
    {
        var plan = TrialPlan.MakeWithCut(Trials.Nodes("dc1", "dc1", "dc1", "dc1", "dc2", "dc2"), DateTimeOffset.UnixEpoch, out _)!;
        Assert.Equal("N = 4, W = ONE, R = ONE", TrialSentence.Setting(plan.Question));
        Assert.Equal(("node4", "node4"), (plan.CutOff, Assert.Single(plan.Writers).Name));
        Assert.Equal(["node1", "node2", "node3"], plan.Readers.Select(static node => node.Name));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void A_cluster_with_too_few_or_too_many_nodes_is_refused(int nodes)
    {
        Assert.Null(TrialPlan.MakeWithCut(Trials.Nodes([.. Enumerable.Repeat("dc1", nodes)]), DateTimeOffset.UnixEpoch, out var problem));
        Assert.Equal("This needs a data centre with 2 to 9 nodes.", problem);
    }

    [Fact]
    public async Task The_cut_ends_when_the_work_is_stopped()
    {
        await Assert.ThrowsAsync<OperationCanceledException>(() => Cut().DuringAsync(static () => throw new OperationCanceledException()));
        Assert.Equal(LabProcess.Running, _node.State);
    }

    [Fact]
    public async Task The_cut_ends_when_only_the_answer_to_its_request_is_lost()
    {
        _node.LosesAnswer = true;
        await Assert.ThrowsAsync<IOException>(() => Cut().DuringAsync(static () => Task.CompletedTask));
        Assert.Equal(LabProcess.Running, _node.State);
    }

    [Theory]
    [InlineData(LabProcess.CutOff, LabProcess.Running)]
    [InlineData(LabProcess.Dead, LabProcess.Dead)]
    public async Task A_node_that_does_not_answer_is_asked_until_it_is_connected_or_dead(LabProcess later, LabProcess last)
    {
        var cut = Cut();
        var during = cut.DuringAsync(() => Task.FromResult(_node.State = LabProcess.Paused));
        Assert.StartsWith("node3 is not connected yet", cut.Problem, StringComparison.Ordinal);

        _node.State = later;
        await Until.TrueAsync("the cut has ended", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return during.IsCompletedSuccessfully;
        });
        Assert.Equal((last, null), (_node.State, cut.Problem));
    }

    private TrialCut Cut() => new(_node, "node3", _time);

    private sealed class Node : ILabNodes
    {
        public LabProcess State { get; set; }

        public bool LosesAnswer { get; set; }

        public IReadOnlyList<ConsoleNode> Places => [];

        public LabProcess StateOf(string name) => State;

        public Task DoAsync(string name, LabAction action, CancellationToken cancellationToken)
        {
            var answers = State is not (LabProcess.Paused or LabProcess.Dead);
            State = !answers ? State : action == LabAction.CutOff ? LabProcess.CutOff : LabProcess.Running;
            return answers && !(LosesAnswer && action == LabAction.CutOff) ? Task.CompletedTask : throw new IOException("no answer");
        }
    }
}
