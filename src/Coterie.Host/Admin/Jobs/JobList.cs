using Coterie.Model.Threading;

namespace Coterie.Host.Admin;

/// <summary>Limits how many jobs of one kind run at once, and remembers the most recent ones so that clients can poll them by id.</summary>
internal sealed class JobList<TJob>(int runningMax, Func<TJob, bool> isDone)
    where TJob : class
{
    public const int RememberedMax = 32;

    private readonly TrackedLock _lock = new();

    // Oldest first.
    private readonly List<(string Id, TJob Job)> _jobs = [];

    /// <summary>Starts a job if there is room for it. If the list is full, the oldest job that has ended is forgotten.</summary>
    /// <param name="start">Starts the job, or returns null if the node is stopping. It is called under the list's lock.</param>
    public JobStart Begin(Func<TJob?> start)
    {
        using (_lock.Enter())
        {
            if (_jobs.Count(one => !isDone(one.Job)) >= runningMax)
            {
                return new JobStart(null, IsBusy: true);
            }

            if (start() is not { } job)
            {
                return new JobStart(null, IsBusy: false);
            }

            if (_jobs.Count == RememberedMax)
            {
                _jobs.RemoveAt(_jobs.FindIndex(one => isDone(one.Job)));
            }

            var id = Guid.NewGuid().ToString("N");
            _jobs.Add((id, job));
            return new JobStart(id, IsBusy: false);
        }
    }

    /// <returns>Null if the id is unknown or forgotten.</returns>
    public TJob? Find(string id)
    {
        using (_lock.Enter())
        {
            return _jobs.Find(one => one.Id == id).Job;
        }
    }

    public List<TJob> ToList()
    {
        using (_lock.Enter())
        {
            return _jobs.ConvertAll(static one => one.Job);
        }
    }
}

/// <summary>The result of an attempt to start a job.</summary>
/// <param name="Id">The job's id, or null if it was not started.</param>
/// <param name="IsBusy">Whether it was refused because too many jobs are running.</param>
internal readonly record struct JobStart(string? Id, bool IsBusy);
