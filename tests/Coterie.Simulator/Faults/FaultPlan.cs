using System.IO.Hashing;
using Coterie.Replica.Stores;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Storage;

namespace Coterie.Simulator.Faults;

/// <summary>Injects random faults into a cluster one at a time, heals it at the end, and logs what it did.</summary>
public sealed class FaultPlan
{
    /// <summary>Longer than peers need to learn how far a node's store has come.</summary>
    private static readonly TimeSpan OldDiskNoticed = TimeSpan.FromSeconds(4);

    /// <summary>Longer than peers keep connections to a node that lost power. Meanwhile they cannot prove its store old.</summary>
    private static readonly TimeSpan DeadConnectionsEnd = TimeSpan.FromSeconds(20);

    /// <summary>Longer than a node needs to make the verdict on its old store durable.</summary>
    private static readonly TimeSpan VerdictStored = TimeSpan.FromSeconds(1);

    /// <summary>How long a power cut waits for commits to tear.</summary>
    private static readonly TimeSpan CommitAwaited = TimeSpan.FromSeconds(1);

    private static readonly SicknessKind[] Sicknesses =
        [SicknessKind.SlowSyncs, SicknessKind.HungSyncs, SicknessKind.SlowReads, SicknessKind.SlowProcessor, SicknessKind.PacketLoss];

    private readonly SimulatedCluster _cluster;
    private readonly FaultOptions _options;
    private readonly SeededRandom _random;
    private readonly (FaultKind Kind, int Weight, Action Do)[] _faults;
    private readonly Dictionary<int, long> _awayUntil = [];
    private readonly LossRule _losses;
    private readonly SortedSet<FaultKind> _injected = [];
    private long _vanishAgain;
    private NodeSickness? _sickness;
    private (SimulatedNode Node, DiskCopy Disk, int StoresLost, TimeSpan Taken)? _copy;

    /// <param name="done">The log of another plan, which this one continues.</param>
    public FaultPlan(SimulatedCluster cluster, FaultOptions options, List<string>? done = null)
    {
        Done = done ?? [];
        _cluster = cluster;
        _options = options;
        _random = cluster.Simulation.RandomStream("faults");
        _losses = new LossRule(cluster, options.SparesDatacenters);
        Upgrade = new RollingUpgrade(cluster, _random, Note);
        Members = new MemberFaults(this, cluster, options, _random, _losses);
        BadBlocks = new BadBlocks(this, cluster, _random, _losses);
        _faults =
        [
            (FaultKind.Kill, options.Kill, () => Crash(Draw(), silent: false)),
            (FaultKind.Vanish, options.Vanish, () => Vanish(Draw())),
            (FaultKind.Tear, options.Tear, Tear),
            (FaultKind.KillAll, options.KillAll, KillAll),
            (FaultKind.Pause, options.Pause, () => Pause(Draw())),
            (FaultKind.Cut, options.Cut, () => Cut(Draw(), Draw(), oneWay: false)),
            (FaultKind.CutOneWay, options.CutOneWay, () => Cut(Draw(), Draw(), oneWay: true)),
            (FaultKind.Reset, options.Reset, () => Reset(Draw(), Draw())),
            (FaultKind.ClockStep, options.ClockStep, () => StepClock(Draw())),
            (FaultKind.NoSpace, options.NoSpace, () => FillDisk(Draw())),
            (FaultKind.FailSync, options.FailSync, () => FailSync(Draw())),
            (FaultKind.SlowDisk, options.SlowDisk, () => SlowDisk(Draw())),
            (FaultKind.Damage, options.Damage, () => Damage(Draw())),
            (FaultKind.SlowLink, options.SlowLink, () => SlowLink(Draw(), Draw())),
            (FaultKind.HalfOpen, options.HalfOpen, () => HalfOpen(Draw(), Draw())),
            (FaultKind.FreezeClock, options.FreezeClock, () => FreezeClock(Draw())),
            (FaultKind.Away, options.Away, () => SendAway(Draw())),
            (FaultKind.LoseStore, options.LoseStore, () => LoseStore(Draw())),
            (FaultKind.CutDatacenter, options.CutDatacenter, () => CutDatacenter(Draw())),
            (FaultKind.Join, options.Join, Members.Join),
            (FaultKind.Leave, options.Leave, () => Members.Leave(Draw())),
            (FaultKind.Keep, options.Keep, Members.Keep),
            (FaultKind.Remove, options.Remove, Members.Remove),
            (FaultKind.Alter, options.Alter, Members.Alter),
            (FaultKind.ChangeRack, options.ChangeRack, () => Members.ChangeRack(Draw())),
            (FaultKind.ClockAhead, options.ClockAhead, () => SetClockAhead(Draw())),
            (FaultKind.OldDisk, options.OldDisk, RevertDisk),
            (FaultKind.InterruptedLeave, options.InterruptedLeave, Members.InterruptLeave),
            (FaultKind.Throttle, options.Throttle, () => Throttle(Draw(), Draw())),
            (FaultKind.SmallDisk, options.SmallDisk, () => ShrinkDisk(Draw())),
            (FaultKind.SickNode, options.SickNode, () => Sicken(Draw(), Sicknesses)),
            (FaultKind.WrongClock, options.WrongClock, () => SetClockWrong(Draw())),
            (FaultKind.AlterDatacenters, options.AlterDatacenters, Members.AlterDatacenters),
            (FaultKind.Upgrade, options.Upgrade, Upgrade.Step),
            (FaultKind.BadBlock, options.BadBlock, () => BadBlocks.Inject(Draw())),
        ];
        _faults = Array.FindAll(_faults, fault => fault.Weight > 0 && options.Only?.Contains(fault.Kind) != false);
        cluster.Simulation.Network.StallChance = options.StallChance;
        cluster.Simulation.Network.ResetChance = options.LossChance;
        var cold = cluster.Simulation.RandomStream("cold");
        foreach (var node in cluster.Nodes)
        {
            node.Disk.IsCold = options.ColdChance > 0 ? () => cold.Chance(options.ColdChance) : null;
        }
    }

