using Coterie.Dynamo.Answers;

namespace Coterie.Dynamo.Tests;

public sealed class TimeoutAnswerTests
{
    /// <summary>The metrics count the two under different reasons, which lead to different alerts and advice.</summary>
    [Fact]
    public void A_read_that_timed_out_is_throttled_but_can_be_told_from_overload()
    {
        Assert.True(DynamoAnswer.Of(DynamoException.Timeout().OfRead()) is { IsThrottled: true, IsTimeout: true });
        Assert.True(DynamoAnswer.Of(DynamoException.Throttled("full").OfRead()) is { IsThrottled: true, IsTimeout: false });
    }
}
