using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Node;
using Coterie.Protocol;
using Coterie.Storage.Memory;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>Real nodes in this process: real clock, real thread pool, memory engine, memory network.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    public const int PeerPort = 7000;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(25);

    private readonly List<CoterieNode> _nodes = [];
    private readonly List<MemoryEngine> _engines = [];
    private readonly TimeProvider? _expiry;

    private TestCluster(TimeProvider? expiry) => _expiry = expiry;

    public MemoryNetwork Network { get; } = new();

    /// <summary>The password hasher that all nodes share.</summary>
    public PlainPasswords Passwords { get; } = new();

    public HeardEvents Audit { get; } = new();

    public HeardWarnings Warnings { get; } = new();

    public IReadOnlyList<CoterieNode> Nodes => _nodes;

    public static async Task<TestCluster> StartAsync(int nodes = 1, Func<NodeOptions, NodeOptions>? configure = null, TimeProvider? time = null, TimeProvider? expiry = null)
    {
        var cluster = new TestCluster(expiry);
        for (var i = 0; i < nodes; i++)
        {
            cluster.Add(i, nodes, configure ?? (options => options), time ?? TimeProvider.System);
        }

        await Task.WhenAll(cluster._nodes.Select(n => n.StartAsync(CancellationToken.None))).WaitAsync(TimeSpan.FromSeconds(60));
        return cluster;
    }

    public static IPEndPoint CqlAddress(int node) => new(IPAddress.Parse($"127.0.0.{node + 1}"), 9042);

    public static IPEndPoint PeerAddress(int node) => new(IPAddress.Parse($"127.0.0.{node + 1}"), PeerPort);

    /// <summary>A client that has been through STARTUP.</summary>
    public async Task<TestClient> ConnectAsync(int node = 0, bool compresses = false, byte version = ProtocolVersions.V4)
    {
        var client = await ConnectRawAsync(node, version);
        await client.StartAsync(compresses);
        return client;
    }

    public async Task<TestClient> ConnectRawAsync(int node = 0, byte version = ProtocolVersions.V4) =>
        new(await Network.ConnectAsync(new IPEndPoint(IPAddress.Loopback, 0), CqlAddress(node), CancellationToken.None), version);

    public async ValueTask DisposeAsync()
    {
        // A failed test may have left traffic delayed. Release it, so that a shutdown timeout does not hide the real failure.
        Network.LetGo();
        await Task.WhenAll(_nodes.Select(n => n.StopAsync())).WaitAsync(TimeSpan.FromSeconds(60));
        foreach (var engine in _engines)
        {
            await engine.DisposeAsync();
        }
    }

    /// <summary>Stops a node and starts it again on an empty store.</summary>
    public Task LoseStoreAsync(int index) => RestartAsync(index, engine: null);

    /// <summary>Stops a node and starts it again on its first store.</summary>
    public Task RestartAsync(int index) => RestartAsync(index, _engines[index]);

    private async Task RestartAsync(int index, MemoryEngine? engine)
    {
        await _nodes[index].StopAsync().WaitAsync(TimeSpan.FromSeconds(60));
        _nodes[index] = Create(index, _nodes.Count, options => options, TimeProvider.System, engine);
        await _nodes[index].StartAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(60));
    }

    private void Add(int index, int count, Func<NodeOptions, NodeOptions> configure, TimeProvider time) => _nodes.Add(Create(index, count, configure, time));

    private CoterieNode Create(int index, int count, Func<NodeOptions, NodeOptions> configure, TimeProvider time, MemoryEngine? engine = null)
    {
        if (engine is null)
        {
            _engines.Add(engine = new MemoryEngine(new MemoryDisk(), time, () => TimeSpan.Zero, RowMerge.Merge));
        }

        return new CoterieNode(new NodeParts
        {
            Time = time,
            ExpiryTime = _expiry,
            Network = Network,
            Engine = engine,
            Ids = new SeededIds(_engines.Count),
            Random = new Random(index),
            Logging = Warnings,
            Passwords = Passwords,
            Audit = Audit,
            Options = configure(new NodeOptions
            {
                ClusterName = "test",
                PeerAddress = PeerAddress(index),
                CqlAddress = CqlAddress(index),
                AdminAddress = new IPEndPoint(IPAddress.Parse($"127.0.0.{index + 1}"), 9180),
                InitialNodes = [.. Enumerable.Range(0, count).Select(PeerAddress)],

                // A busy machine must not time out a request or convict a node. Tests of timing set their own values.
                Timeouts = new() { Write = MaxWait, Read = MaxWait, Range = MaxWait },
                FirstRoundTimeout = MaxWait,
                FailureDetection = new() { DeviationMin = TimeSpan.FromSeconds(2) },
            }),
        });
    }

    private sealed class SeededIds(int seed) : IdSource
    {
        private readonly Random _random = new(seed + 1000);

        public override Guid NextGuid()
        {
            lock (_random)
            {
                Span<byte> bytes = stackalloc byte[16];
                _random.NextBytes(bytes);
                bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
                bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
                return new Guid(bytes, bigEndian: true);
            }
        }
    }
}