    /// <summary>The injected faults and repairs, in order, with their times.</summary>
    public List<string> Done { get; }

    /// <summary>The kinds of fault that were drawn and could be injected.</summary>
    public IReadOnlySet<FaultKind> Injected => _injected;

    /// <summary>The kinds of fault that have more than their default weight, and so are what the run is about.</summary>
    /// <remarks>A cancelled leave is not among them, since it must be drawn during a leave.</remarks>
    public IEnumerable<FaultKind> Stressed =>
        from fault in _faults
        where fault.Kind != FaultKind.Keep && fault.Weight > FaultOptions.DefaultWeightOf(fault.Kind)
        select fault.Kind;

    internal RollingUpgrade Upgrade { get; }

    internal MemberFaults Members { get; }

    internal BadBlocks BadBlocks { get; }

    private bool AreAllWhole => _cluster.Nodes.All(static node => node.IsWhole);

    /// <summary>Injects and heals faults at random times for the given duration.</summary>
    public void RunFor(TimeSpan span)
    {
        var end = _cluster.Simulation.NowTicks + span.Ticks;
        while (_cluster.Simulation.NowTicks < end)
        {
            _cluster.Simulation.RunFor(_random.Between(TimeSpan.FromMilliseconds(1), _options.PauseMax));
            Step();
        }
    }

    /// <summary>Heals all faults, so that no link is cut, no disk is full, and every node runs.</summary>
    public void HealAll()
    {
        var network = _cluster.Simulation.Network;
        network.HealAll();
        network.StallChance = network.ResetChance = 0;
        _awayUntil.Clear();
        EndSickness();
        foreach (var node in _cluster.Nodes.ToList())
        {
            Heal(node);
        }

        Note("healed all");
    }

    private void Step()
    {
        if (_options.AsksLossRule || _options.Remove > 0)
        {
            _losses.Observe();
        }

        if (MayInject(FaultKind.OldDisk))
        {
            CopyDisk();
        }

        var draw = _random.Next(Math.Max(1, _faults.Sum(static fault => fault.Weight) + _options.Repair));
        foreach (var (kind, weight, fault) in _faults)
        {
            if (draw < weight)
            {
                var before = Done.Count;
                fault();
                if (Done.Skip(before).Any(static line => !line.Contains(" mended ", StringComparison.Ordinal)))
                {
                    _injected.Add(kind);
                }

                return;
            }

            draw -= weight;
        }

        if (_options.Repair > 0)
        {
            Repair(Draw());
        }
    }

