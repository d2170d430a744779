using Coterie.Tools.Lab;

namespace Coterie.Tools.Tests.Lab;

public sealed class LabRequestsTests
{
    private static readonly LabRound[] Faults = [new(1, "a", At(10), At(25), At(26)), new(2, "b", At(30), At(45), At(46))];

    [Theory]
    [InlineData(1, "a", 1, 0)]
    [InlineData(1, null, 1, 0)]
    [InlineData(9, "a", 0, 0)]
    [InlineData(14, "b", 1, 0)]
    [InlineData(14, null, 1, 0)]
    [InlineData(15, "a", 0, 0)]
    [InlineData(15, "b", 1, 1)]
    [InlineData(31, "a", 1, 0)]
    [InlineData(36, "a", 1, 1)]
    public void A_failed_request_is_judged_by_the_latest_fault_before_its_end(int due, string? node, int elsewhere, int late)
    {
        var good = new LabWrite(0, At(20), At(21), LabOutcome.Acknowledged, null);
        var bad = new LabWrite(1, At(due), At(due + 2), LabOutcome.Unknown, "timeout", node);

        Assert.Equal(new LabRequests(2, 1, 1, 0, elsewhere, late), LabRequests.Of([good, bad], [good], Faults));
        Assert.Equal(new LabRequests(1, 2, 0, 1, elsewhere, late), LabRequests.Of([good], [good, bad], Faults));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}
