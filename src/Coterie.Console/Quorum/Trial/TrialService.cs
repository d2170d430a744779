using Coterie.Host.Admin;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Plans a trial for the cluster's nodes, or returns null and says why it cannot.</summary>
internal delegate TrialPlan? TrialPlanner(IReadOnlyList<TrialNode> nodes, DateTimeOffset now, out string? problem);

/// <summary>
/// Runs at most one quorum trial at a time. A trial continues when its page is closed, and ends within two minutes, unless a node that
/// it has cut off cannot be connected again. Nothing runs between trials.
/// </summary>
internal sealed class TrialService(ConsoleCluster cluster, Predictions predictions, TimeProvider time) : IAsyncDisposable
{
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(2));
    private readonly SemaphoreSlim _starting = new(1, 1);
    private TrialRun? _run;
    private DelayModel? _measured;
    private Task _work = Task.CompletedTask;
    private bool _ending;

    public DelayModel? Measured => Volatile.Read(ref _run)?.Measured?.Model ?? Volatile.Read(ref _measured);

    public TrialView Look() => Volatile.Read(ref _run)?.Look() ?? TrialView.Nothing;

    /// <param name="queries">Runs the trial's statements with the user's credentials.</param>
    /// <param name="lab">Null unless the plan cuts a node off.</param>
    public async Task<TrialRefusal?> StartAsync(
        Visitor visitor, ClusterQueries queries, ILabNodes? lab, TrialPlanner planner, CancellationToken cancellationToken)
    {
        if (!await _starting.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            return new TrialRefusal("Another trial is being started.");
        }

        try
        {
            if (_ending || _run is { IsActive: true })
            {
                return new(_ending ? "The console is shutting down." : "A trial is already running. Only one can run at a time.");
            }

            var (nodes, problem) = await NodesAsync(cancellationToken);
            if (nodes is null || planner(nodes, time.GetUtcNow(), out problem) is not { } plan)
            {
                return new TrialRefusal(problem!);
            }

            var cut = plan.CutOff is { } node ? new TrialCut(lab!, node, time) : null;
            return await BeginAsync(new TrialRun(plan, queries, cut, predictions, time) { Role = visitor.Credentials?.User });
        }
        finally
        {
            _starting.Release();
        }
    }

    /// <summary>Stops the trial for its own role or an operator. No node can check that: the trial uses its starter's credentials.</summary>
    public TrialRefusal? Stop(Visitor visitor)
    {
        if (Volatile.Read(ref _run) is not { IsActive: true } run)
        {
            return new TrialRefusal("No trial is running.");
        }

        if (!visitor.IsOperator && visitor.Credentials?.User != run.Role)
        {
            return new TrialRefusal("Another role started this trial. Only that role or a superuser can stop it.", IsForbidden: true);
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

    private async Task<TrialRefusal?> BeginAsync(TrialRun run)
    {
        // The keyspace comes first, so that a role that may not create one does not replace the results that others see.
        if (await run.CreateKeyspaceAsync() is { Code: "Unauthorized" } denied)
        {
            run.Dispose();
            return new TrialRefusal($"A trial needs a keyspace of its own. {denied.Message.TrimEnd('.')}.", IsForbidden: true);
        }

        _measured = Measured;
        Interlocked.Exchange(ref _run, run)?.Dispose();
        _work = run.WorkAsync();
        return null;
    }

    private async Task<(IReadOnlyList<TrialNode>? Nodes, string? Problem)> NodesAsync(CancellationToken cancellationToken)
    {
        var problem = "This console is not connected to a cluster.";
        foreach (var node in cluster.Nodes)
        {
            try
            {
                return (TrialNode.Of(await _admin.GetAsync(node.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken), cluster), null);
            }
            catch (IOException e)
            {
                problem = $"The cluster cannot be queried: {e.Message}.";
            }
        }

        return (null, problem);
    }
}
