using System.Net;
using System.Net.Sockets;
using Coterie.Clients.Connections;
using Coterie.Clients.Cql;
using Coterie.Clients.Requests;
using Coterie.Model.Keys;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Clients.Nodes;

/// <summary>
/// The nodes of the local data centre, and the choice among them. It reads the system tables again after every event or lost connection, and
/// once a minute. Every connection receives events, so there is no control connection that could fail. One timer drives all nodes.
/// </summary>
internal sealed class Topology : IDisposable
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private const int RefreshTicksMin = 5;
    private const int RefreshTicksMax = 600;

    private readonly Lock _lock = new();
    private readonly Action _forgetSchema;
    private readonly ITimer _timer;

    /// <summary>Nodes that are no longer listed. Each is closed when its last request has ended.</summary>
    private readonly List<ClusterNode> _retired = [];
    private volatile ClusterNode[] _nodes = [];
    private volatile TokenMap? _tokens;
    private Task<Exception?> _discovery = Task.FromResult<Exception?>(null);
    private volatile bool _isStale;
    private volatile bool _isDisposed;
    private Task _poolMarker = Task.CompletedTask;
    private int _ticksSinceRefresh;
    private uint _turn;

    /// <param name="forgetSchema">Called when the schema may have changed.</param>
    public Topology(CoterieClientOptions options, ClientEnvironment environment, Action forgetSchema)
    {
        (Options, Environment, _forgetSchema) = (options, environment, forgetSchema);
        (Identity, Datacenter) = (new ClusterIdentity(options), options.LocalDatacenter);
        Keyspace = options.Keyspace is ['"', .. var quoted, '"'] ? quoted : options.Keyspace?.ToLowerInvariant();
        Log = options.Logging?.CreateLogger<CoterieClient>() ?? NullLogger<CoterieClient>.Instance;
        _timer = environment.Time.CreateTimer(_ => OnTick(), null, Tick, Tick);
    }

    public CoterieClientOptions Options { get; }

    public ClientEnvironment Environment { get; }

    public ClusterIdentity Identity { get; }

    public ILogger Log { get; }

    public ClusterNode[] Nodes => _nodes;

    /// <summary>Whether the client has read the cluster's description at least once.</summary>
    public bool IsKnown => _tokens is not null;

    /// <summary>Null until the cluster is known.</summary>
    public TokenMap? Tokens => _tokens;

    /// <summary>The default keyspace. As in CQL, its name is case-sensitive only in quotes.</summary>
    public string? Keyspace { get; }

    public string? Datacenter { get; private set; }

    /// <summary>False for Cassandra, and before the first connection.</summary>
    public bool IsCoterie { get; private set; }

    /// <summary>
    /// Returns a connected replica, or else any connected node: one in the client's rack, and the one with the fewest requests in flight.
    /// Null if all are excluded or down.
    /// </summary>
    /// <param name="prefersFirst">Whether to take the replicas in ring order, so that all clients' conditional writes meet at one node.</param>
    public ClusterNode? Choose(string? keyspace, long? token, List<ClusterNode>? excluded, bool prefersFirst = false)
    {
        var replica = keyspace is null || token is null || _tokens is not { } tokens ? null : Best(tokens.ReplicasOf(keyspace, token.Value), excluded, prefersFirst);
        return replica is { IsSuspect: false } ? replica : Best(_nodes, excluded, prefersFirst: false);
    }

    /// <summary>Tries all known nodes and contact points at once, and learns the cluster from the first that answers. Callers share one attempt.</summary>
    /// <returns>Why no node can be used, or null.</returns>
    public Task<Exception?> DiscoverAsync()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(CoterieClient));
            return _discovery.IsCompleted ? _discovery = TryDiscoverAsync() : _discovery;
        }
    }

    /// <summary>Connects to the nodes that have not been tried yet. Completes when one attempt has ended, and never faults.</summary>
    public Task ConnectAnotherAsync()
    {
        var untried = Array.FindAll(_nodes, static node => node is { Connection: null, Problem: null });
        return untried.Length == 0 ? Task.CompletedTask : Task.WhenAny(untried.Select(static node => node.ConnectAsync()));
    }

    public void Invalidate() => _isStale = true;

    public void OnEvent(string type)
    {
        Invalidate();
        if (type == "SCHEMA_CHANGE")
        {
            _forgetSchema();
        }
        else
        {
            Array.ForEach(_nodes, static node => node.Hurry());
        }
    }

    /// <summary>Called just before a node's new connection is used. The events of that node were missed while it had none.</summary>
    public void OnConnecting()
    {
        Invalidate();
        _forgetSchema();
    }

    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
            Array.ForEach([.. _nodes, .. _retired], static node => node.Close());
        }
    }

    private ClusterNode? Best(ClusterNode[] nodes, List<ClusterNode>? excluded, bool prefersFirst)
    {
        var (best, least, first) = (default(ClusterNode), int.MaxValue, prefersFirst ? 0 : _turn++ % ushort.MaxValue);
        for (var i = 0; i < nodes.Length; i++)
        {
            var node = nodes[(first + i) % nodes.Length];
            if (node.Connection is not { } connection || excluded?.Contains(node) == true)
            {
                continue;
            }

            // Each handicap outweighs all that follow it.
            var load = node.IsSuspect ? 2 * Streams.InFlightMax : 0;
            load += prefersFirst ? 0 : (node.IsNear ? 0 : Streams.InFlightMax) + connection.InFlight;
            if (load < least)
            {
                (best, least) = (node, load);
            }
        }

        return best;
    }

    private void OnTick()
    {
        lock (_lock)
        {
            var now = Environment.Time.GetTimestamp();
            foreach (var node in _retired.FindAll(static node => node.Connection is not { InFlight: > 0 }))
            {
                node.Close();
                _retired.Remove(node);
            }

            var endsPass = HasPoolCaughtUp();
            _retired.ForEach(node => node.OnTick(now, endsPass));
            if (_isDisposed)
            {
                return;
            }

            Array.ForEach(_nodes, node => node.OnTick(now, endsPass));
            if (++_ticksSinceRefresh >= (_isStale ? RefreshTicksMin : RefreshTicksMax) && Choose(null, null, null) is not null)
            {
                _ = DiscoverAsync();
            }
        }
    }

    /// <summary>Whether the pool has run the work that was queued at an earlier tick. The system's timers overtake that queue.</summary>
    private bool HasPoolCaughtUp()
    {
        var hasCaughtUp = _poolMarker.IsCompleted;
        if (hasCaughtUp && Environment.Time == TimeProvider.System)
        {
            _poolMarker = Task.Factory.StartNew(static () => { }, default, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
        }

        return hasCaughtUp;
    }

    private async Task<Exception?> TryDiscoverAsync()
    {
        await Task.Yield();

        // A contact point may be in another data centre, so it serves no request until Learn has listed it.
        var contacts = new List<ClusterNode>();
        try
        {
            var node = Choose(null, null, null) ?? await ConnectAnyAsync(contacts);
            (_isStale, _ticksSinceRefresh) = (false, 0);
            using var timeout = new CancellationTokenSource(Options.ConnectionTimeout, Environment.Time);
            var connection = node.Connection ?? throw new IOException($"{node.Address} closed the connection");
            var rows = await connection.ReadNodesAsync(node.Address, timeout.Token);
            var keyspaces = await connection.SelectAsync<KeyspaceRow>("SELECT * FROM system_schema.keyspaces", timeout.Token);
            var names = Options.UsesTls || Options.AddressMap.Count > 0 ? await connection.ReadNamesAsync(timeout.Token) : [];
            var peers = await Task.WhenAll(rows.Skip(1).Select(peer => TranslateAsync(peer.Address, peer.Row, names, timeout.Token)));
            Identity.Learn(rows, names);
            Learn([rows[0], .. peers], keyspaces, contacts);
            if (Choose(null, null, null) is null)
            {
                await FirstConnectedAsync(_nodes, []);
            }

            return null;
        }
        catch (Exception e)
        {
            Invalidate();
            return e is OperationCanceledException ? new IOException($"No node described the cluster within {Options.ConnectionTimeout.TotalSeconds} s") : e;
        }
        finally
        {
            Identity.Contacts = [];
            contacts.Except(_nodes).ToList().ForEach(static contact => contact.Close());
        }
    }

    /// <summary>Resolves the contact points again, because all nodes may have new addresses, and connects to any node.</summary>
    private async Task<ClusterNode> ConnectAnyAsync(List<ClusterNode> contacts)
    {
        var problems = new List<Exception>();
        foreach (var contactPoint in Options.ContactPoints)
        {
            try
            {
                using var timeout = new CancellationTokenSource(Options.ConnectionTimeout, Environment.Time);
                var addresses = await Environment.ResolveAsync(contactPoint, Options.Port, timeout.Token);
                contacts.AddRange(addresses.Select(address => NodeAt(address, contacts)).ToList());
            }
            catch (IOException e)
            {
                problems.Add(e);
            }
        }

        Identity.Contacts = [.. contacts.Select(static contact => contact.Address)];
        return await FirstConnectedAsync([.. _nodes.Union(contacts)], problems);
    }

    private async Task<ClusterNode> FirstConnectedAsync(ClusterNode[] nodes, List<Exception> problems)
    {
        var attempts = nodes.Select(static node => node.ConnectAsync()).ToList();
        while (attempts.Count > 0)
        {
            attempts.Remove(await Task.WhenAny(attempts));
            if (Array.Find(nodes, static node => node.Connection is not null) is { } connected)
            {
                return connected;
            }
        }

        problems.AddRange(nodes.Select(static node => node.Problem).OfType<Exception>());

        // While the contact points are down, a refused login at an address that has never worked may come from another cluster.
        var login = nodes.Where(node => node.HostId is not null || Identity.Contacts is [] || Identity.Contacts.Contains(node.Address))
            .Select(static node => node.Problem)
            .FirstOrDefault(static e => e is CredentialsNeededException or CqlErrorException { Code: (int)ErrorCode.BadCredentials });
        throw login is not null
            ? new InvalidRequestException($"Cannot log in: {login.Message}", login)
            : new IOException($"No node can be reached: {string.Join("; ", problems.Take(3).Select(static problem => problem.Message))}", problems.FirstOrDefault());
    }

    /// <summary>Applies the address map to a peer. Its address becomes null if it is mapped to a name that does not resolve.</summary>
    private async Task<(IPEndPoint? Address, NodeRow Row)> TranslateAsync(
        IPEndPoint advertised, NodeRow row, NameRow[] names, CancellationToken cancellationToken)
    {
        var host = Array.Find(names, name => name.HostId == row.HostId)?.Host;
        if (AddressTranslation.Find(Options.AddressMap, advertised, host) is not { } target)
        {
            return (advertised, row);
        }

        try
        {
            var addresses = await Environment.ResolveAsync(target, advertised.Port, cancellationToken);
            return (addresses.MinBy(static address => address.AddressFamily != AddressFamily.InterNetwork), row);
        }
        catch (IOException e)
        {
            Log.CannotConnect(advertised, e.Message);
            return (null, row);
        }
    }

    /// <summary>Prefers a connection that already leads to the member: a forwarded port may be the only way to it.</summary>
    private ClusterNode? NodeOf(Guid? hostId, IPEndPoint? address, List<ClusterNode> contacts) =>
        _nodes.Concat(contacts).Where(node => node is { Connection: not null, HostId: not null } && node.HostId == hostId)
            .MaxBy(node => node.Address.Equals(address))
        ?? (address is null ? null : NodeAt(address, contacts));

    private ClusterNode NodeAt(IPEndPoint address, List<ClusterNode> contacts) =>
        _nodes.Concat(contacts).FirstOrDefault(node => node.Address.Equals(address)) ?? new ClusterNode(address, this);

    private void Learn(List<(IPEndPoint? Address, NodeRow Row)> rows, KeyspaceRow[] keyspaces, List<ClusterNode> contacts)
    {
        var all = rows.Select(static row => row.Row.DataCenter!).Distinct().ToList();
        var contacted = rows.Where(row => contacts.Exists(contact => contact.Address.Equals(row.Address))).Select(static row => row.Row.DataCenter!).Distinct();
        var datacenter = Datacenter ?? (contacted.ToList() is [var only] ? only : null);
        if (datacenter is null || !all.Contains(datacenter))
        {
            throw new InvalidRequestException($"Set {nameof(Options.LocalDatacenter)} to one of the cluster's data centres: {string.Join(", ", all)}");
        }

        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(CoterieClient));

            // Members that are mapped to one address share its node.
            var (members, known) = (new List<TokenMap.Member>(), contacts.ToList());
            foreach (var (address, row) in rows)
            {
                var node = row.DataCenter == datacenter ? NodeOf(row.HostId, address, known) : null;
                members.Add(new TokenMap.Member(row, node));
                node?.IsInOwnRack = Options.LocalRack is not null && row.Rack == Options.LocalRack;
                known.AddRange(node is null ? [] : [node]);
                if (node?.Connection is { } connection && !Identity.IsMember(node.HostId))
                {
                    connection.Break(new IOException($"The node at {node.Address} is not a member of the cluster"));
                }
            }

            ClusterNode[] listed = [.. members.Select(static member => member.Node).OfType<ClusterNode>().Distinct()];
            _retired.AddRange(_nodes.Except(listed));
            (Datacenter, IsCoterie, _nodes) = (datacenter, keyspaces.Any(static keyspace => keyspace.Consistency is not null), listed);
            _tokens = new TokenMap(members, datacenter, rows[0].Row.Partitioner == Partitioner.CassandraName ? keyspaces : []);
        }
    }
}
