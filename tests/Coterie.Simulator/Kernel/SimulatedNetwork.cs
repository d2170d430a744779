using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Simulator.Kernel;

/// <summary>
/// All connections of the simulation and their faults. Connections deliver ordered bytes in random chunks with random delays. A cut holds
/// bytes back, as TCP retransmission would, until it is healed or the connection is reset.
/// </summary>
public sealed class SimulatedNetwork
{
    private const int FirstPort = 40_000;
    private const int PacketBytes = 1_460;

    /// <summary>Limits the delay of a chunk to 6.2 s, because healing a link does not shorten the delays already drawn.</summary>
    private const int RetransmissionsMax = 5;

    /// <summary>Linux's shortest retransmission timeout.</summary>
    private static readonly TimeSpan RetransmissionTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Simulation _simulation;
    private readonly SeededRandom _random;
    private readonly SortedDictionary<string, SimulatedListener> _listeners = new(StringComparer.Ordinal);
    private readonly HashSet<(IPAddress From, IPAddress To)> _cuts = [];
    private readonly Dictionary<(IPAddress From, IPAddress To), TimeSpan> _slow = [];
    private readonly Dictionary<(IPAddress From, IPAddress To), double> _lossy = [];
    private readonly Dictionary<(IPAddress From, IPAddress To), int> _throttled = [];

    // For each link with a rate, the time in ticks at which it will have sent what it was given.
    private readonly Dictionary<(IPAddress From, IPAddress To), long> _busyUntil = [];
    private readonly Dictionary<IPAddress, string> _sites = [];
    private readonly List<SimulatedConnection> _connections = [];

    // Connection resets that are held back by a cut link, each with the action that delivers it once the link is healed.
    private readonly List<(IPAddress From, IPAddress To, Action Arrive)> _heldBack = [];
    private int _portNext = FirstPort;

    internal SimulatedNetwork(Simulation simulation)
    {
        _simulation = simulation;
        _random = simulation.RandomStream("network");
        Dns = new SimulatedDns(simulation);
    }

    public SimulatedDns Dns { get; }

    /// <summary>The minimum transit time of a chunk.</summary>
    public TimeSpan DelayMin { get; set; } = TimeSpan.FromMicroseconds(100);

    public TimeSpan DelayMax { get; set; } = TimeSpan.FromMilliseconds(2);

    /// <summary>Chance that a chunk is delayed by up to <see cref="StallMax"/>.</summary>
    public double StallChance { get; set; }

