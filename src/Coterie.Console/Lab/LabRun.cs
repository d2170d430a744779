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

    private static readonly TimeSpan DropTimeout = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly ILabNodes _nodes;
    private readonly CancellationTokenSource _writing = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly List<LabFault> _faults = [];
    private Task _work = Task.CompletedTask;
    private TimeSpan? _stopped;
    private bool _hasTables = true;

    private LabRun(WorkloadKind workload, ILabNodes nodes, TimeProvider time)
    {
        var places = nodes.Places;
        Workload = workload;
        _nodes = nodes;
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
        var running = Running(nodes);
        if (running.Count == 0)
        {
            throw new IOException("no node is running");
        }

        var run = new LabRun(workload, nodes, time);
        try
        {
            await run.Streams.CreateTablesAsync(running, cancellationToken);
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

    /// <summary>Takes back the node's open fault, which could not be injected.</summary>
    public void Retract(string node)
    {
        _faults.RemoveAll(fault => fault.Node == node && fault.To is null);
        if (_faults.FindLast(fault => fault.Node == node) is { Next: not null } before)
        {
            (before.To, before.Next) = (null, null);
        }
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

    /// <summary>Repeats the check of the streams that could not be read, in the background.</summary>
    public void CheckAgain() => _work = CheckAsync([.. Streams.All.Where(static stream => stream.Finding is { Unread: > 0 })]);

    /// <summary>Drops the run's tables, unless a write was lost or should not be there: those stay to be inspected.</summary>
    public async Task DropTablesAsync()
    {
        if (!_hasTables || Streams.All.Any(static stream => stream.Finding is { Lost: > 0 } or { Wrong: > 0 })
            || Running(_nodes) is not [_, ..] running)
        {
            return;
        }

        using var maxWait = new CancellationTokenSource(DropTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(maxWait.Token, _ending.Token);
        try
        {
            await Streams.DropTablesAsync(running, either.Token);
            _hasTables = false;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            // Tables that remain do not disturb later runs, which use other names.
        }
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

    private static List<CqlServer> Running(ILabNodes nodes) =>
        [.. nodes.Places.Where(place => nodes.StateOf(place.Name) == LabProcess.Running).Select(static place => place.Cql)];

    private async Task WorkAsync()
    {
        await Streams.RunAsync(_writing.Token);
        await CheckAsync(Streams.All);
    }

    private async Task CheckAsync(IReadOnlyList<LabStream> streams)
    {
        var findings = await Task.WhenAll(streams.Select(stream => stream.CheckAsync(_ending.Token)));
        if (findings.All(static found => found.Unread == 0))
        {
            await DropTablesAsync();
        }
    }
}
