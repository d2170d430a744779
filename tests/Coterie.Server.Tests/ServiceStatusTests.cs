namespace Coterie.Server.Tests;

public sealed class ServiceStatusTests
{
    /// <param name="causes">The facts that hold, as words.</param>
    [Theory]
    [InlineData("", "starting", false, false)]
    [InlineData("waits departing sick", "starting (it waits)", false, false)]
    [InlineData("waits held", "held out of service (it is old)", false, false)]
    [InlineData("started", "serving clients", true, true)]
    [InlineData("started waits", "serving clients (it waits)", true, true)]
    [InlineData("started sick", "sick (slow disk)", true, false)]
    [InlineData("started sick departing", "leaving the cluster", true, false)]
    [InlineData("started sick departing held", "held out of service (it is old)", false, false)]
    [InlineData("started stopping", "finishing requests in flight", false, true)]
    [InlineData("started stopping departing", "stopping", false, false)]
    [InlineData("started stopping held", "stopping", false, false)]
    [InlineData("stopping waits", "stopping", false, false)]
    public void The_gravest_cause_decides(string causes, string description, bool isUp, bool runsRequests)
    {
        var words = causes.Split(' ');
        var status = ServiceStatus.Of(new ServiceFacts
        {
            HasStarted = words.Contains("started"),
            IsStopping = words.Contains("stopping"),
            StoreHold = words.Contains("held") ? "it is old" : null,
            Obstacle = words.Contains("waits") ? "it waits" : null,
            IsDeparting = words.Contains("departing"),
            Sickness = words.Contains("sick") ? "slow disk" : null,
        });

        Assert.Equal((description, isUp, isUp && runsRequests), (status.Description, status.IsUp, status.TakesRequests));
        Assert.Equal(runsRequests ? null : $"This node is {description} and runs no new requests: use another node", status.Refusal);
    }
}
