using System.Net;
using Coterie.Host.Start;
using Microsoft.Extensions.Logging;

namespace Coterie.Testing;

/// <summary>One node of a <see cref="CoterieCluster"/>. A test can end it and start it again, pause it, cut it off and slow it down; its data and its addresses stay.</summary>
/// <remarks>A pause, a cut and a delay end when the node ends.</remarks>
public sealed class CoterieClusterNode
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromHours(1);

    private readonly IReadOnlyList<string> _settings;
    private readonly TestRig _rig;
    private readonly ILoggerFactory _logging;
    private readonly Lock _gate = new();
    private Task _lastChange = Task.CompletedTask;
    private volatile EmbeddedNode? _running;
    private volatile Faults _faults = new();

    internal CoterieClusterNode(NodeAddresses addresses, string datacenter, IReadOnlyList<string> settings, TestRig rig, ILoggerFactory logging)
    {
        Addresses = addresses;
        Datacenter = datacenter;
        _settings = settings;
        _rig = rig;
        _logging = logging;
    }

    /// <summary>Where it serves CQL.</summary>
    public IPEndPoint ContactPoint => Addresses.Cql;

    /// <summary>Where it answers HTTP: <c>/metrics</c>, <c>/readyz</c> and the reports.</summary>
    public IPEndPoint AdminAddress => Addresses.Admin;

    /// <summary>The name of its data centre, which some drivers ask for.</summary>
    public string Datacenter { get; }

    /// <summary>Whether it has been started and not ended since.</summary>
    public bool IsRunning => _running is not null;

    internal NodeAddresses Addresses { get; }

    /// <summary>The node, if it runs and is neither paused nor cut off.</summary>
    internal EmbeddedNode? Reachable => _faults is { IsPaused: false, IsCutOff: false } ? _running : null;

    /// <summary>Whether it takes the other for up exactly if it can reach it. A node that does not run, or is paused, has no opinion that matters.</summary>
    internal bool IsRightAbout(CoterieClusterNode other) =>
        other == this || _running is not { } running || _faults.IsPaused || running.IsAlive(other.Addresses.Peer) == (Reachable is not null && other.Reachable is not null);

    /// <summary>Starts it, if it does not run. Completes when it serves clients; the other nodes notice within a second.</summary>
    /// <param name="cancellationToken">Gives the start up.</param>
    /// <exception cref="InvalidOperationException">It cannot start as configured; the message says why.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => InTurnAsync(async () =>
    {
        _running ??= await EmbeddedNode.StartAsync(_settings, _rig, _logging, cancellationToken);
    });

    /// <summary>Stops it, if it runs, as a service manager does: what is in flight is answered first.</summary>
    public Task StopAsync() => EndAsync(static node => node.StopAsync());

    /// <summary>Ends it, if it runs, as the death of its process would: its connections break at once, in the middle of what they carry.</summary>
    public Task KillAsync() => EndAsync(static node => node.KillAsync());

    /// <summary>Makes it silent, like a process that hangs: its connections stay open, and neither clients nor nodes get an answer until it is resumed.</summary>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    public Task PauseAsync() => ChangeAsync(static faults => faults with { IsPaused = true });

    /// <summary>Ends a pause. What was sent to it meanwhile arrives now.</summary>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    public Task ResumeAsync() => ChangeAsync(static faults => faults with { IsPaused = false });

    /// <summary>Cuts it off from the other nodes, like a network partition. Clients still reach it.</summary>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    public Task CutOffAsync() => ChangeAsync(static faults => faults with { IsCutOff = true });

    /// <summary>Ends a cut. What was on its way arrives now.</summary>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    public Task ReconnectAsync() => ChangeAsync(static faults => faults with { IsCutOff = false });

    /// <summary>Delays everything that it receives, from clients and from nodes, by at least so long and at most twice as long.</summary>
    /// <param name="delay">Up to an hour; zero makes it fast again.</param>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    public Task SlowDownAsync(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, DelayMax);
        return ChangeAsync(faults => faults with { Delay = delay });
    }

    private Task ChangeAsync(Func<Faults, Faults> change) => InTurnAsync(() =>
    {
        var running = _running ?? throw new InvalidOperationException($"The node at {ContactPoint} does not run");
        var faults = _faults = change(_faults);
        running.SetCables(arePeersOut: faults.IsPaused || faults.IsCutOff, areClientsOut: faults.IsPaused, faults.Delay);
        return Task.CompletedTask;
    });

    private Task EndAsync(Func<EmbeddedNode, Task> end) => InTurnAsync(async () =>
    {
        if (_running is { } running)
        {
            (_running, _faults) = (null, new Faults());
            await end(running);
        }
    });

    /// <summary>One change after the other, on the thread pool: a test's own scheduler may have one thread, and its tests may block it.</summary>
    private Task InTurnAsync(Func<Task> change)
    {
        lock (_gate)
        {
            var before = _lastChange;
            return _lastChange = Task.Run(async () =>
            {
                await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await change();
            });
        }
    }

    private sealed record Faults(bool IsPaused = false, bool IsCutOff = false, TimeSpan Delay = default);
}
