using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using Coterie.Clients;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Testing;

/// <summary>
/// An in-process Coterie cluster for tests: real nodes, with sockets on free loopback addresses and stores in a temporary directory.
/// Disposing it stops the nodes and removes the directory. Any number of clusters may run side by side.
/// </summary>
/// <example>
/// <code>
/// await using var cluster = await CoterieCluster.StartAsync(3);
/// await cluster.ExecuteScriptAsync(File.ReadAllText("schema.cql"));
/// await cluster.Nodes[1].KillAsync();
/// await cluster.Client.ExecuteAsync($"INSERT INTO shop.cart (id, item) VALUES ({1}, {"tea"})");
/// </code>
/// </example>
[SuppressMessage("ApiDesign", "RS0026", Justification = "Both overloads of StartAsync are released, and their first parameters tell them apart.")]
public sealed class CoterieCluster : IAsyncDisposable
{
    private const string SeeTheLog = $"the nodes say why to {nameof(CoterieClusterOptions)}.{nameof(CoterieClusterOptions.Logging)}";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan ComparePause = TimeSpan.FromMilliseconds(50);

    private readonly ScratchDirectory? _scratch;
    private readonly string? _keyspace;
    private readonly Lazy<CoterieClient> _client;

    /// <summary>Chooses the nodes' addresses without starting any node.</summary>
    /// <param name="directory">A persistent data directory, or null to use a temporary one.</param>
    /// <param name="loggingOf">Returns the logger factory for a node index. Null uses the one in the options.</param>
    internal CoterieCluster(CoterieClusterOptions options, string? directory = null, Func<int, ILoggerFactory>? loggingOf = null)
    {
        _keyspace = options.Keyspace;
        var addresses = NodeAddresses.Free(options.Nodes * options.Datacenters);
        directory ??= (_scratch = new ScratchDirectory()).Path;
        loggingOf ??= _ => options.Logging ?? NullLoggerFactory.Instance;
        Nodes = [.. addresses.Select((own, index) => new CoterieClusterNode(own, options.DatacenterOf(index), Settings(index), new TestRig(options.InMemory, Clock), loggingOf(index)))];
        _client = new(() =>
        {
            var client = CoterieClientOptions.Parse(ConnectionString);
            client.Logging = options.Logging;
            return new CoterieClient(client);
        });

        IReadOnlyList<string> Settings(int index) =>
        [
            "--ClusterName=testing",
            $"--DataDirectory={DirectoryOf(directory, index)}",
            $"--Datacenter={options.DatacenterOf(index)}",
            $"--Cql:Address={addresses[index].Cql}",
            $"--Peer:Address={addresses[index].Peer}",
            $"--Admin:Address={addresses[index].Admin}",
            .. addresses.Select((one, place) => $"--InitialNodes:{place}={one.Peer}"),
            "--Storage:BlockCache=8MiB",
            "--Storage:RowCache=8MiB",
            .. options.Settings.Select(setting => $"--{setting.Key}={setting.Value}"),
        ];
    }

    /// <summary>All nodes, running or not.</summary>
    public IReadOnlyList<CoterieClusterNode> Nodes { get; }

    /// <summary>The nodes' CQL addresses, to pass to a driver.</summary>
    public IReadOnlyList<IPEndPoint> ContactPoints => [.. Nodes.Select(node => node.ContactPoint)];

    /// <summary>The connection string for <see cref="CoterieClient"/>. It names the nodes of the first data centre.</summary>
    public string ConnectionString =>
        $"Contact Points={string.Join(',', Nodes.Where(node => node.Datacenter == Nodes[0].Datacenter).Select(static node => node.ContactPoint))}"
        + (_keyspace is null ? "" : $";Default Keyspace='{_keyspace}'");

    /// <summary>A client for <see cref="ConnectionString"/>, which is disposed with the cluster.</summary>
    public CoterieClient Client => _client.Value;

    /// <summary>The clock by which values expire. Move it forward, and TTLs run out at once.</summary>
    public CoterieClock Clock { get; } = new();

    /// <summary>The temporary directory with the nodes' data; null if the cluster was given a persistent one.</summary>
    internal string? ScratchPath => _scratch?.Path;

    /// <summary>Starts a cluster of one data centre. Completes when every node serves clients and sees all others.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="cancellationToken">Cancels the start and cleans up.</param>
    public static Task<CoterieCluster> StartAsync(int nodes = 3, CancellationToken cancellationToken = default) =>
        StartAsync(new CoterieClusterOptions { Nodes = nodes }, cancellationToken);

