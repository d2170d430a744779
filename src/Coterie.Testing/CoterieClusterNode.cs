using System.Net;
using Coterie.Host.Start;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging;

namespace Coterie.Testing;

/// <summary>One node of a <see cref="CoterieCluster"/>, which a test can stop, restart, pause, cut off or slow down.</summary>
/// <remarks>The node keeps its data and addresses. Stopping it clears any pause, cut-off or delay.</remarks>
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

    /// <summary>The node's CQL address.</summary>
    public IPEndPoint ContactPoint => Addresses.Cql;

    /// <summary>The node's HTTP admin address, which serves <c>/metrics</c>, <c>/readyz</c> and the reports.</summary>
    public IPEndPoint AdminAddress => Addresses.Admin;

    /// <summary>The name of the node's data centre, which some drivers require.</summary>
    public string Datacenter { get; }

    /// <summary>Whether the node is running.</summary>
    public bool IsRunning => _running is not null;

    internal NodeAddresses Addresses { get; }

    internal ClusterMetadata Metadata => _running?.Metadata ?? ClusterMetadata.Empty;

    /// <summary>The node if it is running and neither paused nor cut off; otherwise null.</summary>
    internal EmbeddedNode? Reachable => _faults is { IsPaused: false, IsCutOff: false } ? _running : null;

    /// <summary>Whether this node considers the other up if it is reachable, and down if not. Always true while this node is stopped or paused.</summary>
    internal bool IsRightAbout(CoterieClusterNode other) =>
        other == this || _running is not { } running || _faults.IsPaused || running.IsAlive(other.Addresses.Peer) == (Reachable is not null && other.Reachable is not null);

    /// <summary>Starts the node unless it is running. Completes when it serves clients; the others notice within a second.</summary>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="InvalidOperationException">The node cannot start as configured; the message says why.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => RunSeriallyAsync(async () =>
    {
        _running ??= await EmbeddedNode.StartAsync(_settings, _rig, _logging, cancellationToken);
    });

    /// <summary>Stops the node gracefully, as a service manager would: in-flight requests are answered first.</summary>
    public Task StopAsync() => EndAsync(static node => node.StopAsync());

    /// <summary>Stops the node abruptly, as a process crash would: its connections break at once, even in mid-message.</summary>
    public Task KillAsync() => EndAsync(static node => node.KillAsync());

    /// <summary>Pauses the node like a hung process: its connections stay open, but nothing is answered until it is resumed.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task PauseAsync() => ChangeAsync(static faults => faults with { IsPaused = true });

    /// <summary>Resumes a paused node. Messages sent to it during the pause are then delivered.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task ResumeAsync() => ChangeAsync(static faults => faults with { IsPaused = false });

    /// <summary>Cuts the node off from the other nodes, like a network partition. Clients can still reach it.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task CutOffAsync() => ChangeAsync(static faults => faults with { IsCutOff = true });

    /// <summary>Reconnects a cut-off node. Messages that were in flight are then delivered.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task ReconnectAsync() => ChangeAsync(static faults => faults with { IsCutOff = false });

    /// <summary>Delays everything that the node receives, from clients and peers, by one to two times the given delay.</summary>
    /// <param name="delay">At most an hour. Zero removes the delay.</param>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task SlowDownAsync(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, DelayMax);
        return ChangeAsync(faults => faults with { Delay = delay });
    }

    private Task ChangeAsync(Func<Faults, Faults> change) => RunSeriallyAsync(() =>
    {
        var running = _running ?? throw new InvalidOperationException($"The node at {ContactPoint} does not run");
        var faults = _faults = change(_faults);
        running.InjectFaults(arePeersOut: faults.IsPaused || faults.IsCutOff, areClientsOut: faults.IsPaused, faults.Delay);
        return Task.CompletedTask;
    });

    private Task EndAsync(Func<EmbeddedNode, Task> end) => RunSeriallyAsync(async () =>
    {
        if (_running is { } running)
        {
            (_running, _faults) = (null, new Faults());
            await end(running);
        }
    });

    /// <summary>Runs changes one at a time. It uses the thread pool, because the test may be blocking its own scheduler's only thread.</summary>
    private Task RunSeriallyAsync(Func<Task> change)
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