    private bool MayInject(FaultKind kind) => Array.Exists(_faults, fault => fault.Kind == kind);

    private SimulatedNode Draw() => _cluster.Nodes[_random.Next(_cluster.Nodes.Count)];

    internal void Crash(SimulatedNode node, bool silent)
    {
        if (node.Machine.Process is not null)
        {
            silent = silent && AllowPowerLoss(node);
            node.Crash(silent);
            Note($"{(silent ? "vanished" : "killed")} {node.Machine.Name}");
        }
    }

    /// <summary>Whether the node may lose power now. If that can lose acknowledged writes, it is counted as a lost disk.</summary>
    private bool AllowPowerLoss(SimulatedNode node)
    {
        if (!_options.LosesUnsyncedWrites)
        {
            return true;
        }

        var isAllowed = CanLose(node);
        if (isAllowed)
        {
            _losses.NoteEmptied(node);
            _cluster.DisksLost++;
        }

        return isAllowed;
    }

    private void Vanish(SimulatedNode node)
    {
        if (_cluster.Simulation.NowTicks >= _vanishAgain)
        {
            _vanishAgain = _cluster.Simulation.NowTicks + _options.VanishApart.Ticks;
            _cluster.SharingWith(node).ForEach(one => Crash(one, silent: true));
        }
    }

    private void Tear()
    {
        var victims = _cluster.Nodes.Where(_ => _random.Chance(0.7)).SelectMany(_cluster.SharingWith).Distinct().ToList();
        _cluster.Simulation.RunUntil(() => 2 * victims.Count(static node => node.Disk.HasUnsynced) > victims.Count, CommitAwaited);
        victims.RemoveAll(node => !_cluster.Nodes.Contains(node));
        if (victims.Count(static node => node.Disk.HasUnsynced) > 1)
        {
            _cluster.Probes.Hit("several stores torn at once");
        }

        victims.ForEach(node => Crash(node, silent: true));
    }

    private void KillAll()
    {
        foreach (var node in _cluster.Nodes)
        {
            Crash(node, silent: false);
        }
    }

    private void Pause(SimulatedNode node)
    {
        if (node.Machine.Process is { IsPaused: false } process)
        {
            process.Pause();
            Note($"paused {node.Machine.Name}");
        }
    }

    private void Cut(SimulatedNode one, SimulatedNode other, bool oneWay)
    {
        if (ReferenceEquals(one, other))
        {
            return;
        }

        _cluster.Simulation.Network.Cut(one.Machine.Address, other.Machine.Address);
        if (!oneWay)
        {
            _cluster.Simulation.Network.Cut(other.Machine.Address, one.Machine.Address);
        }

        Note($"cut {one.Machine.Name} {(oneWay ? "to" : "and")} {other.Machine.Name}");
    }

    private void Reset(SimulatedNode one, SimulatedNode other)
    {
        _cluster.Simulation.Network.ResetConnections(one.Machine.Address, other.Machine.Address);
        Note($"reset connections of {one.Machine.Name} and {other.Machine.Name}");
    }

    private void StepClock(SimulatedNode node)
    {
        var step = _random.Between(-_options.ClockStepMax, _options.ClockStepMax);
        node.Machine.Clock.Offset += step;
        Note($"stepped the clock of {node.Machine.Name} by {step}");
    }

    private void SetClockAhead(SimulatedNode node)
    {
        // Two wrong clocks could be a majority, whose time the cluster would take.
        if (_sickness is { IsOfClock: true } || SparesClockOf(node))
        {
            return;
        }

        Note($"set the clock of {node.Machine.Name} an hour ahead");
        node.Machine.Clock.Offset += TimeSpan.FromHours(1);
        _cluster.Simulation.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
        node.Machine.Clock.Offset -= TimeSpan.FromHours(1);
        Note($"corrected the clock of {node.Machine.Name}");
    }

    private void SetClockWrong(SimulatedNode node)
    {
        if (!SparesClockOf(node))
        {
            Sicken(node, [SicknessKind.ClockAhead, SicknessKind.ClockBehind]);
        }
    }

