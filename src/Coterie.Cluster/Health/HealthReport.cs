namespace Coterie.Cluster.Health;

/// <summary>A node's health as its heartbeats carry it: its own verdict, and the figures with which its peers compare theirs.</summary>
/// <param name="DiskDelay">The longest of its latest syncs and reads.</param>
/// <param name="BadLinks">The number of watched members whose replies stall or do not arrive.</param>
/// <param name="TimerDelay">How late its timers fire on average, which shows how long the process waits for a processor.</param>
internal readonly record struct HealthReport(Sickness Sickness, TimeSpan DiskDelay, int BadLinks, TimeSpan TimerDelay = default)
{
    /// <summary>Whether the node refuses clients, or may soon (<see cref="RefusalConsent"/>).</summary>
    public bool MayRefuse { get; init; }
}

/// <summary>How late the timer of a round of heartbeats has fired.</summary>
/// <param name="IsBusy">
/// Whether this node's traffic explains a delay. The delay is reported even then, and the peers compare their own delays with it.
/// </param>
internal readonly record struct TimerSample(TimeSpan Delay, bool IsBusy);

/// <summary>The health of a watched member, as this node sees it.</summary>
/// <param name="Report">Null if the link is cut, or if the member's version reports no health.</param>
/// <param name="IsLocal">Whether the member is in this node's data centre.</param>
/// <param name="ReportAge">The time since this node sent the heartbeat that the report answered.</param>
/// <param name="ServesClients">False for a member that is joining or departing.</param>
internal readonly record struct PeerSigns(
    LinkState Link, HealthReport? Report, bool IsLocal, TimeSpan ReportAge = default, bool ServesClients = true)
{
    /// <summary>
    /// Returns the health of a machine, which is that of its healthiest node. A fault of one process says nothing about the machine.
    /// </summary>
    public static PeerSigns Best(IEnumerable<PeerSigns> nodes) => nodes.MinBy(static node => (
        node.Link,
        !node.ServesClients,
        node.Report?.MayRefuse,
        node.Report?.Sickness.DelaysRequests(),
        node.Report?.BadLinks,
        node.ReportAge));
}

internal enum LinkState : byte
{
    Good,

    /// <summary>Replies arrive, but are late again and again, as with packet loss.</summary>
    Stalling,

    /// <summary>No replies arrive.</summary>
    Cut,
}
