namespace Coterie.Simulator.Faults;

/// <summary>The faults that a run injects. Weights are relative to one another, and 0 disables a fault.</summary>
public sealed record FaultOptions
{
    public int Kill { get; init; } = 3;

    /// <summary>The weight of a power loss, which is like a kill except that peers see no connection reset.</summary>
    public int Vanish { get; init; } = 2;

    /// <summary>The weight of cutting the power of several machines, or of all, while most of them are syncing a batch.</summary>
    public int Tear { get; init; }

    /// <summary>The weight of killing all nodes at the same moment.</summary>
    public int KillAll { get; init; } = 1;

    public int Pause { get; init; } = 2;

    public int Cut { get; init; } = 3;

    public int CutOneWay { get; init; } = 3;

    public int Reset { get; init; } = 2;

    public int ClockStep { get; init; } = 1;

    public int NoSpace { get; init; } = 1;

    public int FailSync { get; init; } = 1;

    /// <summary>The weight of slowing a node's disk, so that syncs take up to <see cref="SlowSyncMax"/>.</summary>
    public int SlowDisk { get; init; } = 1;

    /// <summary>The weight of making some keys of a node's data unreadable.</summary>
    public int Damage { get; init; } = 1;

    /// <summary>The weight of delaying one direction of a link by up to <see cref="SlowLinkMax"/>.</summary>
    public int SlowLink { get; init; } = 1;

    /// <summary>The weight of half-opening the connections of two nodes: one loses them and the other does not notice.</summary>
    public int HalfOpen { get; init; } = 1;

    /// <summary>The weight of freezing a node's wall clock.</summary>
    public int FreezeClock { get; init; } = 1;

    /// <summary>The weight of setting a wall clock an hour ahead for up to three seconds.</summary>
    public int ClockAhead { get; init; }

    /// <summary>The weight of taking a node down for <see cref="AwayMin"/> to <see cref="AwayMax"/>. Random healing does not restart it sooner.</summary>
    public int Away { get; init; }

    /// <summary>The weight of wiping a node's store. Without <see cref="AsksLossRule"/>, every node must have all its data.</summary>
    public int LoseStore { get; init; }

    /// <summary>The weight of starting a node from an earlier copy of its disk, where a lost disk would be allowed too.</summary>
    public int OldDisk { get; init; }

    /// <summary>The weight of damaging some rows of a disk for good. It counts as a lost disk, since the node replaces its store.</summary>
    public int BadBlock { get; init; }

    /// <summary>The weight of partitioning one data centre from all others.</summary>
    public int CutDatacenter { get; init; }

    /// <summary>The weight of adding a node, while the cluster has fewer than <see cref="NodesMax"/>.</summary>
    public int Join { get; init; }

    /// <summary>The weight of asking a node to leave, while more than <see cref="NodesMin"/> remain.</summary>
    public int Leave { get; init; }

    /// <summary>The weight of asking a node that holds hints or batches to leave, and taking it away while it does.</summary>
    public int InterruptedLeave { get; init; }

    /// <summary>The weight of cancelling a node's departure.</summary>
    public int Keep { get; init; }

    /// <summary>
    /// The weight of killing or hanging a node and then removing or replacing it. Data that only this node has is lost, so
    /// <see cref="LossRule"/> must allow the removal. The removed node's machine later starts running again.
    /// </summary>
    public int Remove { get; init; }

    /// <summary>If true, <see cref="LossRule"/> spares a node while a logged batch depends on it alone to complete.</summary>
    public bool SparesBatches { get; init; }

    /// <summary>If true, <see cref="LossRule"/> also keeps the guarantees of LOCAL_QUORUM in each data centre.</summary>
    public bool SparesDatacenters { get; init; }

    /// <summary>Whether <see cref="LossRule"/> alone decides when a disk may be wiped, which suits any replication factor.</summary>
    public bool AsksLossRule { get; init; }

    /// <summary>The only kinds of fault that are injected, or null for all that have a weight.</summary>
    public IReadOnlySet<FaultKind>? Only { get; init; }

    /// <summary>The maximum time that a node is dead before it is removed or replaced.</summary>
    public TimeSpan UnnoticedMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The weight of setting all replication factors to between <see cref="CopiesMin"/> and <see cref="CopiesMax"/>.</summary>
    public int Alter { get; init; }