    private bool SparesClockOf(SimulatedNode node) => _options.SparesUnconfirmedClocks
        && _cluster.SharingWith(node).Exists(static one => one is { Machine.Process: not null, Node: not { Time.WasConfirmed: true } });

    private void FillDisk(SimulatedNode node)
    {
        node.Disk.NoSpace = true;
        Note($"filled the disk of {node.Machine.Name}");
    }

    private void ShrinkDisk(SimulatedNode node)
    {
        if (node.Engine is { } engine)
        {
            node.Space.Capacity = engine.ApproximateBytes() + _random.Next(16 * 1024);
            Note($"shrank the disk of {node.Machine.Name} to {node.Space.Capacity} bytes");
        }
    }

    private void Sicken(SimulatedNode node, SicknessKind[] kinds)
    {
        var victims = _cluster.SharingWith(node);
        if (_sickness is null && victims.TrueForAll(static victim => victim.Machine.Process is not null))
        {
            _sickness = new NodeSickness(_cluster, victims, kinds[_random.Next(kinds.Length)], size: null, _random);
            Note($"sickened {node.Machine.Name}, which {_sickness.Begin()}");
        }
    }

    private void EndSickness()
    {
        _sickness?.HealMachines();
        _sickness = null;
    }

    private void Throttle(SimulatedNode from, SimulatedNode to)
    {
        var rate = _random.Next(2_000, 40_000);
        _cluster.Simulation.Network.Throttle(from.Machine.Address, to.Machine.Address, rate);
        Note($"throttled what {from.Machine.Name} sends to {to.Machine.Name} to {rate} bytes per second");
    }

    private void FailSync(SimulatedNode node)
    {
        node.Disk.FailNextSync = true;
        Note($"fails the next sync of {node.Machine.Name}");
    }

    private void SlowDisk(SimulatedNode node)
    {
        node.SyncLatencyMax = _options.SlowSyncMax;
        Note($"slowed the disk of {node.Machine.Name}");
    }

    private void Damage(SimulatedNode node)
    {
        const int parts = 8;
        var part = (uint)_random.Next(parts);
        node.Disk.IsDamaged = (area, key) =>
            node.BadBlock?.Fails(area, key) == true || (area == StorageArea.Data && XxHash32.HashToUInt32(key) % parts == part);
        Note($"damaged an eighth of the data of {node.Machine.Name}");
    }

    private void SlowLink(SimulatedNode from, SimulatedNode to)
    {
        _cluster.Simulation.Network.Slow(from.Machine.Address, to.Machine.Address, _options.SlowLinkMax);
        Note($"delays what {from.Machine.Name} sends to {to.Machine.Name}");
    }

    private void HalfOpen(SimulatedNode forgetful, SimulatedNode other)
    {
        _cluster.Simulation.Network.HalfOpen(forgetful.Machine.Address, other.Machine.Address);
        Note($"half-opened the connections of {forgetful.Machine.Name} with {other.Machine.Name}");
    }

    private void FreezeClock(SimulatedNode node)
    {
        node.Machine.Clock.Freeze(_cluster.Simulation.NowTicks);
        Note($"froze the clock of {node.Machine.Name}");
    }

    internal void SendAway(SimulatedNode node)
    {
        if (_awayUntil.TryGetValue(node.Number, out var until) && until > _cluster.Simulation.NowTicks)
        {
            return;
        }

        var span = _random.Between(_options.AwayMin, _options.AwayMax);
        _awayUntil[node.Number] = _cluster.Simulation.NowTicks + span.Ticks;
        if (node.Machine.Process is not null)
        {
            node.Crash(silent: _random.Chance(0.5) && AllowPowerLoss(node));
        }

        Note($"took {node.Machine.Name} away for {span}");
    }

    private void LoseStore(SimulatedNode node)
    {
        // A quorum write may be on only two disks. Without the loss rule, no disk is wiped while another node is still recovering its data.
        if (_options.AsksLossRule ? CanLose(node) : AreAllWhole && (_options.Remove == 0 || _losses.CanLose(node)))
        {
            node.LoseStore();
            _losses.NoteEmptied(node);
            _cluster.DisksLost++;
            Note($"emptied the disk of {node.Machine.Name}");
        }
    }