    /// <summary>Starts a cluster. Completes when every node serves clients and sees all others.</summary>
    /// <param name="options">The cluster's configuration.</param>
    /// <param name="cancellationToken">Cancels the start and cleans up.</param>
    /// <exception cref="InvalidOperationException">The cluster cannot start as configured; the message says why.</exception>
    /// <exception cref="TimeoutException">The cluster was not ready within a minute.</exception>
    public static async Task<CoterieCluster> StartAsync(CoterieClusterOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Nodes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Datacenters, 1);
        var cluster = new CoterieCluster(options);
        try
        {
            await cluster.StartAllAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Executes a statement at QUORUM on the first running node that is neither paused nor cut off. Use it for schema and seed data; the
    /// behaviour under test should go through <see cref="Client"/>.
    /// </summary>
    /// <param name="statement">One CQL statement.</param>
    /// <param name="cancellationToken">Cancels the wait; the statement may still be executed.</param>
    /// <exception cref="CqlErrorException">The statement was refused, or could not be executed.</exception>
    public async Task ExecuteAsync(string statement, CancellationToken cancellationToken = default) =>
        await NodeClient.ExecuteAsync(FirstReachable(), statement, cancellationToken);

    /// <summary>Executes statements in order at QUORUM, on one connection, so that USE stays in effect. Stops at the first that fails.</summary>
    /// <param name="script">CQL statements that end with semicolons. It may have comments and batches.</param>
    /// <param name="cancellationToken">Cancels the wait; the current statement may still be executed.</param>
    /// <exception cref="CqlErrorException">A statement was refused, or could not be executed. The message begins with its line.</exception>
    public async Task ExecuteScriptAsync(string script, CancellationToken cancellationToken = default)
    {
        await using var node = await NodeClient.ConnectAsync(FirstReachable(), cancellationToken);
        foreach (var statement in StatementSplitter.Split(script))
        {
            try
            {
                await node.QueryAsync(statement.Text, ConsistencyLevel.Quorum, cancellationToken);
            }
            catch (CqlErrorException e)
            {
                throw new CqlErrorException(e.Code, $"line {statement.Line}: {statement.Shown}: {e.Message}");
            }
        }
    }

    /// <summary>Runs repairs until all replicas have the same rows. Stopped, paused and cut-off nodes are ignored.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The replicas still differ after a minute; the message names the tables.</exception>
    public Task WaitUntilReplicasAreEqualAsync(CancellationToken cancellationToken = default) => UntilAsync(
        () =>
        {
            var nodes = Reachable();
            var differing = nodes.SelectMany(static node => node.Digests()).Distinct().CountBy(static one => (one.Table, one.Group))
                .Where(static digests => digests.Value > 1).Select(static digests => digests.Key.Table).Distinct().ToList();
            if (differing.Count == 0)
            {
                return null;
            }

            nodes.ForEach(static node => node.Repair());
            return $"The replicas of {string.Join(", ", differing)} still differ";
        },
        ComparePause,
        cancellationToken);

    /// <summary>
    /// Waits until failure detection has settled: each node sees the nodes that it can reach as up, and all others as down. A request that
    /// needs more replicas than are available then fails at once instead of timing out. Detecting a silent node takes a few seconds.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">Failure detection has not settled within a minute.</exception>
    public Task WaitUntilSettledAsync(CancellationToken cancellationToken = default) => UntilAsync(
        () => Nodes.All(node => Nodes.All(node.IsRightAbout)) ? null : "The nodes do not agree on who is up",
        Pause,
        cancellationToken);

    /// <summary>Stops all nodes and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_client.IsValueCreated)
        {
            await Client.DisposeAsync();
        }

        try
        {
            await Task.WhenAll(Nodes.Select(node => node.KillAsync()));
        }
        finally
        {
            _scratch?.Dispose();
        }
    }

    /// <summary>Returns the data directory of the node with this index, inside the cluster's directory.</summary>
    internal static string DirectoryOf(string directory, int index) => Path.GetFullPath(Path.Combine(directory, $"node{index + 1}"));

    /// <param name="obstacle">Returns the reason to keep waiting, or null when the wait is over.</param>
    private static async Task UntilAsync(Func<string?> obstacle, TimeSpan pause, CancellationToken cancellationToken)
    {
        // Switch to the thread pool. Otherwise the background loops that a repair starts would keep running on the test's scheduler.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var began = Stopwatch.GetTimestamp();
        while (obstacle() is { } reason)
        {
            if (Stopwatch.GetElapsedTime(began) > MaxWait)
            {
                throw new TimeoutException($"{reason} after {MaxWait.TotalSeconds} s; {SeeTheLog}");
            }

            await Task.Delay(pause, cancellationToken);
        }
    }

    private IPEndPoint FirstReachable() => Nodes.FirstOrDefault(static node => node.Reachable is not null)?.ContactPoint
        ?? throw new InvalidOperationException("No node of the cluster runs, or all that do are paused or cut off");

    private List<EmbeddedNode> Reachable() => [.. Nodes.Select(static node => node.Reachable).OfType<EmbeddedNode>()];

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        maxWait.CancelAfter(MaxWait);
        try
        {
            await Task.WhenAll(Nodes.Select(node => node.StartAsync(maxWait.Token)));
            await WaitUntilSettledAsync(maxWait.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"The cluster was not ready within {MaxWait.TotalSeconds} s; {SeeTheLog}", e);
        }
    }
}
