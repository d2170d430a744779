using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Coterie.Cli.Lab;
using Coterie.Clients.Cql;
using Coterie.Model.Threading;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Dev;

/// <summary>Runs the processes of a development cluster until it is stopped: starts them, reports when the cluster is ready, and reports and optionally
/// restarts nodes that die. A node that the lab kills stays down until the lab starts it again, and the supervisor keeps running even if no other node is left.
/// A node started manually in place of a dead one counts as part of the cluster.</summary>
internal sealed class DevSupervisor(ImmutableArray<DevNode> plan, bool restart, CqlCredentials? credentials, DevConsole console, TextWriter output) : IAsyncDisposable
{
    /// <summary>How long a node gets to stop before it is killed. Longer than the node's own drain timeout.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The delay before a restart, so that a node that crashes at startup does not restart in a tight loop.</summary>
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<int, NodeProcess> _running = [];

    /// <summary>The id of each paused process, by node index.</summary>
    private readonly ConcurrentDictionary<int, int> _paused = [];

    /// <summary>The indexes of the nodes that the lab has killed and not yet restarted.</summary>
    private readonly ConcurrentDictionary<int, bool> _killed = [];
    private readonly Lock _starting = new();
    private TaskCompletionSource _started = NewSignal();
    private bool _stopping;
    private readonly long _began = Stopwatch.GetTimestamp();

    /// <returns>The exit code: 0 after a requested stop, 1 if all nodes have died or the cluster never became ready.</returns>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        foreach (var node in plan)
        {
            Start(node);
        }

        using var lab = new DevLab(this, plan, credentials);
        using var checking = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var ready = UntilReadyAsync(checking.Token);
        var readySaid = false;
        var stopped = WaitForCancellationAsync(stop);
        while (!stop.IsCancellationRequested && !(_running.IsEmpty && _killed.IsEmpty && ByHand().Count == 0))
        {
            // Read _started before listing the running nodes, so that a node started in between is not missed.
            var started = Volatile.Read(ref _started).Task;
            var waitingFor = _running.Values.Select(process => process.Ended).Append(stopped).Append(started);
            if (_running.IsEmpty)
            {
                waitingFor = waitingFor.Concat(ByHand().Select(static one => HandStarted.WaitForExitAsync(one.Process)));
            }

            await Task.WhenAny(readySaid ? waitingFor : waitingFor.Append(ready));
            if (!readySaid && ready.IsCompletedSuccessfully)
            {
                readySaid = true;
                SayReady();
                await console.StartAsync(lab, Say, stop);
            }
            else if (ready.IsFaulted)
            {
                Say($"not ready: {ready.Exception!.InnerException!.Message}");
                await StopAllAsync();
                return 1;
            }

            if (await HandleDeathsAsync(stop) && !readySaid)
            {
                checking.Cancel();
                await StopAllAsync();
                return 1;
            }
        }

        checking.Cancel();
        await Tasks.EndOf(ready);
        if (!stop.IsCancellationRequested)
        {
            Say("no node is left");
            return 1;
        }

