using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>A cluster of three node processes, and three more that can join it, with helpers for the benchmarks.</summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    public const long MemoryOfNode = 1L << 30;

    /// <summary>The fraction of a container's memory that the runtime allows the managed heap.</summary>
    private const double ShareOfHeap = 0.75;

    private const int RowsPerBatch = 100;
    private const int Writers = 8;
    public const string Replication = "replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";

    private readonly string _program;
    private readonly TemporaryDirectory _directory;
    private readonly ImmutableArray<NodeConfiguration> _nodes;
    private readonly ImmutableArray<NodeConfiguration> _joining;
    private readonly CoterieProcess?[] _processes;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(10) };

    private BenchCluster(string program, TemporaryDirectory directory, ImmutableArray<NodeConfiguration> nodes, int members)
    {
        _program = program;
        _directory = directory;
        _nodes = nodes[..members];
        _joining = nodes[members..];
        _processes = new CoterieProcess?[nodes.Length];
    }

    /// <summary>Starts the cluster. Each node's heap is limited as in a container of <see cref="MemoryOfNode"/> bytes.</summary>
    /// <param name="settings">Command-line settings for all nodes.</param>
    public static Task<BenchCluster> StartAsync(params string[] settings) => StartAsync((_, _) => settings);

    /// <param name="settings">Returns the settings, given the nodes and a directory that lives as long as they do.</param>
    public static Task<BenchCluster> StartAsync(Func<IReadOnlyList<NodeConfiguration>, string, string[]> settings) =>
        StartAsync(CoterieCommand.Path, members: 3, settings);

    /// <summary>Starts the three nodes from the given <c>coterie</c> executable.</summary>
    public static Task<BenchCluster> StartProgramAsync(string program, params string[] settings) =>
        StartAsync(program, members: 3, (_, _) => settings);

    /// <summary>Starts a cluster in which each of the three first nodes shares its machine with further ones.</summary>
    public static Task<BenchCluster> StartMachinesAsync(int nodesPerMachine, params string[] settings) =>
        StartAsync(CoterieCommand.Path, 3 * nodesPerMachine, (_, _) => settings);

    public static async Task<BenchCluster> StartAsync(
        string program, int members, Func<IReadOnlyList<NodeConfiguration>, string, string[]> settings)
    {
        Environment.SetEnvironmentVariable("DOTNET_GCHeapHardLimit", ((long)(MemoryOfNode * ShareOfHeap)).ToString("x", CultureInfo.InvariantCulture));
        var directory = new TemporaryDirectory();
        var cluster = new BenchCluster(program, directory, NodeConfiguration.Growing(directory.Path, 3, members), members);
        var told = settings(cluster._nodes, directory.Path);
        for (var i = 0; i < 3; i++)
        {
            cluster._processes[i] = cluster._nodes[i].StartProgram(program, told);
        }

        foreach (var process in cluster._processes[..3])
        {
            await process!.LineAsync(" Up: ");
        }

        for (var i = 3; i < members; i++)
        {
            var first = cluster._nodes[i % 3].Peer;
            cluster._processes[i] = cluster._nodes[i].StartProgram(program, [.. told, "--join", first.ToString(), $"--Beside={first}"]);
        }

        foreach (var process in cluster._processes[3..members])
        {
            await process!.LineAsync(" Up: ");
        }

        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync($"CREATE KEYSPACE IF NOT EXISTS k WITH {Replication}");
        return cluster;
    }

    public Task<NodeClient> ConnectAsync(int node) => Client.ConnectAsync(_nodes[node].Cql);

    public IReadOnlyList<IPEndPoint> Servers => [.. _nodes.Select(static node => node.Cql)];

    public NodeConfiguration Node(int node) => _nodes[node];

    public int ProcessId(int node) => _processes[node]!.Id;

    public Task KillAsync(int node) => EndAsync(node, PosixSignalNumber.Kill);

    public Task StopAsync(int node) => EndAsync(node, PosixSignalNumber.Terminate);

    public void Signal(int node, PosixSignalNumber signal) => _processes[node]!.Signal(signal);

    private async Task EndAsync(int node, PosixSignalNumber signal)
    {
        _processes[node]!.Signal(signal);
        await _processes[node]!.ExitAsync();
        await _processes[node]!.DisposeAsync();
        _processes[node] = null;
    }

    /// <summary>Starts a node that has ended. Completes when it serves clients.</summary>
    public async Task StartNodeAsync(int node, params string[] settings)
    {
        _processes[node] = _nodes[node].StartProgram(_program, settings);
        await _processes[node]!.LineAsync(" Up: ");
    }

    /// <summary>Adds a fourth node. Completes when it serves clients.</summary>
    public async Task<JoinedNode> JoinAsync()
    {
        var watch = Stopwatch.StartNew();
        _processes[3] = _joining[0].StartProgram(_program, "--join", _nodes[0].Peer.ToString());
        await WaitForStepAsync("Filling");
        var begun = watch.Elapsed;
        await WaitForStepAsync("Joint");
        var filled = watch.Elapsed;
        await _processes[3]!.LineAsync(" Up: ");
        return new JoinedNode(_joining[0].DataDirectory, begun, filled, watch.Elapsed);
    }

    /// <summary>Adds three nodes at once. Completes when they serve clients.</summary>
    public async Task DoubleAsync(params string[] settings)
    {
        for (var i = 0; i < _joining.Length; i++)
        {
            _processes[3 + i] = _joining[i].StartProgram(_program, ["--join", _nodes[0].Peer.ToString(), .. settings]);
        }

        foreach (var process in _processes[3..])
        {
            await process!.LineAsync(" Up: ");
        }
    }

    /// <summary>Removes the three added nodes at once. Completes when they have left.</summary>
    public async Task HalveAsync()
    {
        var leaving = await Task.WhenAll(_joining.Select(static node => CoterieCommand.RunAsync("leave", "--contact", node.Admin.ToString())));
        if (leaving.FirstOrDefault(static result => result.ExitCode != 0) is { } refused)
        {
            throw new InvalidOperationException(refused.Output + refused.Error);
        }
    }

    private async Task WaitForStepAsync(string step)
    {
        while (JsonElement.Parse(await _http.GetStringAsync($"http://{_nodes[0].Admin}/api/status")).GetProperty("moving") is var moving
            && (moving.ValueKind == JsonValueKind.Null || moving.GetProperty("step").GetString() != step))
        {
            await Task.Delay(50);
        }
    }

    /// <summary>Creates a leader-based keyspace in addition to the leaderless <c>k</c>.</summary>
    public async Task CreateLeaderBasedAsync(string keyspace)
    {
        await using var client = await ConnectAsync(0);
        await client.AskAsync($"CREATE KEYSPACE {keyspace} WITH {Replication} AND consistency = 'global'");
    }

    /// <summary>Prepares the statement on every node and returns its id, which is the same on all.</summary>
    public async Task<ReadOnlyMemory<byte>> PrepareAsync(string statement)
    {
        ReadOnlyMemory<byte> id = default;
        for (var i = 0; i < _nodes.Length; i++)
        {
            await using var client = await ConnectAsync(i);
            id = await client.PrepareAsync(statement, CancellationToken.None);
        }

        return id;
    }

    /// <summary>Creates a table with rows of 100 bytes, and returns a load of writes to it at QUORUM, without a fixed rate.</summary>
    public async Task<LoadOptions> CreateLoadAsync(long rows)
    {
        await using var client = await ConnectAsync(0);
        await client.AskAsync("CREATE TABLE k.load (id bigint PRIMARY KEY, value blob)");
        var load = await LoadOfAsync("k.load", rows);
        new LoadLoop(load).Fill(CancellationToken.None);
        return load;
    }

    /// <summary>Like <see cref="CreateLoadAsync"/>, for a table that has its rows already.</summary>
    public async Task<LoadOptions> LoadOfAsync(string table, long rows) =>
        new()
        {
            Workload = LoadWorkload.Write,
            Consistency = ConsistencyLevel.Quorum,
            Servers = Servers,
            Connections = 12,
            InFlight = 32,
            Rate = null,
            Warmup = TimeSpan.Zero,
            Duration = TimeSpan.FromSeconds(5),
            ValueBytes = 100,
            Rows = rows,
            WriteId = await PrepareAsync($"INSERT INTO {table} (id, value) VALUES (?, ?)"),
            ReadId = await PrepareAsync($"SELECT value FROM {table} WHERE id = ?"),
        };

    public async Task CreateTableAsync(bool onePartition)
    {
        await using var client = await ConnectAsync(0);
        await client.AskAsync(onePartition
            ? "CREATE TABLE k.t (p int, id int, v text, PRIMARY KEY (p, id))"
            : "CREATE TABLE k.t (id int PRIMARY KEY, v text)");
    }

    /// <summary>Writes rows of about 100 bytes in concurrent batches, and returns the elapsed time.</summary>
    public async Task<TimeSpan> WriteAsync(int from, int rows, bool onePartition, ConsistencyLevel level, char fill = 'x')
    {
        var watch = Stopwatch.StartNew();
        var next = from - RowsPerBatch;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            await using var client = await ConnectAsync(writer % 2);
            var value = new string(fill, 90);
            for (var first = Interlocked.Add(ref next, RowsPerBatch); first < from + rows; first = Interlocked.Add(ref next, RowsPerBatch))
            {
                var statements = Enumerable.Range(first, Math.Min(RowsPerBatch, from + rows - first)).Select(id => onePartition
                    ? string.Create(CultureInfo.InvariantCulture, $"INSERT INTO k.t (p, id, v) VALUES (1, {id}, '{value}{id}')")
                    : string.Create(CultureInfo.InvariantCulture, $"INSERT INTO k.t (id, v) VALUES ({id}, '{value}{id}')"));
                await client.AskAsync($"BEGIN UNLOGGED BATCH {string.Join("; ", statements)}; APPLY BATCH", level);
            }
        }));
        return watch.Elapsed;
    }

    /// <summary>Runs <c>coterie repair --json</c> and returns its output.</summary>
    public async Task<JsonElement> RepairAsync(params string[] options)
    {
        var result = await CoterieCommand.RunAsync(["repair", "--json", "--contact", _nodes[0].Admin.ToString(), .. options]);
        return result.ExitCode == 0 ? JsonElement.Parse(result.Output) : throw new InvalidOperationException(result.Output + result.Error);
    }

    /// <summary>The sum of a metric over all its labels and all running nodes, or the given one.</summary>
    public Task<double> MetricAsync(string name, int? node = null) =>
        NodeMetrics.SumAsync(_http, _nodes.Where((_, i) => _processes[i] is not null && (node ?? i) == i), name);

    /// <summary>Waits until every Merkle leaf has a hash.</summary>
    public async Task SettleAsync()
    {
        while (await MetricAsync("coterie_tree_leaves_dirty") > 0)
        {
            await Task.Delay(500);
        }
    }

    public Task HintsDeliveredAsync() => Polling.UntilAsync(
        "hints are delivered", TimeSpan.FromMilliseconds(500), async () => await MetricAsync("coterie_hints_waiting") == 0);

    /// <summary>The rows that the nodes have read for their Merkle trees and for comparisons.</summary>
    public Task<double> TreeRowsReadAsync() => MetricAsync("coterie_tree_rows_read_total");

    /// <summary>The bytes that the nodes have read from their disks, apart from those of compactions.</summary>
    public long BytesRead() =>
        _processes.OfType<CoterieProcess>().Sum(static process => ProcessFigures.BytesReadExcept(process.Id, "rocksdb:"));

    /// <summary>CPU seconds that the nodes have used.</summary>
    public double CpuSeconds() => _processes.Where(static process => process is not null).Sum(static process => ProcessFigures.CpuSeconds(process!.Id));

    /// <summary>The name and the CPU seconds of each thread of the running nodes.</summary>
    public Dictionary<string, (string Name, double Seconds)> Threads() =>
        _processes.OfType<CoterieProcess>().SelectMany(static process => ProcessFigures.Threads(process.Id)).ToDictionary();

    /// <summary>Returns the private memory of the node process that uses the most, in bytes.</summary>
    public long MemoryOfLargest() => _processes.Where(static process => process is not null).Max(static process => ProcessFigures.Memory(process!.Id));

    /// <summary>The open file descriptors of all running nodes, sockets included.</summary>
    public int Descriptors() => _processes.OfType<CoterieProcess>().Sum(static process => ProcessFigures.OpenFiles(process.Id));

    /// <summary>Bytes of all nodes' files.</summary>
    public long DiskBytes() => _nodes.Sum(static node => BytesIn(node.DataDirectory));

    public static long BytesIn(string directory, string pattern = "*") =>
        new DirectoryInfo(directory).EnumerateFiles(pattern, SearchOption.AllDirectories)
            .Sum(static file => file.Exists ? file.Length : 0);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            if (process is not null)
            {
                await process.DisposeAsync();
            }
        }

        _http.Dispose();
        _directory.Dispose();
    }
}

/// <summary>A node that has joined, with the time from its start to each step of the join.</summary>
/// <param name="Directory">The node's data directory.</param>
/// <param name="Begun">When ranges began to move to the node.</param>
/// <param name="Filled">When the node had the ranges' rows and began to answer together with the old replicas.</param>
/// <param name="Joined">When the node owned the ranges and served clients.</param>
internal sealed record JoinedNode(string Directory, TimeSpan Begun, TimeSpan Filled, TimeSpan Joined);
