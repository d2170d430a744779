using System.Net;
using Coterie.Dynamo;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Sends any number of concurrent CQL and DynamoDB requests, never retries one, and records how each ended.</summary>
internal sealed class RecordingClient
{
    private const string Overloaded = "1001";
    private const string IsBootstrapping = "1002";

    /// <summary>The timeout of a request. It is longer than a node's timeouts, so that the node's own error is recorded.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(12);

    private static readonly RequestClass Setup = new("setup");

    private readonly Dictionary<SimulatedProcess, Stack<CqlClient>> _idle = [];
    private readonly DynamoClient _dynamo;

    public RecordingClient(SimulatedCluster cluster)
    {
        Cluster = cluster;
        Random = cluster.Simulation.RandomStream("mixed workload");
        Process = new SimulatedMachine(cluster.Simulation, "c30", 3_001, new IPAddress([10, 0, 30, 1]), Clock).Start();
        _dynamo = new DynamoClient(Process, Random);
    }

    public SimulatedCluster Cluster { get; }

    public SimulatedProcess Process { get; }

    public SimulatedClock Clock { get; } = new();

    public SeededRandom Random { get; }

    public List<RecordedRequest> Requests { get; } = [];

    public TimeSpan Now => Cluster.Simulation.Now;

    /// <summary>The data centre in which the client acts, at local levels; null if it uses all nodes.</summary>
    public string? Datacenter { get; private set; }

    /// <summary>Returns a client with the same process and records that acts in one data centre.</summary>
    public RecordingClient In(string datacenter)
    {
        var local = (RecordingClient)MemberwiseClone();
        local.Datacenter = datacenter;
        return local;
    }

    public SimulatedNode AnyNode()
    {
        var nodes = Datacenter is null ? Cluster.Nodes : [.. Cluster.Nodes.Where(node => node.Datacenter == Datacenter)];
        return nodes[Random.Next(nodes.Count)];
    }

    /// <summary>Lifts the restriction to one data centre, so that the final checks may use all nodes and levels.</summary>
    public void LeaveDatacenter() => Datacenter = null;

    public Task PauseAsync(TimeSpan span) => Task.Delay(span, Process.Time);

    public Task<CqlAnswer> PrepareAsync(string statement) => QueryAsync(Setup, statement, Cluster.Nodes[0]);

    public Task<DynamoReply> PrepareAsync(string operation, string json) => AskAsync(Setup, operation, json, Cluster.Nodes[0]);

    /// <summary>Runs a statement at QUORUM.</summary>
    public Task<CqlAnswer> QueryAsync(RequestClass kind, string statement, SimulatedNode node) =>
        QueryAsync(kind, new CqlRequest(statement, RegisterWorkloadOptions.Quorum), node);

    /// <returns>The answer. Every error that promises that nothing was applied is <see cref="CqlOutcome.Unavailable"/>.</returns>
    public async Task<CqlAnswer> QueryAsync(RequestClass kind, CqlRequest request, SimulatedNode node)
    {
        var sent = Now;
        var answer = await SendAsync(Datacenter is null ? request : AtLocalLevels(request), node);
        Record(kind, node, sent, answer.Text, answer.Outcome switch
        {
            CqlOutcome.Ok => RequestEnd.Succeeded,
            CqlOutcome.Unavailable => RequestEnd.Retryable,
            CqlOutcome.Refused => RequestEnd.Invalid,
            _ => answer.Text.StartsWith(Overloaded, StringComparison.Ordinal) ? RequestEnd.Retryable : RequestEnd.Failed,
        });
        return answer;
    }

    public async Task<DynamoReply> AskAsync(RequestClass kind, string operation, string json, SimulatedNode node)
    {
        var sent = Now;
        var reply = await _dynamo.AskAsync(node, operation, json, Timeout);
        Record(kind, node, sent, reply.IsOk ? "result" : reply.ToString(), reply switch
        {
            { IsOk: true } => RequestEnd.Succeeded,
            { Status: 503 } or { Error: DynamoReply.NotConnected or DynamoException.ThrottlingType } => RequestEnd.Retryable,
            { IsUnknown: true } or { Error: DynamoClients.Cancelled or DynamoException.ConflictType } => RequestEnd.Failed,
            _ => RequestEnd.Invalid,
        });
        return reply;
    }

    public void Record(RequestClass kind, SimulatedNode node, TimeSpan sent, string text, RequestEnd end) =>
        Requests.Add(
            new RecordedRequest(kind with { IsLocal = Datacenter is not null && kind != Setup }, node.Machine.Name, sent, Now, end, text));

    private static CqlRequest AtLocalLevels(CqlRequest request) => request with
    {
        Consistency = request.Consistency == RegisterWorkloadOptions.Serial
            ? RegisterWorkloadOptions.LocalSerial
            : RegisterWorkloadOptions.LocalQuorum,
        SerialConsistency = RegisterWorkloadOptions.LocalSerial,
    };

    private async Task<CqlAnswer> SendAsync(CqlRequest request, SimulatedNode node)
    {
        if (node is not { IsServing: true, Machine.Process: { } server })
        {
            return new CqlAnswer(CqlOutcome.Unavailable, "the node does not listen", []);
        }

        _idle.TryAdd(server, []);
        var connection = _idle[server].TryPop(out var open) ? open : new CqlClient(Process, node.Cql);
        var answer = await connection.QueryAsync(request, Timeout);
        _idle[server].Push(connection);
        var isRefusal = answer.Text.StartsWith(IsBootstrapping, StringComparison.Ordinal);
        return isRefusal ? answer with { Outcome = CqlOutcome.Unavailable } : answer;
    }
}
