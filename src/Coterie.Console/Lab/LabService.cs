using System.Threading.Channels;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Model.Threading;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.WebConsole.Lab;

/// <summary>
/// The interactive lab, with at most one run at a time. One loop executes the commands in order, and a second polls the nodes while the lab
/// is watched. Both start with the console, so that they never wait for a page's dispatcher.
/// </summary>
internal sealed class LabService : ILabService, IAsyncDisposable
{
    private const int CommandsMax = 16;
    private const string StillChecking = "The last writes are still being checked.";

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan CartTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan LookTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of a status request. A node that exceeds it counts as not ready until the next poll.</summary>
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The writes stop when the state has not been requested for this long.</summary>
    private static readonly TimeSpan Unwatched = TimeSpan.FromMinutes(1);

    /// <summary>A run keeps all of its writes in memory, so its length is limited.</summary>
    private static readonly TimeSpan RunMax = TimeSpan.FromMinutes(30);

    /// <summary>Nodes count a reading of a peer's clock for this long, so a corrected clock can still make a wrong majority.</summary>
    private static readonly TimeSpan ClockMemory = TimeSpan.FromSeconds(5);

    private readonly ILabNodes _nodes;
    private readonly TimeProvider _time;
    private readonly LabLeaders _leaders;
    private readonly CancellationTokenSource _ending = new();
    private readonly Channel<(Func<Task<string?>> What, TaskCompletionSource<string?> Done)> _commands =
        Channel.CreateBounded<(Func<Task<string?>>, TaskCompletionSource<string?>)>(CommandsMax);
    private readonly TrackedLock _gate = new();
    private readonly Dictionary<string, LabProcess> _seen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changing = new(StringComparer.Ordinal);
    private readonly Task _loops;
    private Dictionary<string, LabHealth> _health = new(StringComparer.Ordinal);
    private int _groups;
    private LabRun? _run;
    private CartReport? _cart;
    private volatile RegionReport? _regions;
    private volatile bool _isInExperiment;
    private string? _problem;
    private TaskCompletionSource _someoneLooks = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _looked;
    private Task _wrongClockForgotten = Task.CompletedTask;

    public LabService(ILabNodes nodes, TimeProvider time)
    {
        _nodes = nodes;
        _time = time;
        _leaders = new LabLeaders(StatusTimeout, time);
        _looked = time.GetTimestamp();
        _loops = Task.WhenAll(RunCommandsAsync(), WatchAsync());
    }

    public LabSnapshot Look()
    {
        using (_gate.Enter())
        {
            NoteLook();
            var nodes = _nodes.Places.Select(Report).ToList();
            var faults = _run is { } run ? Faults(run) : [];
            var snapshot = new LabSnapshot(
                _run?.Phase ?? LabPhase.Idle,
                _run?.Workload.ToString().ToLowerInvariant(),
                _run?.Now.TotalSeconds ?? 0,
                "",
                _problem,
                nodes,
                _run?.Streams.Leaderless.Report(_run.Now) ?? LabStreamReport.Nothing,
                _run?.Streams.LeaderBased.Report(_run.Now) ?? LabStreamReport.Nothing,
                faults)
            {
                Conditional = _run?.Streams.Conditional.Report(_run.Now) ?? LabStreamReport.Nothing,
                Warning = _run?.Warning,
                Cart = _cart,
                Regions = _regions,
            };
            return snapshot with { Sentence = LabSentence.Of(snapshot) };
        }
    }

