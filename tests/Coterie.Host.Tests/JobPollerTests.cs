using System.Net;
using Coterie.Host.Admin;

namespace Coterie.Host.Tests;

public sealed class JobPollerTests
{
    private const int Done = 100;

    private readonly List<int> _reports = [];

    [Fact]
    public async Task Progress_is_reported_until_the_job_is_done()
    {
        Assert.Equal(Done, await FollowAsync([10, 50, Done, 7]));
        Assert.Equal([10, 50, Done], _reports);
    }

    [Fact]
    public async Task An_answer_resets_the_count_of_failed_polls()
    {
        var almostDown = Failures(JobPoller.FailedPollsMax - 1);

        Assert.Equal(Done, await FollowAsync([.. almostDown, 50, .. almostDown, Done]));
    }

    [Fact]
    public Task Too_many_failed_polls_in_a_row_end_the_polling() =>
        Assert.ThrowsAsync<IOException>(() => FollowAsync([.. Failures(JobPoller.FailedPollsMax), Done]));

    [Fact]
    public Task A_refusal_ends_the_polling() => Assert.ThrowsAsync<AdminRefusedException>(() => FollowAsync([Refusal(), Done]));

    [Fact]
    public async Task A_refusal_is_retried_on_request() => Assert.Equal(Done, await FollowAsync([Refusal(), Done], retriesRefusals: true));

    private static object[] Failures(int count) => [.. Enumerable.Range(0, count).Select(static _ => new IOException())];

    private static AdminRefusedException Refusal() => new(new IPEndPoint(IPAddress.Loopback, 1), 404, "no such job");

    /// <param name="answers">For each poll, the progress in percent or an exception.</param>
    private Task<int> FollowAsync(object[] answers, bool retriesRefusals = false)
    {
        var left = new Queue<object>(answers);
        var poller = new JobPoller(TimeSpan.Zero, retriesRefusals, TimeProvider.System);
        return poller.FollowAsync(PollAsync, static percent => percent == Done, _reports.Add, CancellationToken.None);

        Task<int> PollAsync() => left.Dequeue() switch
        {
            Exception failure => Task.FromException<int>(failure),
            var percent => Task.FromResult((int)percent),
        };
    }
}
