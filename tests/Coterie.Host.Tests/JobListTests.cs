using Coterie.Host.Admin;

namespace Coterie.Host.Tests;

public sealed class JobListTests
{
    private readonly JobList<Job> _jobs = new(runningMax: 2, static job => job.IsDone);

    [Fact]
    public void A_job_is_found_by_its_id()
    {
        Job[] jobs = [new(), new()];
        var ids = Array.ConvertAll(jobs, Begin);

        Assert.Equal(jobs, ids.Select(_jobs.Find));
        Assert.Null(_jobs.Find("unknown"));
    }

    [Fact]
    public void A_job_over_the_limit_is_not_started_until_another_has_ended()
    {
        var first = new Job();
        Begin(first);
        Begin(new Job());

        Assert.Equal(new JobStart(null, IsBusy: true), _jobs.Begin(static () => throw new InvalidOperationException("started")));
        first.IsDone = true;
        Assert.NotNull(_jobs.Begin(static () => new Job()).Id);
    }

    [Fact]
    public void A_job_that_does_not_start_is_not_listed()
    {
        Assert.Equal(new JobStart(null, IsBusy: false), _jobs.Begin(static () => null));
        Assert.Empty(_jobs.ToList());
    }

    [Fact]
    public void A_full_list_forgets_the_oldest_job_that_has_ended()
    {
        var running = Begin(new Job());
        var ended = Enumerable.Range(0, JobList<Job>.RememberedMax).Select(_ => Begin(new Job { IsDone = true })).ToList();

        Assert.NotNull(_jobs.Find(running));
        Assert.Equal([ended[0]], ended.Where(id => _jobs.Find(id) is null));
    }

    private string Begin(Job job) => _jobs.Begin(() => job).Id!;

    private sealed class Job
    {
        public bool IsDone { get; set; }
    }
}
