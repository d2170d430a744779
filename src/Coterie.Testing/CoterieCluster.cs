using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Testing;

/// <summary>
/// A Coterie cluster inside this process, for tests: real nodes with real sockets on free loopback addresses and real stores in a temporary directory.
/// Disposing it ends the nodes and removes the directory. Any number of clusters may run side by side.
/// </summary>
/// <example>
/// <code>
/// await using var cluster = await CoterieCluster.StartAsync(3);
/// using var driver = Cluster.Builder().AddContactPoints(cluster.ContactPoints).Build();
/// await cluster.Nodes[1].KillAsync();
/// </code>
/// </example>
[SuppressMessage("ApiDesign", "RS0026", Justification = "Both overloads of StartAsync are released, and their first parameters tell them apart.")]
public sealed class CoterieCluster : IAsyncDisposable
{
    private const string SeeTheLog = $"the nodes say why to {nameof(CoterieClusterOptions)}.{nameof(CoterieClusterOptions.Logging)}";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan ComparePause = TimeSpan.FromMilliseconds(50);

    private readonly ScratchDirectory? _scratch;

    /// <summary>Chooses the addresses, and starts no node.</summary>
    /// <param name="directory">Where the data is, and stays; null: in a temporary directory.</param>
    /// <param name="loggingOf">Where the node with this index logs; null: where the options say.</param>
    internal CoterieCluster(CoterieClusterOptions options, string? directory = null, Func<int, ILoggerFactory>? loggingOf = null)
    {
        var addresses = NodeAddresses.Free(options.Nodes * options.Datacenters);
        directory ??= (_scratch = new ScratchDirectory()).Path;
        loggingOf ??= _ => options.Logging ?? NullLoggerFactory.Instance;
        Nodes = [.. addresses.Select((own, index) => new CoterieClusterNode(own, options.DatacenterOf(index), Settings(index), new TestRig(options.InMemory, Clock), loggingOf(index)))];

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

    /// <summary>All nodes, whether they run or not.</summary>
    public IReadOnlyList<CoterieClusterNode> Nodes { get; }

    /// <summary>Where the nodes serve CQL: what a driver is given.</summary>
    public IReadOnlyList<IPEndPoint> ContactPoints => [.. Nodes.Select(node => node.ContactPoint)];

    /// <summary>The clock by which values expire. Move it forward, and TTLs run out at once.</summary>
    public CoterieClock Clock { get; } = new();

    /// <summary>Starts a cluster of one data centre. Completes when every node serves clients and sees all others.</summary>
    /// <param name="nodes">How many nodes it has.</param>
    /// <param name="cancellationToken">Gives the start up, and leaves nothing behind.</param>
    public static Task<CoterieCluster> StartAsync(int nodes = 3, CancellationToken cancellationToken = default) =>
        StartAsync(new CoterieClusterOptions { Nodes = nodes }, cancellationToken);

    /// <summary>Starts a cluster. Completes when every node serves clients and sees all others.</summary>
    /// <param name="options">What it is to be like.</param>
    /// <param name="cancellationToken">Gives the start up, and leaves nothing behind.</param>
    /// <exception cref="InvalidOperationException">It cannot start as configured; the message says why.</exception>
    /// <exception cref="TimeoutException">It was not ready within a minute.</exception>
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

    /// <summary>Has the first node that runs, and is neither paused nor cut off, execute a statement at QUORUM: for a schema and first rows. What a test is about goes through its driver.</summary>
    /// <param name="statement">One statement of CQL.</param>
    /// <param name="cancellationToken">Gives up waiting; the statement may be executed all the same.</param>
    /// <exception cref="CqlErrorException">The statement was refused, or could not be executed.</exception>
    public async Task ExecuteAsync(string statement, CancellationToken cancellationToken = default)
    {
        var node = Nodes.FirstOrDefault(node => node.Reachable is not null) ?? throw new InvalidOperationException("No node of the cluster runs, or all that do are paused or cut off");
        await CqlClientConnection.ExecuteAsync(node.ContactPoint, statement, cancellationToken);
    }

    /// <summary>Completes when all replicas have the same rows, and has them repair each other until then. Nodes that do not run, are paused or are cut off do not count.</summary>
    /// <param name="cancellationToken">Gives up waiting.</param>
    /// <exception cref="TimeoutException">They still differ after a minute; the message names the tables.</exception>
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
    /// Completes when the nodes have noticed what was done to them: each sees those as up that it can reach, and all others as down. From then on a
    /// request that needs more replicas than there are fails at once, instead of timing out. A silent node is noticed after a few seconds.
    /// </summary>
    /// <param name="cancellationToken">Gives up waiting.</param>
    /// <exception cref="TimeoutException">They have not noticed within a minute.</exception>
    public Task WaitUntilSettledAsync(CancellationToken cancellationToken = default) => UntilAsync(
        () => Nodes.All(node => Nodes.All(node.IsRightAbout)) ? null : "The nodes do not agree on who is up",
        Pause,
        cancellationToken);

    /// <summary>Ends all nodes and removes what they have stored.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(Nodes.Select(node => node.KillAsync()));
        }
        finally
        {
            _scratch?.Dispose();
        }
    }

    /// <summary>Where the node with this index has its data, in the directory of its cluster.</summary>
    internal static string DirectoryOf(string directory, int index) => Path.Combine(directory, $"node{index + 1}");

    /// <param name="obstacle">Says why it is too early; null: the wait is over.</param>
    private static async Task UntilAsync(Func<string?> obstacle, TimeSpan pause, CancellationToken cancellationToken)
    {
        // Away from a test's own scheduler: the loops that a repair begins stay on the one they begin on.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var began = Stopwatch.GetTimestamp();
        while (obstacle() is { } reason)
        {
            if (Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new TimeoutException($"{reason} after {Patience.TotalSeconds} s; {SeeTheLog}");
            }

            await Task.Delay(pause, cancellationToken);
        }
    }

    private List<EmbeddedNode> Reachable() => [.. Nodes.Select(static node => node.Reachable).OfType<EmbeddedNode>()];

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            await Task.WhenAll(Nodes.Select(node => node.StartAsync(patience.Token)));
            await WaitUntilSettledAsync(patience.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"The cluster was not ready within {Patience.TotalSeconds} s; {SeeTheLog}", e);
        }
    }
}
