using System.Collections.Concurrent;
using System.ComponentModel;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Cli.Start;

/// <summary>
/// Runs the nodes that <c>Nodes</c> asks for as child processes, and is to each what systemd is to a single node: it starts a node again
/// unless that node has left, or refuses its configuration while the service starts. A stop drains all nodes at once.
/// </summary>
internal sealed class MachineSupervisor : IDisposable
{
    public const string NumberOption = "--node-number";

    /// <summary>After this many crashes, the service's start stops waiting for a node.</summary>
    private const int CrashesAwaitedMax = 3;

    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The pause before a node that has refused to start is tried again. The cause may pass, as a port that is in use does.
    /// </summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The pause between two looks at the nodes once they have all served, for systemd's status line.</summary>
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(5);

    /// <summary>How long a node may take to close its store after its drain, before it is killed.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(40);

    /// <summary>The settings that lift a safeguard for a single start.</summary>
    private static readonly string[] OneTimeKeys = ["FormNewCluster", "AcceptOldDisk", "ServeAlone"];

    private readonly NodeArguments _arguments;
    private readonly List<HostOptions> _nodes;
    private readonly CancellationTokenSource _stop;

    /// <summary>The running processes, by node number.</summary>
    private readonly ConcurrentDictionary<int, ChildNode> _running = [];

    /// <summary>The exit codes of the nodes that are not started again, by node number.</summary>
    private readonly ConcurrentDictionary<int, int> _ended = [];

    /// <summary>How often each node has ended by itself, by node number.</summary>
    private readonly ConcurrentDictionary<int, int> _crashes = [];

    /// <summary>The numbers of the nodes that have refused to start, and wait for their next attempt.</summary>
    private readonly ConcurrentDictionary<int, bool> _refusing = [];
    private readonly ServiceReport _service = new(TimeProvider.System, ServiceManager.Notify);
    private volatile bool _hasServed;

    private MachineSupervisor(NodeArguments arguments, List<HostOptions> nodes, CancellationToken stop) =>
        (_arguments, _nodes, _stop) = (arguments, nodes, CancellationTokenSource.CreateLinkedTokenSource(stop));

    private IEnumerable<int> Numbers => Enumerable.Range(1, _nodes.Count);

    /// <param name="nodes">The valid options of all nodes, in order.</param>
    /// <returns>The exit code: that of a refusal if there was one, and else that of the first node that ended badly.</returns>
    public static async Task<int> RunAsync(NodeArguments arguments, List<HostOptions> nodes, CancellationToken stop)
    {
        try
        {
            // A later node might otherwise create it as its parent directory, with wider rights.
            PrivateFile.CreateDirectory(nodes[0].DataDirectory);
        }
        catch (Exception e) when (e is UnauthorizedAccessException || (e is IOException failure && !DataDirectory.IsOutOfSpace(failure)))
        {
            Say($"{nodes[0].DataDirectory}: {e.Message}");
            return ExitCodes.Configuration;
        }

        using var supervisor = new MachineSupervisor(arguments, nodes, stop);
        return await supervisor.RunAsync();
    }

    public void Dispose() => _stop.Dispose();

    private static void Say(string line) => Console.Error.WriteLine($"coterie: {line}");

    private async Task<int> RunAsync()
    {
        if (Numbers.All(StaysOut))
        {
            Say($"all nodes of this machine have left their cluster. To join again, empty {_nodes[0].DataDirectory}");
            return ExitCodes.Configuration;
        }

        await using var stopping = _stop.Token.Register(ServiceManager.Stopping);
        var reporting = ReportAsync();
        var codes = await Task.WhenAll(Numbers.Select(async number => _ended[number] = await KeepRunningAsync(number)));
        await _stop.CancelAsync();
        await reporting;
        return codes.Contains(ExitCodes.Configuration) ? ExitCodes.Configuration : Array.Find(codes, static code => code != 0);
    }

    /// <returns>The node's last exit code; success if it has left.</returns>
    private async Task<int> KeepRunningAsync(int number)
    {
        while (!StaysOut(number) && !_stop.IsCancellationRequested)
        {
            if (await RunOnceAsync(number) is { } last)
            {
                return last;
            }

            await Task.WhenAny(Task.Delay(StaysOut(number) ? TimeSpan.Zero : RestartPause, _stop.Token));
        }

        if (StaysOut(number))
        {
            var directory = _nodes[number - 1].DataDirectory;
            Say($"node{number} has left its cluster, and is not started again. " + (number == 1
                ? $"Keep {directory} until all nodes of this machine have left: it holds their data too"
                : $"Lower Nodes, or delete {directory} and restart to let it join again"));
        }

        return ExitCodes.Success;
    }

    /// <returns>The exit code if the node must not be started again.</returns>
    private async Task<int?> RunOnceAsync(int number)
    {
        var directory = _nodes[number - 1].DataDirectory;
        var rejoins = NodeFiles.HasLeft(directory);
        await using var child = TryStart(number);
        if (child is null)
        {
            return null;
        }

        _running[number] = child;
        await Task.WhenAny(child.Ended.WaitAsync(_stop.Token));
        if (!child.HasEnded)
        {
            await StopAsync(number, child);
        }

        _running.TryRemove(number, out _);
        if (!child.StopRequested && (StaysOut(number) || (!rejoins && NodeFiles.HasLeft(directory))))
        {
            RestartJoiningNodes();
            return null;
        }

        if (_stop.IsCancellationRequested)
        {
            return child.ExitCode;
        }

        _crashes.AddOrUpdate(number, 1, static (_, before) => before + 1);
        var endsService = child.HasRefused && !ServesWithout(number);
        Say($"node{number} (pid {child.Id}) {child.DescribeEnd()}, and is {(endsService ? "not " : "")}started again");
        if (endsService)
        {
            await _stop.CancelAsync();
            return ExitCodes.Configuration;
        }

        if (child.HasRefused)
        {
            _refusing[number] = true;
            await Task.WhenAny(Task.Delay(RefusalPause, _stop.Token));
            _refusing.TryRemove(number, out _);
        }

        return null;
    }

