using Coterie.Processes.Fixtures;
using Coterie.Testing;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.WebConsole.Tests.Lab;

public sealed class LabServiceTests
{
    [Fact]
    public async Task A_second_wrong_clock_waits_until_the_readings_of_the_first_have_expired()
    {
        var time = new FakeTimeProvider();
        await using var lab = new LabService(new FakeNodes(), time);
        Assert.Null(await lab.DoAsync("node1", LabAction.WrongClock));
        Assert.Null(await lab.DoAsync("node1", LabAction.FixClock));

        var second = lab.DoAsync("node2", LabAction.WrongClock);

        // A poll of the nodes gives the command time to run.
        await lab.LookAsync();
        Assert.False(second.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.Null(await second);
    }

    [Fact]
    public async Task A_fault_that_failed_is_not_listed_and_a_start_that_failed_leaves_the_last_result()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1 });
        var place = new ConsoleNode("node1", cluster.Nodes[0].ContactPoint, cluster.Nodes[0].AdminAddress);
        await using var lab = new LabService(new FakeNodes { Places = [place], Failing = LabAction.CutOff }, TimeProvider.System);
        Assert.Null(await lab.StartAsync(WorkloadKind.Plain));

        Assert.NotNull(await lab.DoAsync("node1", LabAction.CutOff));
        Assert.Empty(lab.Look().Faults);

        await Until.TrueAsync("a write is acknowledged", () => lab.Look().Leaderless.Acknowledged > 0);
        Assert.Null(await lab.StopAsync());
        await Until.TrueAsync("the check has ended", () => lab.Look().Phase == LabPhase.Done);
        Assert.All(lab.Look().Streams(), static stream => Assert.Equal(stream.Checked!.Total, stream.Checked.Done));
        Assert.Null(await lab.DoAsync("node1", LabAction.Kill));

        Assert.Equal("The writes cannot start: no node is running.", await lab.StartAsync(WorkloadKind.Plain));
        Assert.EndsWith("acknowledged writes are there.", lab.Look().Sentence, StringComparison.Ordinal);
    }
}