    /// <summary>The weight of killing a node and restarting it in another of the first <see cref="Racks"/> racks.</summary>
    public int ChangeRack { get; init; }

    /// <summary>The weight of limiting one direction of a link to some kilobytes per second.</summary>
    public int Throttle { get; init; }

    /// <summary>The weight of leaving a node so little space that its writes of some seconds fill the disk.</summary>
    public int SmallDisk { get; init; }

    /// <summary>The weight of giving a machine a slow or hung disk, too little CPU time or packet loss. One is sick at a time.</summary>
    public int SickNode { get; init; }

    /// <summary>The weight of setting a machine's clock off by seconds to years, until it is healed. That counts as its sickness.</summary>
    public int WrongClock { get; init; }

    /// <summary>
    /// Whether <see cref="ClockAhead"/> and <see cref="WrongClock"/> spare a node that has not learnt the time since it started. Such a
    /// node follows its wall clock, so nothing is promised about the expiry times that it sets and judges.
    /// </summary>
    public bool SparesUnconfirmedClocks { get; init; }

    /// <summary>The weight of giving all keyspaces copies in <see cref="AlteredDatacenter"/>, or of taking them away.</summary>
    public int AlterDatacenters { get; init; }

    public string AlteredDatacenter { get; init; } = "dc2";

    /// <summary>Whether <see cref="AlterDatacenters"/> only adds copies. The remaining copies of a range might all be lost ones.</summary>
    public bool KeepsDatacenters { get; init; }

    /// <summary>The weight of a step of a <see cref="RollingUpgrade"/>.</summary>
    public int Upgrade { get; init; }

    /// <summary>Whether nodes acknowledge before they sync. <see cref="LossRule"/> must then allow each power loss.</summary>
    public bool LosesUnsyncedWrites { get; init; }

    public int Racks { get; init; } = 3;

    public int CopiesMin { get; init; } = 2;

    public int CopiesMax { get; init; } = 5;

    public int NodesMax { get; init; } = 7;

    public int NodesMin { get; init; } = 3;

    /// <summary>The weight of healing one node's faults and restarting it if it is down.</summary>
    public int Repair { get; init; } = 12;

    /// <summary>The minimum time between two power losses.</summary>
    public TimeSpan VanishApart { get; init; }

    /// <summary>The maximum size of a clock step.</summary>
    public TimeSpan ClockStepMax { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan SlowSyncMax { get; init; } = TimeSpan.FromMilliseconds(300);

    public TimeSpan SlowLinkMax { get; init; } = TimeSpan.FromMilliseconds(200);

    public TimeSpan AwayMin { get; init; } = TimeSpan.FromSeconds(20);

    public TimeSpan AwayMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Chance that a chunk on the network is held up for up to half a second.</summary>
    public double StallChance { get; init; } = 0.002;

    /// <summary>Chance that a chunk on the network is lost, and its connection with it.</summary>
    public double LossChance { get; init; } = 0.0003;

    /// <summary>Chance that a read misses a replica's cache.</summary>
    public double ColdChance { get; init; } = 0.1;

    /// <summary>The maximum time between two faults.</summary>
    public TimeSpan PauseMax { get; init; } = TimeSpan.FromSeconds(2);

    public static FaultOptions None { get; } = new()
    {
        Kill = 0, Vanish = 0, KillAll = 0, Pause = 0, Cut = 0, CutOneWay = 0, Reset = 0, ClockStep = 0, NoSpace = 0, FailSync = 0, SlowDisk = 0, Damage = 0,
        SlowLink = 0, HalfOpen = 0, FreezeClock = 0, Away = 0, LoseStore = 0, CutDatacenter = 0, Join = 0, Leave = 0, Keep = 0, Remove = 0, Alter = 0, ChangeRack = 0, Repair = 0,
        StallChance = 0, LossChance = 0, ColdChance = 0,
    };

    /// <summary>The weight that a kind of fault has unless a run sets it. Each weight is the property with its kind's name.</summary>
    public static int DefaultWeightOf(FaultKind kind) => (int)typeof(FaultOptions).GetProperty($"{kind}")!.GetValue(new FaultOptions())!;
}