    private ChildNode? TryStart(int number)
    {
        var settings = _arguments.Settings.Where(setting =>
            !_hasServed || !OneTimeKeys.Any(key => setting.StartsWith($"--{key}=", StringComparison.OrdinalIgnoreCase)));
        string[] file = _arguments.ConfigFile is { } path ? ["--config", path] : [];
        try
        {
            // Nodes is repeated, because the file may have been edited for the service's next start.
            var child = new ChildNode(
                [$"{NumberOption}={number}", .. file, .. settings, $"--{MachineSettings.NodesKey}={_nodes.Count}"],
                line => Console.Out.WriteLine(MachineShare.Marked(number, line)),
                line => Console.Error.WriteLine(MachineShare.Marked(number, line)),
                MachineShare.Variables(_nodes.Count, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Environment.ProcessorCount));
            Console.WriteLine($"coterie: node{number} started: pid {child.Id}, data {_nodes[number - 1].DataDirectory}");
            return child;
        }
        catch (Win32Exception e)
        {
            Say($"node{number} cannot be started now: {e.Message}");
            return null;
        }
    }

    private async Task StopAsync(int number, ChildNode child)
    {
        child.RequestStop();
        await Task.WhenAny(child.Ended.WaitAsync(_nodes[number - 1].DrainTimeout + CloseTimeout));
        if (!child.HasEnded)
        {
            Say($"node{number} did not stop in time, and is being killed");
            child.Kill();
            await child.Ended;
        }
    }

    /// <summary>An empty node may be waiting to join beside one that has left. At a new start it chooses another.</summary>
    private void RestartJoiningNodes()
    {
        foreach (var (_, child) in _running.Where(one => !NodeFiles.HasJoined(_nodes[one.Key - 1].DataDirectory)))
        {
            child.RequestStop();
        }
    }

    /// <summary>A refusal fails the service's start, as with a single node. Later, members keep serving without the node.</summary>
    private bool ServesWithout(int number) =>
        _service.HasAnswered && Numbers.Any(other => other != number && NodeFiles.IsMember(_nodes[other - 1].DataDirectory));

    /// <summary>Keeps systemd informed of the nodes' state.</summary>
    private async Task ReportAsync()
    {
        using var client = new AdminClient();
        var members = Numbers.Where(number => NodeFiles.IsMember(_nodes[number - 1].DataDirectory)).ToList();
        try
        {
            while (!_hasServed || !_service.HasStarted || ServiceManager.IsListening)
            {
                await Task.Delay(_hasServed && _service.HasStarted ? WatchPause : PollPause, _stop.Token);
                var expected = Numbers.Where(number => !_ended.TryGetValue(number, out var code) || code != ExitCodes.Success).ToList();
                if (!_hasServed && expected.FindAll(number => _crashes.GetValueOrDefault(number) < CrashesAwaitedMax) is [_, ..] sound)
                {
                    expected = sound;
                }

                var reports = await Task.WhenAll(expected.Select(number => StatusAsync(client, number)));
                _stop.Token.ThrowIfCancellationRequested();
                if (!_service.HasAnswered && Array.IndexOf(reports, null) is >= 0 and var silent)
                {
                    _service.Opening($"waiting for node{expected[silent]}");
                    continue;
                }

                _hasServed |= Array.TrueForAll(reports, static report => report is { Serving: true });
                var line = expected.Zip(reports, TroubleOf).OfType<string>().FirstOrDefault() ?? "serving clients";
                var awaited = _service.HasStarted || !ServiceManager.IsListening ? [] : members.Intersect(expected);
                _service.Update(line, (await Task.WhenAll(awaited.Select(number => IsReadyAsync(client, number)))).Contains(false));
            }
        }
        catch (OperationCanceledException)
        {
            // The service is stopping.
        }
    }

    /// <summary>Says why a node takes no requests; null if it does.</summary>
    private string? TroubleOf(int number, StatusReport? report) => report is { TakesRequests: true } ? null
        : _refusing.ContainsKey(number) ? $"node{number} has refused to start: see the log"
        : $"node{number} is {report?.ServiceDescription ?? "not answering"}";

    /// <returns>Null unless the node's own process answers.</returns>
    private async Task<StatusReport?> StatusAsync(AdminClient client, int number) =>
        await client.TryGetAsync(_nodes[number - 1].AdminAddress, "/api/status", AdminJson.Default.StatusReport, _stop.Token) is { } report
            && _running.TryGetValue(number, out var child) && report.ProcessId == child.Id ? report : null;

    private async Task<bool> IsReadyAsync(AdminClient client, int number)
    {
        try
        {
            await client.GetTextAsync(_nodes[number - 1].AdminAddress, "/readyz", _stop.Token);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private bool StaysOut(int number) => NodeFiles.StaysOut(_nodes[number - 1].DataDirectory, _nodes[number - 1].RejoinToken);
}