        await StopAllAsync();
        return 0;
    }

    public LabProcess StateOf(DevNode node) =>
        ProcessOf(node) is not { } process ? LabProcess.Dead
        : _paused.TryGetValue(node.Index, out var paused) && paused == process ? LabProcess.Paused
        : LabProcess.Running;

    /// <summary>Returns the node's process id, or null if it is not running.</summary>
    public int? ProcessOf(DevNode node) => OwnProcessOf(node)?.Id ?? HandStarted.ProcessOf(node);

    /// <summary>Kills the node. The task completes when its process has exited.</summary>
    /// <exception cref="IOException">The node is not running.</exception>
    public Task KillAsync(DevNode node)
    {
        var process = Running(node);

        // Mark the node before killing it, so that the supervisor loop does not take its death for a crash.
        _killed[node.Index] = true;
        if (OwnProcessOf(node) is { } own)
        {
            own.Kill();
            return own.Ended;
        }

        NodeSignals.Send(process, NodeSignal.Kill);
        return HandStarted.WaitForExitAsync(process);
    }

    /// <exception cref="IOException">The node is not running.</exception>
    public void Pause(DevNode node)
    {
        var process = Running(node);
        NodeSignals.Send(process, NodeSignal.Stop);
        _paused[node.Index] = process;
        Say($"{node.Name} is paused");
    }

    /// <exception cref="IOException">The node is not running.</exception>
    public void Resume(DevNode node)
    {
        NodeSignals.Send(Running(node), NodeSignal.Continue);
        _paused.TryRemove(node.Index, out _);
        Say($"{node.Name} has resumed");
    }

    /// <exception cref="IOException">The node is already running, or the cluster is stopping.</exception>
    public async Task StartAgainAsync(DevNode node)
    {
        if (ProcessOf(node) is not null)
        {
            throw new IOException($"{node.Name} is already running");
        }

        if (_running.TryGetValue(node.Index, out var before))
        {
            await ReapAsync(before);
        }

        Start(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values)
        {
            await process.DisposeAsync();
        }
    }

    private static Task WaitForCancellationAsync(CancellationToken token)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        token.Register(cancelled.SetResult);
        return cancelled.Task;
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private NodeProcess? OwnProcessOf(DevNode node) => _running.TryGetValue(node.Index, out var process) && !process.HasEnded ? process : null;

    private List<(DevNode Node, int Process)> ByHand() =>
        [.. from node in plan where OwnProcessOf(node) is null let process = HandStarted.ProcessOf(node) where process is not null select (node, process.Value)];

    private int Running(DevNode node) => ProcessOf(node) ?? throw new IOException($"{node.Name} is not running");

    /// <summary>Starts the node's process. The automatic restart and the lab may call this concurrently.</summary>
    /// <exception cref="IOException">The node is already running, or the cluster is stopping.</exception>
    private void Start(DevNode node)
    {
        NodeProcess process;
        lock (_starting)
        {
            if (_stopping || _running.ContainsKey(node.Index))
            {
                throw new IOException(_stopping ? "the cluster is stopping" : $"{node.Name} is already running");
            }

            process = NodeProcess.Start(node);
            _running[node.Index] = process;
            _killed.TryRemove(node.Index, out _);
        }

        Interlocked.Exchange(ref _started, NewSignal()).SetResult();
        Say($"{node.Name} started: pid {process.Id}, {node.Datacenter}, CQL {node.Cql}, data {node.Directory}");
    }

    private async Task UntilReadyAsync(CancellationToken stop)
    {
        await new ReadyCheck(plan, ProcessOf, Say, credentials).RunAsync(stop);
        if (credentials is not null && plan.FirstOrDefault(node => ProcessOf(node) is not null) is { Dynamo: not null } first)
        {
            Say(await DevAccessKey.DescribeAsync(first, credentials.User, stop));
        }
    }

    private void SayReady()
    {
        var seconds = Stopwatch.GetElapsedTime(_began).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var running = plan.Where(node => _running.ContainsKey(node.Index)).ToList();
        var count = running.Count == plan.Length ? $"{plan.Length} node{(plan.Length == 1 ? "" : "s")}" : $"{running.Count} of {plan.Length} nodes";
        output.WriteLine($"ready in {seconds} s: {count}, CQL on {string.Join(", ", running.Select(node => node.Cql))}");
        output.Flush();
    }

    /// <returns>True if a node has refused to start.</returns>
    private async Task<bool> HandleDeathsAsync(CancellationToken stop)
    {
        var refused = false;
        foreach (var process in _running.Values.Where(process => process.HasEnded).ToList())
        {
            if (_killed.ContainsKey(process.Node.Index))
            {
                await ReapAsync(process);
                continue;
            }

            // A node that has left is not a failure of the cluster, even if that node refused to start because it just learned that it has left.
            var hasLeft = DevDirectory.HasLeft(process.Node.Directory);
            var hasRefused = process.HasRefused;
            if (!stop.IsCancellationRequested)
            {
                SayDeath(process);
                refused |= hasRefused && !hasLeft;
            }

            if (await ReapAsync(process) && restart && !hasRefused && !hasLeft)
            {
                await RestartAsync(process.Node, stop);
            }
        }

        return refused;
    }

    private void SayDeath(NodeProcess process)
    {
        Say($"{process.Node.Name} ({process.Node.Cql}, pid {process.Id}) {process.DescribeEnd()}; its log: {process.Node.LogPath}");
        foreach (var line in process.LastLines())
        {
            Say($"  {process.Node.Name}: {line}");
        }
    }

    private async Task RestartAsync(DevNode node, CancellationToken stop)
    {
        await Task.WhenAny(Task.Delay(RestartPause, stop));
        if (!stop.IsCancellationRequested && !_running.ContainsKey(node.Index) && ProcessOf(node) is null)
        {
            Start(node);
        }
    }

    /// <returns>False if another caller has already cleaned up this process.</returns>
    private async Task<bool> ReapAsync(NodeProcess process)
    {
        if (!_running.TryRemove(new KeyValuePair<int, NodeProcess>(process.Node.Index, process)))
        {
            return false;
        }

        if (_killed.ContainsKey(process.Node.Index))
        {
            Say($"{process.Node.Name} ({process.Node.Cql}, pid {process.Id}) was killed from the lab");
        }

        await process.DisposeAsync();
        return true;
    }

    private async Task StopAllAsync()
    {
        Say("stopping");
        lock (_starting)
        {
            _stopping = true;
        }

        var byHand = ByHand();
        foreach (var node in plan.Where(node => StateOf(node) == LabProcess.Paused))
        {
            // Resume paused nodes first: they could not react to the stop request.
            NodeSignals.Send(Running(node), NodeSignal.Continue);
        }

        foreach (var process in _running.Values)
        {
            process.RequestStop();
        }

        await Task.WhenAll(byHand.Select(static one => StopAsync(one.Process)).Append(StopOwnAsync()));
        Say("stopped");
    }

    /// <summary>Stops a node that was started manually, and kills it if it does not exit in time.</summary>
    private static async Task StopAsync(int process)
    {
        try
        {
            NodeSignals.Send(process, NodeSignal.Terminate);
            if (!await EndsInTimeAsync(HandStarted.WaitForExitAsync(process)))
            {
                NodeSignals.Send(process, NodeSignal.Kill);
            }
        }
        catch (IOException)
        {
            // The process has already exited.
        }
    }

    private static async Task<bool> EndsInTimeAsync(Task ended)
    {
        await Tasks.EndOf(ended.WaitAsync(StopTimeout));
        return ended.IsCompleted;
    }

    private async Task StopOwnAsync()
    {
        foreach (var process in _running.Values.ToList())
        {
            if (!await EndsInTimeAsync(process.Ended))
            {
                Say($"{process.Node.Name} did not stop within {StopTimeout.TotalSeconds} s and is being killed");
                process.Kill();
            }

            await process.DisposeAsync();
            _running.TryRemove(process.Node.Index, out _);
        }
    }

    internal void Say(string line)
    {
        output.WriteLine(line);
        output.Flush();
    }
}
