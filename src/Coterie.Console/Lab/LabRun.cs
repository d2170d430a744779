using Coterie.Clients.Cql;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.WebConsole.Lab;

/// <summary>One run of the lab page. The run writes until it is stopped, and then verifies every acknowledged write. The lab service starts it outside of any
/// page, so that the run never waits for a page's Blazor dispatcher.</summary>
internal sealed class LabRun : IAsyncDisposable
{
    /// <summary>
    /// Writes per second of each stream. The rate shows gaps of tens of milliseconds, and adds little load to a machine that also runs the
    /// cluster.
    /// </summary>
    public const int Rate = 50;

    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly IReadOnlyList<ConsoleNode> _places;
    private readonly CancellationTokenSource _writing = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly List<LabFault> _faults = [];
    private Task _work = Task.CompletedTask;
    private TimeSpan? _stopped;

    private LabRun(WorkloadKind workload, IReadOnlyList<ConsoleNode> places, TimeProvider time)
    {
        Workload = workload;
        _places = places;
        _time = time;
        _began = time.GetTimestamp();
        var name = $"page_{workload.ToString().ToLowerInvariant()}_{time.GetUtcNow().ToUnixTimeMilliseconds()}";
        var load = new LabLoad([.. places.Select(static place => place.Cql.Address)], Rate) { Credentials = places[0].Cql.Credentials };
        Streams = new LabStreams(workload, name, $"{name}_if", load, _began);
    }

    public WorkloadKind Workload { get; }

    public LabStreams Streams { get; }

    public IReadOnlyList<LabFault> Faults => _faults;

    public LabOverload Overload { get; } = LabOverload.OfThisMachine();

    public string? Warning => Overload.Warning(Streams.All.Max(stream => stream.Timeline.LongestCalmGap(_faults, Now)));

    public LabPhase Phase => _stopped is null ? LabPhase.Writing : _work.IsCompleted ? LabPhase.Done : LabPhase.Checking;

    /// <summary>The time since the start. It stops advancing when the run is stopped.</summary>
    public TimeSpan Now => _stopped ?? _time.GetElapsedTime(_began);

    /// <exception cref="IOException">No node answers.</exception>
    /// <exception cref="CqlErrorException">The cluster refused a statement.</exception>
    public static async Task<LabRun> StartAsync(
        WorkloadKind workload, ILabNodes nodes, TimeProvider time, CancellationToken cancellationToken)
    {
        var running = nodes.Places.Where(place => nodes.StateOf(place.Name) == LabProcess.Running).ToList();
        if (running.Count == 0)
        {
            throw new IOException("no node is running");
        }

        var run = new LabRun(workload, nodes.Places, time);
        try
        {
            await run.Streams.CreateTablesAsync(running.ConvertAll(static place => place.Cql), cancellationToken);
            await run.Streams.ConnectedAsync(running.Count, cancellationToken);
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }

        run._work = run.WorkAsync();
        return run;
    }

    /// <summary>Records a fault that is about to be injected.</summary>
    public void Begin(string node, string what, bool led)
    {
        if (Open(node) is { } before)
        {
            (before.To, before.Next) = (Now, what);
        }

        _faults.Add(new LabFault(node, what, led, Now));
    }

    /// <summary>Records that the node serves clients again.</summary>
    public void Close(string node)
    {
        if (Open(node) is { } open)
        {
            open.To = Now;
        }
    }

    public LabFault? Open(string node) => _faults.Find(fault => fault.Node == node && fault.To is null);

    /// <summary>Stops the writes and returns. The run then waits for the writes in flight and verifies them in the background.</summary>
    public void Stop()
    {
        _stopped ??= Now;
        _writing.Cancel();
    }

    public async ValueTask DisposeAsync()
    {
        Stop();
        _ending.Cancel();
        await Task.WhenAny(_work);
        await Streams.DisposeAsync();
        _writing.Dispose();
        _ending.Dispose();
    }

    private async Task WorkAsync()
    {
        await Streams.RunAsync(_writing.Token);
        var findings = await Task.WhenAll(Streams.All.Select(stream => stream.CheckAsync(_ending.Token)));
        if (findings.All(static found => found.IsRight))
        {
            await DropAsync();
        }
    }

    /// <summary>Drops the run's tables. Called only if verification passed, so that the tables of a failed run can be inspected.</summary>
    private async Task DropAsync()
    {
        try
        {
            await Streams.DropTablesAsync([.. _places.Select(static place => place.Cql)], _ending.Token);
        }
        catch (Exception e) when (e is IOException or CqlErrorException)
        {
            // Tables that remain do not disturb later runs, which use other names.
        }
    }
}
