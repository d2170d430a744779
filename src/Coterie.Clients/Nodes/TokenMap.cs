using System.Collections.Concurrent;
using System.Globalization;
using Coterie.Model.Consistency;

namespace Coterie.Clients.Nodes;

/// <summary>Finds the local replicas of a token, by Cassandra's placement rules. A wrong answer costs one more hop, and is never unsafe.</summary>
internal sealed class TokenMap
{
    private readonly long[] _tokens;
    private readonly Member[] _owners;
    private readonly string _datacenter;
    private readonly int _localRacks;
    private readonly bool _hasNodeForEachMember;
    private readonly Dictionary<string, KeyspaceRow> _keyspaces;

    /// <summary>The replicas of each range, by keyspace. A range's entry is computed on first use.</summary>
    private readonly ConcurrentDictionary<string, ClusterNode[]?[]> _replicas = new(StringComparer.Ordinal);

    public TokenMap(IReadOnlyList<Member> members, string datacenter, IEnumerable<KeyspaceRow> keyspaces)
    {
        var ring = members.SelectMany(static member => member.Row.Tokens.Select(token => (Token: Parse(token), Owner: member))).OrderBy(static one => one.Token).ToList();
        (_tokens, _owners, _datacenter) = ([.. ring.Select(static one => one.Token)], [.. ring.Select(static one => one.Owner)], datacenter);
        _localRacks = _owners.Where(static owner => owner.Node is not null).DistinctBy(static owner => owner.Row.Rack).Count();
        _hasNodeForEachMember = members.Select(static member => member.Node).OfType<ClusterNode>().Distinct().Count() == members.Count;
        _keyspaces = keyspaces.ToDictionary(static keyspace => keyspace.KeyspaceName, StringComparer.Ordinal);

        // Only Murmur3Partitioner's tokens fit. With another partitioner the caller passes no keyspaces, so the tokens are not used.
        static long Parse(string token) => long.TryParse(token, CultureInfo.InvariantCulture, out var value) ? value : 0;
    }

    public IEnumerable<string> Keyspaces => _keyspaces.Keys;

    public bool IsLeaderBased(string keyspace) => _keyspaces.GetValueOrDefault(keyspace)?.IsLeaderBased == true;

    /// <summary>Returns a token for each different set of replicas; with several data centres or shared addresses, for each range.</summary>
    public long[] SampleTokens(string keyspace) => _hasNodeForEachMember
        ? [.. _tokens.DistinctBy(token => ReplicasOf(keyspace, token).ToHashSet(), HashSet<ClusterNode>.CreateSetComparer())]
        : [.. _tokens];

    /// <summary>Whether too few of a token's replicas answer the client for this level. It sees only the local data centre.</summary>
    public bool LacksReplicas(string keyspace, long token, Consistency level)
    {
        var replicas = ReplicasOf(keyspace, token);
        var counted = level is Consistency.Serial or Consistency.LocalSerial ? ConsistencyLevel.Quorum : (ConsistencyLevel)level;
        var required = ReplicaCounts.For(counted, new Dictionary<string, int> { [_datacenter] = replicas.Length }, _datacenter);
        return replicas.Length > 0 && replicas.Count(static node => node.IsAnswering) < required.Count;
    }

    public ClusterNode[] ReplicasOf(string keyspace, long token)
    {
        if (_tokens.Length == 0 || !_keyspaces.TryGetValue(keyspace, out var row))
        {
            return [];
        }

        var found = Array.BinarySearch(_tokens, token);
        var range = (found >= 0 ? found : ~found) % _tokens.Length;
        return _replicas.GetOrAdd(keyspace, static (_, ranges) => new ClusterNode[]?[ranges], _tokens.Length)[range] ??= Place(row.Replication, range);
    }

    private ClusterNode[] Place(Dictionary<string, string> replication, int range)
    {
        var clockwise = Enumerable.Range(range, _owners.Length).Select(at => _owners[at % _owners.Length]).Distinct();
        if (int.TryParse(replication.GetValueOrDefault(_datacenter), CultureInfo.InvariantCulture, out var copies))
        {
            // NetworkTopologyStrategy uses a rack again only as often as there are more copies than racks.
            var (racks, repeats) = (new HashSet<string?>(), copies - _localRacks);
            clockwise = clockwise.Where(member => member.Node is not null && (racks.Add(member.Row.Rack) || repeats-- > 0));
        }
        else if (!int.TryParse(replication.GetValueOrDefault("replication_factor"), CultureInfo.InvariantCulture, out copies))
        {
            return [];
        }

        return [.. clockwise.Take(copies).Select(static member => member.Node).OfType<ClusterNode>()];
    }

    /// <param name="Node">Null for a node of another data centre.</param>
    public sealed record Member(NodeRow Row, ClusterNode? Node);
}
