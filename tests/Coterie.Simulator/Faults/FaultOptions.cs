namespace Coterie.Simulator.Faults;

/// <summary>Which faults a run may meet. Weights are relative to one another; 0 leaves a fault out.</summary>
public sealed record FaultOptions
{
    public int Kill { get; init; } = 3;

    /// <summary>Power loss: as kill, but the peers are told nothing.</summary>
    public int Vanish { get; init; } = 2;

    /// <summary>All nodes at the same moment.</summary>
    public int KillAll { get; init; } = 1;

    public int Pause { get; init; } = 2;

    public int Cut { get; init; } = 3;

    public int CutOneWay { get; init; } = 3;

    public int Reset { get; init; } = 2;

    public int ClockStep { get; init; } = 1;

    public int NoSpace { get; init; } = 1;

    public int FailSync { get; init; } = 1;

    /// <summary>Syncs take up to <see cref="SlowSyncMax"/>.</summary>
    public int SlowDisk { get; init; } = 1;

    /// <summary>Some keys of a node's data cannot be read.</summary>
    public int Damage { get; init; } = 1;

    /// <summary>One direction between two nodes takes up to <see cref="SlowLinkMax"/> longer.</summary>
    public int SlowLink { get; init; } = 1;

    /// <summary>One of two nodes loses their connections, and the other does not know.</summary>
    public int HalfOpen { get; init; } = 1;

    /// <summary>A wall clock stands still.</summary>
    public int FreezeClock { get; init; } = 1;

    /// <summary>A wall clock is an hour ahead for up to three seconds, and is then corrected.</summary>
    public int ClockAhead { get; init; }

    /// <summary>A node is down for <see cref="AwayMin"/> to <see cref="AwayMax"/>, whatever is mended meanwhile.</summary>
    public int Away { get; init; }

    /// <summary>A node loses its store, if all others have all of theirs.</summary>
    public int LoseStore { get; init; }

    /// <summary>All nodes of one data centre are cut from all others.</summary>
    public int CutDatacenter { get; init; }

    /// <summary>Another node joins the cluster, as long as it has fewer than <see cref="NodesMax"/>.</summary>
    public int Join { get; init; }

    /// <summary>A node leaves, as long as <see cref="NodesMin"/> are left.</summary>
    public int Leave { get; init; }

    /// <summary>A node that was told to leave is told to stay.</summary>
    public int Keep { get; init; }

    /// <summary>
    /// A node is down or hangs, and is removed for good, or replaced by another one: at any moment at which <see cref="LossRule"/> allows it, since what only it may have is lost. Then its machine comes back all the same.
    /// </summary>
    public int Remove { get; init; }

    /// <summary>No node is removed on which alone the end of a logged batch depends.</summary>
    public bool SparesBatches { get; init; }

    /// <summary>How long a node is dead, at most, before it is removed or replaced.</summary>
    public TimeSpan UnnoticedMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>All keyspaces get another number of copies, of <see cref="CopiesMin"/> to <see cref="CopiesMax"/>.</summary>
    public int Alter { get; init; }

    /// <summary>A node is killed, and is in another rack when it starts again, of the first <see cref="Racks"/>.</summary>
    public int ChangeRack { get; init; }

    public int Racks { get; init; } = 3;

    public int CopiesMin { get; init; } = 2;

    public int CopiesMax { get; init; } = 5;

    public int NodesMax { get; init; } = 7;

    public int NodesMin { get; init; } = 3;

    /// <summary>Undoes one of the above, or starts what is down.</summary>
    public int Repair { get; init; } = 12;

    /// <summary>Between two losses of power, at least.</summary>
    public TimeSpan VanishApart { get; init; }

    /// <summary>How far a clock is stepped at most.</summary>
    public TimeSpan ClockStepMax { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan SlowSyncMax { get; init; } = TimeSpan.FromMilliseconds(300);

    public TimeSpan SlowLinkMax { get; init; } = TimeSpan.FromMilliseconds(200);

    public TimeSpan AwayMin { get; init; } = TimeSpan.FromSeconds(20);

    public TimeSpan AwayMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Chance that a chunk on the network is held up for up to half a second.</summary>
    public double StallChance { get; init; } = 0.002;

    /// <summary>Chance that a chunk on the network is lost, and its connection with it.</summary>
    public double LossChance { get; init; } = 0.0003;

    /// <summary>Chance that a read is not answered from a replica's cache.</summary>
    public double ColdChance { get; init; } = 0.1;

    /// <summary>Between two faults, at most.</summary>
    public TimeSpan PauseMax { get; init; } = TimeSpan.FromSeconds(2);

    public static FaultOptions None { get; } = new()
    {
        Kill = 0, Vanish = 0, KillAll = 0, Pause = 0, Cut = 0, CutOneWay = 0, Reset = 0, ClockStep = 0, NoSpace = 0, FailSync = 0, SlowDisk = 0, Damage = 0,
        SlowLink = 0, HalfOpen = 0, FreezeClock = 0, Away = 0, LoseStore = 0, CutDatacenter = 0, Join = 0, Leave = 0, Keep = 0, Remove = 0, Alter = 0, ChangeRack = 0, Repair = 0,
        StallChance = 0, LossChance = 0, ColdChance = 0,
    };
}
