using Coterie.Host.Admin;
using Coterie.Quorum;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>
/// Runs at most one quorum trial at a time. A trial continues when its page is closed, and always ends within two minutes. Nothing runs
/// between trials.
/// </summary>
internal sealed class TrialService(ConsoleCluster cluster, Predictions predictions, TimeProvider time) : IAsyncDisposable
{
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(2));
    private readonly SemaphoreSlim _starting = new(1, 1);
    private TrialRun? _run;
    private MeasuredDelays? _measured;
    private Task _work = Task.CompletedTask;
    private bool _ending;

    public DelayModel? Measured => Delays?.Model;

    private MeasuredDelays? Delays => Volatile.Read(ref _run)?.Measured ?? Volatile.Read(ref _measured);

    public TrialView Look() => Volatile.Read(ref _run)?.Look(Delays) ?? TrialView.Nothing;

    /// <param name="queries">Runs the trial's statements with the user's credentials.</param>
    public async Task<string?> StartAsync(ClusterQueries queries, QuorumQuestion question, int trials, CancellationToken cancellationToken)
    {
        if (!await _starting.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            return "Another trial is being started.";
        }

        try
        {
            return _run is { IsActive: true } ? "A trial is already running. Only one can run at a time."
                : _ending ? "The console is shutting down."
                : await BeginAsync(queries, question, trials, cancellationToken);
        }
        finally
        {
            _starting.Release();
        }
    }

    public string? Stop()
    {
        if (_run is not { IsActive: true } run)
        {
            return "No trial is running.";
        }

        run.Stop();
        return null;
    }

    public async ValueTask DisposeAsync()
    {
        _ending = true;
        _run?.Stop();

        // Limit the wait: if the cluster is down too, dropping the keyspace gets no reply.
        await _work.WaitAsync(TrialLimits.LeavingTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_work.IsCompleted)
        {
            _run?.Dispose();
        }

        _admin.Dispose();
        _starting.Dispose();
    }

    private async Task<string?> BeginAsync(ClusterQueries queries, QuorumQuestion question, int trials, CancellationToken cancellationToken)
    {
        var (nodes, unreachable) = await NodesAsync(cancellationToken);
        if (nodes is null)
        {
            return unreachable;
        }

        if (TrialPlan.Make(question, nodes, trials, time.GetUtcNow(), out var problem) is not { } plan)
        {
            return problem;
        }

        _measured = Delays;
        var run = new TrialRun(plan, queries, predictions, time);
        var last = Interlocked.Exchange(ref _run, run);
        last?.Dispose();
        _work = run.WorkAsync();
        return null;
    }

    private async Task<(IReadOnlyList<TrialNode>? Nodes, string Problem)> NodesAsync(CancellationToken cancellationToken)
    {
        var problem = "This console is not connected to a cluster.";
        foreach (var node in cluster.Nodes)
        {
            try
            {
                return (TrialNode.Of(await _admin.GetAsync(node.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken), cluster), "");
            }
            catch (IOException e)
            {
                problem = $"The cluster cannot be queried: {e.Message}.";
            }
        }

        return (null, problem);
    }
}

/// <summary>Gives one user access to the shared trials, with that user's credentials.</summary>
internal sealed class VisitorTrials(TrialService service, ClusterQueries queries) : ITrialService
{
    public DelayModel? Measured => service.Measured;

    public TrialView Look() => service.Look();

    public Task<string?> StartAsync(QuorumQuestion question, int trials, CancellationToken cancellationToken) => service.StartAsync(queries, question, trials, cancellationToken);

    public string? Stop() => service.Stop();
}
