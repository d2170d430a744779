using Coterie.Model.Consistency;

namespace Coterie.Cluster.Health;

/// <summary>
/// Ensures that only a minority of the nodes refuses clients. A node first announces in its health report that it may refuse. It may
/// start to refuse once a majority of the members, including one in its data centre, have answered later heartbeats without such an
/// announcement of their own. Pure.
/// </summary>
/// <remarks>
/// Among the nodes that refuse, the last to announce has seen the announcements of all the others. So the majority that consented to it
/// contains no refusing node. This holds however late messages are. Merely comparing health reports would not be safe, because on a host
/// that is short of CPU time every node's reports are out of date.
/// </remarks>
internal sealed class RefusalConsent
{
    private bool _wasAnnounced;

    /// <summary>A time at which the announcement was certainly published; null if there is none yet.</summary>
    private TimeSpan? _publishedAt;
    private bool _isGiven;

    /// <param name="announces">Whether the report that results from this update has the announcement.</param>
    /// <param name="peers">The watched members that serve clients.</param>
    /// <returns>Whether this node may refuse clients. Consent lasts as long as the announcement.</returns>
    public bool Update(TimeSpan now, bool announces, IReadOnlyList<PeerSigns> peers)
    {
        _publishedAt = announces && _wasAnnounced ? _publishedAt ?? now : null;
        _wasAnnounced = announces;
        var consenting = peers.Where(peer => peer.Report is { MayRefuse: false } && now - peer.ReportAge >= _publishedAt).ToList();
        var isEnough = consenting.Count >= ReplicaCounts.Majority(peers.Count + 1) && consenting.Exists(static peer => peer.IsLocal);
        return _isGiven = announces && (_isGiven || isEnough);
    }
}
