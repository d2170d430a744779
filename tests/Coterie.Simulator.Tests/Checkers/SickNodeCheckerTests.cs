using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Tests.Checkers;

[Quick]
public sealed class SickNodeCheckerTests
{
    private static readonly SickNodeChecker Checker = new(["sick"], TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30));

    [Theory]
    [InlineData("sick", 5, false, RequestEnd.Retryable, "failed before the fault")]
    [InlineData("other", 10, true, RequestEnd.Failed, "failed through a healthy node")]
    [InlineData("other", 14, false, RequestEnd.Failed, null)]
    [InlineData("other", 15, false, RequestEnd.Retryable, "failed through a healthy node")]
    [InlineData("other", 31, false, RequestEnd.Failed, "failed through a healthy node")]
    [InlineData("sick", 11, true, RequestEnd.Invalid, "rejected as invalid")]
    [InlineData("sick", 14, true, RequestEnd.Failed, null)]
    [InlineData("sick", 15, true, RequestEnd.Failed, "neither answered nor refused by the sick node")]
    [InlineData("sick", 15, true, RequestEnd.Retryable, null)]
    [InlineData("sick", 39, true, RequestEnd.Retryable, null)]
    [InlineData("sick", 40, true, RequestEnd.Retryable, "failed after the fault")]
    public void A_failure_is_judged_by_its_node_time_and_error(string node, int sent, bool isPlain, RequestEnd end, string? rule) =>
        Assert.Equal(rule, Checker.Check([Request(node, sent, end, isPlain)]).SingleOrDefault()?.Split(':')[0]);

    [Fact]
    public void Slow_requests_are_reported_together_with_their_times_since_the_fault_began() => Assert.Equal(
        ["slow through a healthy node: read: 2, at 6.00 s via a, 8.00 s via b. The first took 2.00 s: text"],
        Checker.Check([Request("a", 16, RequestEnd.Succeeded), Request("b", 18, RequestEnd.Succeeded)]));

    private static RecordedRequest Request(string node, int sent, RequestEnd end, bool isPlain = false) =>
        new(new RequestClass("read", isPlain), node, TimeSpan.FromSeconds(sent), TimeSpan.FromSeconds(sent + 2), end, "text");
}