    internal bool CanLose(SimulatedNode node) =>
        (!_options.SparesBatches || _losses.CanFinishBatchesWithout(node)) && _losses.CanLose(node);

    /// <summary>Keeps a copy of one node's present store, for <see cref="RevertDisk"/>.</summary>
    private void CopyDisk()
    {
        if (_copy is { } copy && _cluster.Nodes.Contains(copy.Node) && copy.Node.StoresLost == copy.StoresLost)
        {
            return;
        }

        var node = Draw();
        _copy = node.IsWhole ? (node, node.CopyDisk(), node.StoresLost, _cluster.Simulation.Now) : null;
    }

    /// <summary>Puts the copy of a disk back, in one of the two ways in which decision 0046 promises that the peers notice it.</summary>
    private void RevertDisk()
    {
        if (_copy is not var (node, disk, _, taken) || !_losses.CanSetAside(node))
        {
            return;
        }

        // Peers keep a later start durably, so the node may return amid any faults, unless they add peers that know nothing or drop copies.
        FaultKind[] unsuited = [FaultKind.Join, FaultKind.Remove, FaultKind.LoseStore, FaultKind.BadBlock, FaultKind.Alter];
        var returnsLater = !unsuited.Any(MayInject) && _random.Chance(0.7);
        if (returnsLater && node.Machine.Process is not null)
        {
            node.Crash(silent: false);
        }

        RepairAll();
        _cluster.Simulation.RunFor(OldDiskNoticed);
        if (!_cluster.Nodes.Contains(node) || !AreAllWhole || !CanLose(node) || !_losses.CanSetAside(node))
        {
            return;
        }

        node.Crash(silent: true);
        node.RestoreDisk(disk);
        node.GivesUpUncheckedWrites = true;
        _losses.NoteEmptied(node);
        var lost = ++_cluster.DisksLost;
        node.IsAnotherDiskLost = () => _cluster.DisksLost > lost;
        _copy = null;
        Note($"reverted the disk of {node.Machine.Name} to {taken}");
        if (!returnsLater)
        {
            // Peers know a later count only while they run, so the node meets them before the next fault.
            node.Start();
            _cluster.Simulation.RunFor(OldDiskNoticed);
            _cluster.Simulation.RunUntil(() => node.Node?.StoreHold?.Kind != StoreHoldKind.Disputed, DeadConnectionsEnd);
            _cluster.Simulation.RunFor(VerdictStored);
        }
    }

    private void CutDatacenter(SimulatedNode one)
    {
        foreach (var inside in _cluster.Nodes.Where(node => node.Datacenter == one.Datacenter))
        {
            foreach (var outside in _cluster.Nodes.Where(node => node.Datacenter != one.Datacenter))
            {
                _cluster.Simulation.Network.CutBothWays(inside.Machine.Address, outside.Machine.Address);
            }
        }

        Note($"isolated {one.Datacenter}");
    }

    internal void RepairAll() => _cluster.Nodes.ToList().ForEach(Repair);

    private void Repair(SimulatedNode node)
    {
        Note($"mended {node.Machine.Name}");
        foreach (var other in _cluster.Nodes)
        {
            _cluster.Simulation.Network.Heal(node.Machine.Address, other.Machine.Address);
            _cluster.Simulation.Network.Heal(other.Machine.Address, node.Machine.Address);
        }

        Heal(node);
    }

    internal void Heal(SimulatedNode node)
    {
        if (_sickness?.Victims.Contains(node) == true)
        {
            EndSickness();
        }

        node.HealMachine();
        if (node.Machine.Process is { } process)
        {
            process.Resume();
            if (node.HasStopped)
            {
                // The node stopped itself, so restart it as a supervisor would.
                node.Crash(silent: false);
            }
        }

        if (node.Machine.Process is null && _awayUntil.GetValueOrDefault(node.Number) <= _cluster.Simulation.NowTicks)
        {
            node.Start();
        }
    }

    /// <summary>Logs a fault or a repair, and counts it by its first word.</summary>
    internal void Note(string what)
    {
        Done.Add($"{_cluster.Simulation.Now} {what}");
        _cluster.Probes.Hit($"fault: {what[..what.IndexOf(' ', StringComparison.Ordinal)]}");
    }
}
