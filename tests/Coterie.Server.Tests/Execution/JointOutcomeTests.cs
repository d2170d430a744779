using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Server.Cql.Execution;

namespace Coterie.Server.Tests.Execution;

public sealed class JointOutcomeTests
{
    private static readonly RequestOutcome Success = new(RequestResult.Success, 2, 2, 0, false);
    private static readonly RequestOutcome Unavailable = new(RequestResult.Unavailable, 2, 1, 0, false);
    private static readonly RequestOutcome Timeout = new(RequestResult.Timeout, 2, 1, 0, false);
    private static readonly RequestOutcome Overloaded = new(RequestResult.Overloaded, 2, 0, 2, false);

    [Fact]
    public void The_joint_outcome_of_successes_is_success() => Assert.Equal(Success, Joint(Success, Success));

    [Fact]
    public void A_statement_that_writes_nothing_has_succeeded() => Assert.Equal(RequestResult.Success, Joint().Result);

    [Fact]
    public void Unavailable_is_reported_only_if_nothing_was_applied()
    {
        Assert.Equal(Unavailable, Joint(Unavailable, Unavailable));
        var mixed = Timeout with { Answered = 0 };
        Assert.Equal(mixed, Joint(Success, Unavailable));
        Assert.Equal(mixed, Joint(Unavailable, Success));
    }

    [Fact]
    public void An_indeterminate_failure_is_reported_unchanged()
    {
        Assert.Equal(Timeout, Joint(Unavailable, Timeout));
        Assert.Equal(Overloaded, Joint(Success, Overloaded, Timeout));
    }

    private static RequestOutcome Joint(params RequestOutcome[] outcomes) =>
        CombinedOutcome.Of([.. outcomes.Select(outcome => new WriteOutcome(outcome, null))]).Outcome;
}