    public async Task<LabSnapshot> LookAsync()
    {
        Task asked;
        using (_gate.Enter())
        {
            NoteLook();
            asked = _asked.Task;
        }

        await asked.WaitAsync(LookTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Look();
    }

    public Task<string?> StartAsync(WorkloadKind workload) => AskAsync(async () =>
    {
        var last = _run;
        if (last?.Phase is LabPhase.Writing or LabPhase.Checking)
        {
            return last.Phase == LabPhase.Writing ? "The writes are already running." : StillChecking;
        }

        using var maxWait = new CancellationTokenSource(StartTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(maxWait.Token, _ending.Token);
        try
        {
            SetRun(await LabRun.StartAsync(workload, _nodes, _time, either.Token));
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            return $"The writes cannot start: {(e is OperationCanceledException ? "the cluster does not answer" : e.Message)}.";
        }

        // The last run is given up only now, so that a failed start leaves its result, and its check can still be repeated.
        if (last is not null)
        {
            await last.DropTablesAsync();
            await last.DisposeAsync();
        }

        return null;
    });

    public Task<string?> StopAsync() => AskAsync(() =>
    {
        if (_run?.Phase != LabPhase.Writing)
        {
            return Task.FromResult<string?>("No writes are running.");
        }

        Stop(null);
        return Task.FromResult<string?>(null);
    });

    public Task<string?> CheckAgainAsync() => AskAsync(() =>
    {
        var lab = Look();
        if (!lab.CanCheckAgain)
        {
            return Task.FromResult<string?>(lab.Phase == LabPhase.Checking ? StillChecking : "No check has left writes unread.");
        }

        _run!.CheckAgain();
        return Task.FromResult<string?>(null);
    });

    public Task<string?> DoAsync(string node, LabAction action) => AskAsync(async () =>
    {
        var state = _nodes.StateOf(node);
        if (WhyNot(action, state) is { } why)
        {
            return $"{node} {why}.";
        }

        // The cluster follows a majority of clocks. If those were wrong, it would expire rows of the user's own tables.
        if (action == LabAction.WrongClock && !IsWhole())
        {
            return "A wrong clock needs at least three nodes and no other fault, so that a majority keeps the right time.";
        }

        try
        {
            await ActAsync(node, action);
            return null;
        }
        catch (IOException e)
        {
            return $"That could not be done: {e.Message}.";
        }
    });

    public Task<string?> RunCartAsync() => RunExperimentAsync(async () =>
    {
        if (!IsWhole())
        {
            return "The cart needs at least three nodes, and all nodes must be up and connected.";
        }

        var (laptop, phone) = (_nodes.Places[0], _nodes.Places[^1]);
        using var maxWait = new CancellationTokenSource(CartTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(maxWait.Token, _ending.Token);
        var cluster = new LabCartCluster(laptop.Cql, phone.Cql, action => ActAsync(phone.Name, action), _time, either.Token);
        try
        {
            await new CartExperiment(cluster, _nodes.Places.Count, laptop.Name, phone.Name, SetCart).RunAsync();
            return null;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            SetCart(null);
            return $"The cart could not be run: {(e is OperationCanceledException ? "the cluster does not answer" : e.Message)}.";
        }
    });

    public Task<string?> RunRegionsAsync() => RunExperimentAsync(async () =>
    {
        using var admin = new AdminClient(AdminClient.UsualPatience, _nodes.Places[0].Cql.Credentials);
        try
        {
            if (!IsWhole()
                || await LabRegionCluster.OfAsync(_nodes.Places, admin, _time, _ending.Token) is not { Regions.Count: > 1 } cluster)
            {
                return "This needs at least three nodes in two data centres, all up and connected: coterie dev --dcs 2.";
            }

            await new RegionExperiment(cluster, RegionSettings.Default, _time, state => _regions = state).RunAsync(_ending.Token);
            return null;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            _regions = null;
            return $"The regions could not be run: {(e is OperationCanceledException ? "the cluster does not answer" : e.Message)}.";
        }
    });

    public async ValueTask DisposeAsync()
    {
        _commands.Writer.TryComplete();
        _ending.Cancel();
        _someoneLooks.TrySetResult();
        await _loops;
        if (_run is { } run)
        {
            await run.DisposeAsync();
        }

        _leaders.Dispose();
        _ending.Dispose();
    }

    private static string? WhyNot(LabAction action, LabProcess state) => (action, state) switch
    {
        (LabAction.Kill, LabProcess.Dead) => "is already dead",
        (LabAction.Pause, LabProcess.Paused) => "is already paused",
        (LabAction.CutOff, LabProcess.CutOff) => "is already cut off",
        (LabAction.Start, not LabProcess.Dead) => "is not dead",
        (LabAction.Resume, not LabProcess.Paused) => "is not paused",
        (LabAction.Join, not LabProcess.CutOff) => "is not cut off",
        (LabAction.FixDisk, not LabProcess.SlowDisk) => "was not given a slow disk",
        (LabAction.FixClock, not LabProcess.WrongClock) => "was not given a wrong clock",

        // A node has one fault at a time, but can always be killed.
        (LabAction.Pause or LabAction.CutOff or LabAction.SlowDisk or LabAction.WrongClock, _) => state switch
        {
            LabProcess.Dead => "is dead",
            LabProcess.Paused => "is paused",
            LabProcess.CutOff => "is cut off",
            LabProcess.SlowDisk => "has a slow disk",
            LabProcess.WrongClock => "has a wrong clock",
            _ => null,
        },
        _ => null,
    };

    /// <summary>Returns the fault that an action injects, as a past participle; null if the action undoes one.</summary>
    private static string? FaultOf(LabAction action) => action switch
    {
        LabAction.Kill => "killed",
        LabAction.Pause => "paused",
        LabAction.CutOff => "cut off",
        LabAction.SlowDisk => "given a slow disk",
        LabAction.WrongClock => "given a wrong clock",
        _ => null,
    };

    /// <summary>Whether the cluster has at least three nodes, and none has a fault.</summary>
    private bool IsWhole() =>
        _nodes.Places.Count >= LabStreams.Replicas && _nodes.Places.All(place => _nodes.StateOf(place.Name) == LabProcess.Running);

    /// <summary>Whether the node runs and can reach its peers.</summary>
    private bool IsConnected(string node) => _nodes.StateOf(node) is LabProcess.Running or LabProcess.SlowDisk or LabProcess.WrongClock;

    private async Task ActAsync(string node, LabAction action)
    {
        if (action == LabAction.WrongClock)
        {
            await _wrongClockForgotten;
        }

        var hadWrongClock = _nodes.StateOf(node) == LabProcess.WrongClock;
        Begin(node, action);
        try
        {
            await _nodes.DoAsync(node, action, CancellationToken.None);
        }
        catch (IOException) when (FaultOf(action) is not null)
        {
            Retract(node);
            throw;
        }
        finally
        {
            End(node);
            if (hadWrongClock)
            {
                _wrongClockForgotten = Task.Delay(ClockMemory, _time, _ending.Token);
            }
        }
    }

    private void SetCart(CartReport? cart)
    {
        using (_gate.Enter())
        {
            _cart = cart;
        }
    }

    private void NoteLook()
    {
        _looked = _time.GetTimestamp();
        _someoneLooks.TrySetResult();
    }

    private Task<string?> AskAsync(Func<Task<string?>> what)
    {
        var done = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        return !_isInExperiment && _commands.Writer.TryWrite((what, done))
            ? done.Task
            : Task.FromResult<string?>("The lab is busy. Try again in a moment.");
    }

    /// <summary>Other commands are refused meanwhile, since they would take effect long after the press.</summary>
    private Task<string?> RunExperimentAsync(Func<Task<string?>> run) => AskAsync(async () =>
    {
        _isInExperiment = true;
        try
        {
            return await run();
        }
        finally
        {
            _isInExperiment = false;
        }
    });

    private async Task RunCommandsAsync()
    {
        await foreach (var (what, done) in _commands.Reader.ReadAllAsync())
        {
            try
            {
                done.SetResult(_ending.IsCancellationRequested ? "The console is shutting down." : await what());
            }
            catch (Exception e)
            {
                // The caller gets the exception, and the loop continues with the next command.
                done.SetException(e);
            }
        }
    }

    private async Task WatchAsync()
    {
        using var timer = new PeriodicTimer(Pace, _time);
        while (!_ending.IsCancellationRequested)
        {
            await _someoneLooks.Task;
            try
            {
                var places = _nodes.Places.Where(place => IsConnected(place.Name)).ToList();
                var asked = _run?.Now;
                var (health, groups) = await _leaders.AskAsync(places, _ending.Token);
                if (_run is { Phase: LabPhase.Writing } run)
                {
                    run.Overload.Sample();
                }

                Note(health, groups, asked);
                await timer.WaitForNextTickAsync(_ending.Token);
            }
            catch (OperationCanceledException) when (_ending.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <param name="asked">When the poll began, on the run's clock.</param>
    private void Note(Dictionary<string, LabHealth> health, int groups, TimeSpan? asked)
    {
        using (_gate.Enter())
        {
            foreach (var place in _nodes.Places)
            {
                var state = _nodes.StateOf(place.Name);
                if (!_changing.Contains(place.Name) && _run is { Phase: LabPhase.Writing } run)
                {
                    NoteOf(place.Name, state, health, asked, run);
                }

                _seen[place.Name] = state;
            }

            (_health, _groups) = (health, groups == 0 ? _groups : groups);
            var unwatched = _time.GetElapsedTime(_looked) > Unwatched;
            if (_run is { Phase: LabPhase.Writing } writing && (unwatched || writing.Now > RunMax))
            {
                Stop(unwatched
                    ? "The writes stopped because nobody was watching for a minute."
                    : $"The writes stopped after {RunMax.TotalMinutes:0} minutes.");
            }

            _asked.TrySetResult();
            if (unwatched)
            {
                _someoneLooks = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    private void NoteOf(string node, LabProcess state, Dictionary<string, LabHealth> health, TimeSpan? asked, LabRun run)
    {
        if (run.Open(node) is { } open)
        {
            // A poll that began before the fault cannot show that the node has recovered.
            if (state == LabProcess.Running && asked > open.From && health.GetValueOrDefault(node) is { IsReady: true, Sickness: [] })
            {
                run.Close(node);
            }
        }
        else if (state != LabProcess.Running && _seen.GetValueOrDefault(node) == LabProcess.Running)
        {
            run.Begin(node, "died", Leads(node) > 0);
        }
    }

    private void Begin(string node, LabAction action)
    {
        using (_gate.Enter())
        {
            _changing.Add(node);
            if (FaultOf(action) is { } what && _run is { Phase: LabPhase.Writing } run)
            {
                // A node that was already down does not count as a leader.
                run.Begin(node, what, IsConnected(node) && Leads(node) > 0);
            }
        }
    }

    private void Retract(string node)
    {
        using (_gate.Enter())
        {
            if (_run is { Phase: LabPhase.Writing } run)
            {
                run.Retract(node);
            }
        }
    }

    private void End(string node)
    {
        using (_gate.Enter())
        {
            _changing.Remove(node);
            _seen[node] = _nodes.StateOf(node);

            // The node's last status is out of date now.
            _health = _health.Where(one => one.Key != node).ToDictionary(StringComparer.Ordinal);
        }
    }

    private void SetRun(LabRun run)
    {
        using (_gate.Enter())
        {
            (_run, _problem) = (run, null);
        }
    }

    private void Stop(string? problem)
    {
        using (_gate.Enter())
        {
            _problem = problem;
            _run?.Stop();
        }
    }

    private int Leads(string node) => _health.TryGetValue(node, out var health) ? health.Leads : 0;

    private LabNodeReport Report(ConsoleNode place)
    {
        var state = _nodes.StateOf(place.Name) switch
        {
            LabProcess.Dead => LabNodeState.Dead,
            LabProcess.Paused => LabNodeState.Paused,
            LabProcess.CutOff => LabNodeState.CutOff,
            LabProcess.SlowDisk => LabNodeState.SlowDisk,
            LabProcess.WrongClock => LabNodeState.WrongClock,
            _ => _health.GetValueOrDefault(place.Name) switch
            {
                { IsReady: true } => LabNodeState.Up,
                { IsAlone: true } => LabNodeState.Alone,
                _ => LabNodeState.Starting,
            },
        };
        var leads = state is LabNodeState.Up or LabNodeState.SlowDisk or LabNodeState.WrongClock ? Leads(place.Name) : 0;
        return new LabNodeReport(place.Name, place.Cql.ToString(), state, leads, _groups)
        {
            Sickness = IsConnected(place.Name) && _health.TryGetValue(place.Name, out var health) ? health.Sickness : [],
        };
    }

    private static List<LabFaultReport> Faults(LabRun run)
    {
        var leaderless = run.Streams.Leaderless.Timeline.CostsOf(run.Faults, run.Now);
        var leaderBased = run.Streams.LeaderBased.Timeline.CostsOf(run.Faults, run.Now);
        var conditional = run.Streams.Conditional.Timeline.CostsOf(run.Faults, run.Now);
        return [.. run.Faults.Select((fault, place) => new LabFaultReport(
            fault.Node,
            fault.What,
            fault.Led,
            fault.From.TotalSeconds,
            fault.To?.TotalSeconds,
            leaderless[place].LongestGap.TotalMilliseconds,
            leaderBased[place].LongestGap.TotalMilliseconds,
            leaderless[place].IsInOutage,
            leaderBased[place].IsInOutage,
            fault.Next,
            conditional[place].LongestGap.TotalMilliseconds,
            conditional[place].IsInOutage,
            leaderless[place].StalledBefore.TotalMilliseconds,
            leaderBased[place].StalledBefore.TotalMilliseconds,
            conditional[place].StalledBefore.TotalMilliseconds))];
    }
}
