using Coterie.Tools.Lab;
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
}
