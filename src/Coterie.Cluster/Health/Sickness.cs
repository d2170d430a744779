namespace Coterie.Cluster.Health;

/// <summary>The faults of a node that is alive. Part of the wire format.</summary>
[Flags]
public enum Sickness : byte
{
    None = 0,

    /// <summary>The machine's wall clock is wrong. The node works by the majority's time, so it need not be avoided.</summary>
    WrongClock = 1,

    /// <summary>The node's disk is slow or hung, and those of most of its peers are not.</summary>
    SlowDisk = 2,

    /// <summary>More of the node's links are cut or stall than those of its peers.</summary>
    BadNetwork = 4,

    /// <summary>The node's process waits for a processor much longer than most of its peers do, or so long that its links stall.</summary>
    Starved = 8,
}

public static class Sicknesses
{
    /// <summary>Each cause, with its name in logs, reports and metrics.</summary>
    public static IReadOnlyList<(Sickness Cause, string Name)> Causes { get; } =
    [
        (Sickness.WrongClock, "wrong clock"), (Sickness.SlowDisk, "slow disk"), (Sickness.BadNetwork, "bad network"),
        (Sickness.Starved, "too little CPU time"),
    ];

    /// <summary>Whether work should go to another node.</summary>
    public static bool DelaysRequests(this Sickness sickness) => (sickness & ~Sickness.WrongClock) != Sickness.None;

    public static string[] Names(this Sickness sickness) =>
        [.. Causes.Where(one => sickness.HasFlag(one.Cause)).Select(static one => one.Name)];

    public static string Describe(this Sickness sickness) => string.Join(", ", sickness.Names());
}
