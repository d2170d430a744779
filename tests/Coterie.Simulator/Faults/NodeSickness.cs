using System.Net;
using Coterie.Cluster.Health;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Faults;

/// <summary>Gives the nodes of one machine one lasting fault, and ends it.</summary>
/// <param name="size">The clock step, disk delay or longest pause. Null chooses it at random.</param>
internal sealed class NodeSickness(
    SimulatedCluster cluster, List<SimulatedNode> victims, SicknessKind kind, TimeSpan? size, SeededRandom random)
{
    private const int MildLossMax = 10;

    private static readonly TimeSpan[] ClockSteps =
    [
        TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(20), TimeSpan.FromMinutes(4), TimeSpan.FromHours(2), TimeSpan.FromDays(2),
        TimeSpan.FromDays(30), TimeSpan.FromDays(10 * 365),
    ];

    private static readonly TimeSpan[] DiskDelays = [TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(0.7), TimeSpan.FromSeconds(3)];
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(500)];
    private static readonly int[] LossPercentages = [5, 20, 20, 40];
    private static readonly TimeSpan MildDelayMax = TimeSpan.FromMilliseconds(500);

    private readonly TimeSpan _healthyOffset = victims[0].Machine.Clock.Offset;
    private readonly Func<bool>? _healthyCache = victims[0].Disk.IsCold;
    private bool _hasEnded;

    /// <summary>The cause that the cluster must report. None if the fault is so mild that it may go unnoticed.</summary>
    public Sickness Cause { get; private set; }

    /// <summary>The nodes that may count as sick. In a partial cut, both ends of a cut link may report it.</summary>
    public IReadOnlyList<SimulatedNode> Affected { get; private set; } = victims;

    public IReadOnlyList<SimulatedNode> Victims => victims;

    public bool IsOfClock => Cause == Sickness.WrongClock;

    private SimulatedNetwork Network => cluster.Simulation.Network;

    /// <returns>A description of the fault.</returns>
    public string Begin()
    {
        var machines = cluster.Nodes.Except(victims).GroupBy(static node => node.Beside ?? node).ToArray();
        random.Shuffle(machines);
        SimulatedNode[] peers = [.. machines.SelectMany(static nodes => nodes)];
        var coin = random.Chance(0.5);
        return kind switch
        {
            SicknessKind.Dead => Kill(silent: coin),
            SicknessKind.ClockAhead => StepClock(Draw(ClockSteps)),
            SicknessKind.ClockBehind => StepClock(-Draw(ClockSteps)),
            SicknessKind.ClockAtRestart => Restart(coin ? Draw(ClockSteps) : -Draw(ClockSteps)),
            SicknessKind.SlowSyncs => DelaySyncs(Draw(DiskDelays)),
            SicknessKind.HungSyncs => DelaySyncs(TimeSpan.MaxValue),
            SicknessKind.SlowReads => DelayReads(Draw(DiskDelays)),
            SicknessKind.SlowProcessor => Throttle(Draw(Pauses)),
            SicknessKind.PacketLoss => LosePackets(peers, LossPercentages[random.Next(LossPercentages.Length)]),
            SicknessKind.CutOff => Cut(peers),
            SicknessKind.OneWayCut => CutOneWay(peers, isOutgoing: coin),
            SicknessKind.PartialCut => Cut([.. machines[..random.Next(1, machines.Length)].SelectMany(static nodes => nodes)]),
            _ => throw new InvalidOperationException($"The sickness {kind} is not known."),
        };
    }

    /// <summary>Ends the fault, heals the network, and starts the victims that are down.</summary>
    public void End()
    {
        Network.HealAll();
        HealMachines();
        victims.FindAll(static victim => victim.Machine.Process is null).ForEach(static victim => victim.Start());
    }

    /// <summary>Ends the fault unless it is one of the network.</summary>
    public void HealMachines()
    {
        _hasEnded = true;
        foreach (var victim in victims)
        {
            victim.HealMachine();
            victim.Machine.Clock.Offset = _healthyOffset;
            victim.Disk.IsCold = _healthyCache;
        }
    }

    /// <summary>Returns the fault's given size or, without one, a random time between once and twice one of these sizes.</summary>
    private TimeSpan Draw(TimeSpan[] sizes) => size ?? (sizes[random.Next(sizes.Length)] * (1 + random.NextDouble()));

    private List<(IPAddress Victim, IPAddress Peer)> LinksTo(SimulatedNode[] peers) =>
        [.. from victim in victims from peer in peers select (victim.Machine.Address, peer.Machine.Address)];

    private string Kill(bool silent)
    {
        victims.ForEach(victim => victim.Crash(silent));
        return silent ? "lost power" : "was killed";
    }

    private string StepClock(TimeSpan step)
    {
        victims.ForEach(victim => victim.Machine.Clock.Offset += step);
        Cause = Sickness.WrongClock;
        return $"has a clock that is off by {step}";
    }

    private string Restart(TimeSpan step)
    {
        Kill(silent: false);
        var stepped = StepClock(step);
        victims.ForEach(static victim => victim.Start());
        return $"restarts and {stepped}";
    }

    private string DelaySyncs(TimeSpan delay)
    {
        victims.ForEach(victim => victim.SlowDisk.SyncDelay = delay);
        Cause = delay > MildDelayMax ? Sickness.SlowDisk : Sickness.None;
        return delay == TimeSpan.MaxValue ? "has a hung disk" : $"needs {delay} for a sync";
    }

    private string DelayReads(TimeSpan delay)
    {
        victims.ForEach(victim => (victim.SlowDisk.ReadDelay, victim.Disk.IsCold) = (delay, () => random.Chance(0.5)));
        Cause = delay > MildDelayMax ? Sickness.SlowDisk : Sickness.None;
        return $"needs {delay} for a read from its disk";
    }

    private string Throttle(TimeSpan pauseMax)
    {
        // A node that the operator gives up must stay silent, or its replacement would be refused.
        victims.ForEach(victim => Starvation.Begin(victim.Machine.Process!, random, pauseMax, () => _hasEnded, () => victim.WasGivenUp));
        return $"runs for {Starvation.TimeSlice} between pauses of up to {pauseMax}";
    }

    private string LosePackets(SimulatedNode[] peers, int percentage)
    {
        foreach (var (victim, peer) in LinksTo(peers))
        {
            Network.LosePackets(victim, peer, percentage / 100.0);
            Network.LosePackets(peer, victim, percentage / 100.0);
        }

        Cause = percentage > MildLossMax ? Sickness.BadNetwork : Sickness.None;
        return $"loses {percentage} % of its packets";
    }

    private string Cut(SimulatedNode[] peers)
    {
        LinksTo(peers).ForEach(link => Network.CutBothWays(link.Victim, link.Peer));
        Cause = Sickness.BadNetwork;
        Affected = kind == SicknessKind.PartialCut ? [.. victims, .. peers] : victims;
        return $"is cut off from {string.Join(", ", peers.Select(static peer => peer.Machine.Name))}";
    }

    private string CutOneWay(SimulatedNode[] peers, bool isOutgoing)
    {
        foreach (var (victim, peer) in LinksTo(peers))
        {
            var (from, to) = isOutgoing ? (victim, peer) : (peer, victim);
            Network.Cut(from, to);
        }

        Cause = Sickness.BadNetwork;
        return isOutgoing ? "cannot send to its peers" : "cannot receive from its peers";
    }
}
