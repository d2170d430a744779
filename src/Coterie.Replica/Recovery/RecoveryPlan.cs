using System.Collections.Immutable;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Replica.Recovery;

/// <summary>Derives a takeover's entries and its losses from one survey of the members' stores. Pure.</summary>
internal sealed class RecoveryPlan
{
    /// <summary>
    /// How long a loss of a store counts as recent. After that, a member that has recovered from the loss counts as a survivor again.
    /// </summary>
    private static readonly TimeSpan RecentFor = TimeSpan.FromDays(1);

    private readonly ClusterMetadata _metadata;
    private readonly LeaderLayout _layout;
    private readonly SortedDictionary<NodeId, StoreReport> _reports;
    private readonly ImmutableArray<GroupSource> _sources;
    private readonly List<NodeId> _emptied;
    private readonly List<NodeId> _unfenced;

    /// <param name="gone">The members that the operator has given up. They have no reports.</param>
    public RecoveryPlan(
        ClusterMetadata metadata, ImmutableSortedSet<NodeId> gone, SortedDictionary<NodeId, StoreReport> reports, DateTimeOffset now)
    {
        (_metadata, _layout, _reports) = (metadata, metadata.Ring.Leaders ?? LeaderLayout.Of(metadata), reports);
        _sources = [.. new LostGroups(metadata, _layout, reports).Sources()];
        _emptied = [.. reports.Keys.Where(node => IsEmptied(reports[node], now))];
        _unfenced = [.. reports.Keys.Where(node => reports[node].LostAt is not { } lost || lost > metadata.Nodes[node].ReplacedAt)];
        Silent = [.. metadata.Nodes.Keys.Except([.. gone, .. metadata.Ring.Gone, .. reports.Keys])];

        // Find the members whose votes were lost with their stores. With only two voters there are none, because a voter that has
        // lost its store then still votes.
        var forgotten = reports.Keys.Where(node => reports[node].LostAt is null && metadata.Voters.Length > 2);
        Removal = new TakeOver(gone.Intersect(metadata.Nodes.Keys).Except(metadata.Ring.Gone), [.. forgotten]);
    }

    /// <summary>The entry that removes the given-up members. It is needed only if it names any.</summary>
    public TakeOver Removal { get; }

    /// <summary>The members that should have reported, but did not.</summary>
    public IReadOnlyList<NodeId> Silent { get; }

    /// <summary>The members with a damaged Raft log, if any group is to restart. They would erase their rows of such a group.</summary>
    public IReadOnlyList<NodeId> Unreadable => [.. _reports.Keys.Where(node => !_sources.IsEmpty && _reports[node].HasUnreadableLog)];

    /// <summary>The members for which <see cref="Restart"/> must wait: silent, starting, without votes or at another epoch.</summary>
    public IReadOnlyList<NodeId> Awaited =>
        [.. Silent, .. _reports.Keys.Where(node => _reports[node].LostAt is null || _reports[node].Epoch != _metadata.Epoch)];

    /// <summary>The entry that restarts groups and fences off stores; null if there are none. No member may be awaited.</summary>
    public RestartGroups? Restart() => _sources.IsEmpty && _unfenced.Count == 0
        ? null
        : new RestartGroups(_metadata.Epoch, _sources, [.. _unfenced.Select(node => (node, _reports[node].LostAt!.Value))]);

    /// <summary>The entry that accepts the loss of the tables that the report lists as lost; null if it would change nothing.</summary>
    public ChangeLosses? Acceptance()
    {
        var tables = LostKeyspaces().SelectMany(name => _metadata.Stored[name].Tables.Values);
        var lost = _metadata.Nodes.Keys.Except(_reports.Keys.Except(_emptied));
        var change = new ChangeLosses([new(LossKind.Accepted, [.. lost], [.. tables.Select(static table => table.StorageId.Value)])], []);
        return _metadata.FormatLevel >= change.LeastLevel && MetadataTransition.Apply(_metadata, change).Changed ? change : null;
    }

    public RecoveryReport Report()
    {
        var voting = _reports.Keys.Except(Removal.Forgotten).Count(node => _metadata.Voters.Contains(_metadata.Nodes[node].PeerAddress));
        var stopped = TablesOf(_layout.KeyspacesOf(_sources.Select(static source => source.Group)));
        return new RecoveryReport(
            LacksVoters: voting < ReplicaCounts.Majority(_metadata.Voters.Length),
            Groups: _sources.Length,
            Emptied: Ids(_sources.IsEmpty ? _emptied.Intersect(_unfenced) : _emptied),
            Unfenced: Ids(_unfenced),
            Silent: Ids(Silent),
            Starting: Ids(_reports.Keys.Where(node => _reports[node].Epoch != _metadata.Epoch && _reports[node].LostAt is not null)),
            StoppedTables: Names(stopped),
            LostTables: Names(TablesOf(LostKeyspaces())),
            Feeds: Names(stopped.Where(static table => table.Feed is not null)),
            Streams: Names(stopped.Where(static table => table is { Feed: null, Feeds: [.., { Options.IsOn: true }] })));
    }

    /// <summary>
    /// Whether a member has lost its store recently, or has not recovered from the loss. An incarnation is the time of
    /// the loss, in Unix milliseconds.
    /// </summary>
    private static bool IsEmptied(StoreReport store, DateTimeOffset now) => store.LostAt is not { } lost
        || (lost.Value > 0
            && (store.Incarnation > (now - RecentFor).ToUnixTimeMilliseconds() || store.Copies.Any(static copy => copy.IsPassive)));

    private static List<string> Ids(IEnumerable<NodeId> nodes) => [.. nodes.Select(static node => node.ToString())];

    private static List<string> Names(IEnumerable<TableSchema> tables) => [.. tables.Select(static one => $"{one.Keyspace}.{one.Name}")];

    private IEnumerable<string> LostKeyspaces()
    {
        var empty = _sources.Where(source => !source.HasCopy && !IsInParent(source)).Select(static source => source.Group);
        return _layout.KeyspacesOf(empty).Union(_metadata.Stored.Values.Where(HasLostRange).Select(static one => one.Name));
    }

    private bool IsInParent(GroupSource source) => _layout.Groups[source.Group] is { HasBegun: false, Parent.Group: var parent }
        && _sources.Any(other => other.Group == parent && other.HasCopy);

    /// <summary>
    /// Whether the keyspace has a range without an intact replica, other than in the groups that are to restart. This also finds a Raft
    /// group whose members were all emptied, which looks like one that has never had a leader.
    /// </summary>
    private bool HasLostRange(KeyspaceSchema keyspace)
    {
        var intact = _reports.Keys.Except(_emptied).ToHashSet();
        var restarting = _sources.Select(static source => (GroupId?)source.Group).ToHashSet();
        return intact.Count < _metadata.Nodes.Count && PlacedRange.AllOf(_metadata, keyspace)
            .Any(range => !restarting.Contains(range.Group?.Id) && !range.Present.Any(node => intact.Contains(node.Id)));
    }

    private List<TableSchema> TablesOf(IEnumerable<string> keyspaces) =>
    [
        .. keyspaces.Where(_metadata.Keyspaces.ContainsKey).SelectMany(name => _metadata.Keyspaces[name].Tables.Values)
            .Where(static table => !table.IsCompanion()),
    ];
}