    public TimeSpan StallMax { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Chance that a chunk is lost, which resets its connection.</summary>
    public double ResetChance { get; set; }

    /// <summary>Given a new connection's server address, returns the tampering that plants a mistake in it, or null.</summary>
    public Func<IPEndPoint, IStreamTampering?> Tampering { get; set; } = static _ => null;

    /// <summary>The number of chunks that were stalled. Like the next two counters, it shows that the fault really occurred.</summary>
    public long Stalls { get; private set; }

    public long Losses { get; private set; }

    public long HeldBack { get; internal set; }

    /// <summary>How long a connection attempt across a cut link takes to fail.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The time that bytes take from one site to another, beyond their usual delay. Set it before anything is sent.</summary>
    public TimeSpan SiteDistance { get; set; }

    /// <summary>The bytes per second that each direction of a link between two nodes carries. Null for no limit.</summary>
    public int? LinkRate { get; set; }

    /// <summary>The bytes that have arrived at one site from another.</summary>
    public long BytesBetweenSites { get; internal set; }

    /// <summary>Puts an address at a site. An address without a site is near all others.</summary>
    public void Place(IPAddress address, string site) => _sites[address] = site;

    /// <summary>Cuts all links between the addresses at this site and those at other sites.</summary>
    public void CutOff(string site)
    {
        foreach (var (inside, _) in _sites.Where(pair => pair.Value == site))
        {
            foreach (var (outside, _) in _sites.Where(pair => pair.Value != site))
            {
                CutBothWays(inside, outside);
            }
        }
    }

    /// <summary>Cuts the link in one direction only.</summary>
    public void Cut(IPAddress from, IPAddress to) => _cuts.Add((from, to));

    public void CutBothWays(IPAddress one, IPAddress other)
    {
        Cut(one, other);
        Cut(other, one);
    }

    /// <summary>Delays one direction of the link by up to the given time.</summary>
    public void Slow(IPAddress from, IPAddress to, TimeSpan delayMax) => _slow[(from, to)] = delayMax;

    /// <summary>Loses this share of the chunks in one direction. As in TCP, each is sent again after a timeout that doubles.</summary>
    public void LosePackets(IPAddress from, IPAddress to, double share) => _lossy[(from, to)] = share;

    /// <summary>Limits one direction of the link to this many bytes per second, which its connections share.</summary>
    public void Throttle(IPAddress from, IPAddress to, int rate) => _throttled[(from, to)] = rate;

    public void Heal(IPAddress from, IPAddress to)
    {
        _cuts.Remove((from, to));
        _slow.Remove((from, to));
        _lossy.Remove((from, to));
        _throttled.Remove((from, to));
        Retransmit();
    }

    public void HealAll()
    {
        _cuts.Clear();
        _slow.Clear();
        _lossy.Clear();
        _throttled.Clear();
        Retransmit();
    }

    /// <summary>Resets every connection between the two addresses, like a middlebox that lost its state.</summary>
    public void ResetConnections(IPAddress one, IPAddress other)
    {
        foreach (var connection in _connections.Where(c => c.Joins(one, other)).ToArray())
        {
            connection.Reset();
        }
    }

    /// <summary>Half-opens every connection between the two: <paramref name="forgetful"/> sees a reset, the other side nothing.</summary>
    public void HalfOpen(IPAddress forgetful, IPAddress other)
    {
        foreach (var connection in _connections.Where(c => c.Joins(forgetful, other)).ToArray())
        {
            connection.ForgottenBy(forgetful);
        }
    }

    internal Simulation Simulation => _simulation;

    internal bool IsCut(IPAddress from, IPAddress to) => _cuts.Count > 0 && _cuts.Contains((from, to));

    internal bool AreApart(IPAddress one, IPAddress other) =>
        _sites.TryGetValue(one, out var here) && _sites.TryGetValue(other, out var there) && here != there;

    internal TimeSpan DistanceBetween(IPAddress one, IPAddress other) =>
        SiteDistance > TimeSpan.Zero && AreApart(one, other) ? SiteDistance : TimeSpan.Zero;

    internal TimeSpan DrawDelay(IPAddress from, IPAddress to)
    {
        if (_lossy.Count > 0 && _lossy.TryGetValue((from, to), out var share))
        {
            var delay = _random.Between(DelayMin, DelayMax);
            for (var losses = 0; losses < RetransmissionsMax && _random.Chance(share); losses++)
            {
                delay += RetransmissionTimeout * (1 << losses);
            }

            return delay;
        }

        if (_slow.Count > 0 && _slow.TryGetValue((from, to), out var slow))
        {
            return _random.Between(DelayMax, DelayMax + slow);
        }

        if (!_random.Chance(StallChance))
        {
            return _random.Between(DelayMin, DelayMax);
        }

        Stalls++;
        return _random.Between(DelayMax, StallMax);
    }

    internal bool DrawReset()
    {
        var lost = ResetChance > 0 && _random.Chance(ResetChance);
        Losses += lost ? 1 : 0;
        return lost;
    }

    /// <summary>Picks how many of the waiting bytes to send as one chunk.</summary>
    /// <returns>The size of the chunk, and the time until the link has sent it.</returns>
    internal (int Bytes, TimeSpan Sending) DrawChunk(IPAddress from, IPAddress to, long available)
    {
        var bytes = (int)Math.Min(available, _random.Chance(0.25) ? _random.Next(1, 64) : 64 * 1024);
        if (RateOf(from, to) is not { } rate)
        {
            return (bytes, TimeSpan.Zero);
        }

        // A chunk is at most a packet, so that the connections of a link take turns.
        bytes = Math.Min(bytes, PacketBytes);
        var begins = Math.Max(_simulation.NowTicks, _busyUntil.GetValueOrDefault((from, to)));
        var ends = _busyUntil[(from, to)] = begins + (bytes * TimeSpan.TicksPerSecond / rate);
        return (bytes, new TimeSpan(ends - _simulation.NowTicks));
    }

    internal void After(TimeSpan delay, Action action) =>
        _simulation.Schedule(new NetworkEvent(action), _simulation.NowTicks + delay.Ticks);

    internal IAsyncDisposable Listen(SimulatedProcess process, IPEndPoint local, Func<INetworkConnection, Task> handler)
    {
        if (_listeners.ContainsKey(local.ToString()))
        {
            throw new IOException($"{local} is in use.");
        }

        var listener = new SimulatedListener(process, handler, () => _listeners.Remove(local.ToString()));
        _listeners.Add(local.ToString(), listener);
        return listener;
    }

    internal async ValueTask<INetworkConnection> ConnectAsync(
        SimulatedProcess process,
        IPEndPoint local,
        IPEndPoint remote,
        CancellationToken cancellationToken)
    {
        var from = new IPEndPoint(local.Address, local.Port != 0 ? local.Port : _portNext);
        _portNext = _portNext == IPEndPoint.MaxPort ? FirstPort : _portNext + 1;
        var cut = IsCut(from.Address, remote.Address) || IsCut(remote.Address, from.Address);
        var delay = cut ? ConnectTimeout : DrawDelay(from.Address, remote.Address) + (2 * DistanceBetween(from.Address, remote.Address));
        await Task.Delay(delay, process.Time, cancellationToken);
        if (cut)
        {
            throw new IOException($"{remote} did not answer.");
        }

        if (!_listeners.TryGetValue(remote.ToString(), out var listener) || !listener.Process.IsAlive)
        {
            throw new IOException($"{remote} refused the connection.");
        }

        var connection = new SimulatedConnection(this, process, from, listener.Process, remote);
        _connections.Add(connection);
        listener.Accept(connection.ServerSide);
        return connection.ClientSide;
    }

    /// <summary>Delivers a signal without payload, such as a reset. It waits while the link is cut, as retransmission would.</summary>
    internal void Signal(IPAddress from, IPAddress to, Action arrive)
    {
        if (IsCut(from, to))
        {
            _heldBack.Add((from, to, arrive));
        }
        else
        {
            After(DrawDelay(from, to) + DistanceBetween(from, to), arrive);
        }
    }

    internal void Forget(SimulatedConnection connection) => _connections.Remove(connection);

    internal void ProcessDied(SimulatedProcess process, bool silent)
    {
        foreach (var (address, listener) in _listeners.ToArray())
        {
            if (ReferenceEquals(listener.Process, process))
            {
                _listeners.Remove(address);
            }
        }

        foreach (var connection in _connections.Where(c => c.Belongs(process)).ToArray())
        {
            connection.Died(process, silent);
        }
    }

    private int? RateOf(IPAddress from, IPAddress to) =>
        _throttled.Count > 0 && _throttled.TryGetValue((from, to), out var rate) ? rate
        : LinkRate is not null && _sites.ContainsKey(from) && _sites.ContainsKey(to) ? LinkRate
        : null;

    private void Retransmit()
    {
        var held = _heldBack.ToArray();
        _heldBack.Clear();
        foreach (var (from, to, arrive) in held)
        {
            Signal(from, to, arrive);
        }

        foreach (var connection in _connections.ToArray())
        {
            connection.Retransmit();
        }
    }
}
