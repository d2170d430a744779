using Coterie.Dynamo;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>A set of DynamoDB API clients, each of which runs actions through random current members until it is stopped.</summary>
internal sealed class DynamoClients
{
    public const string Cancelled = "TransactionCanceledException";
    public const string InProgress = "TransactionInProgressException";

    private const byte Network = 21;

    /// <summary>The request timeout. It is shorter than a transaction can take, so that a retry can overlap the first attempt.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout on a healed cluster. It is a node's own for a scan, which can take seconds over a long link.</summary>
    private static readonly TimeSpan HealedTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly string[] Expected = [Cancelled, InProgress, DynamoException.ConditionFailedType, DynamoException.ConflictType, DynamoException.ThrottlingType, DynamoReply.NotConnected];

    private readonly SimulatedCluster _cluster;
    private readonly SeededRandom _random;
    private readonly RunningClients _clients;

    public DynamoClients(SimulatedCluster cluster, SeededRandom random, int count)
    {
        (_cluster, _random, _clients) = (cluster, random, new RunningClients(cluster.Simulation, cluster.CqlAddresses));
        for (var client = 1; client <= count; client++)
        {
            _clients.Add($"c{Network}-{client}", (100 * Network) + client, Network, new SimulatedClock());
        }
    }

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    public bool AreStopping => _clients.AreStopping;

    /// <summary>The data centre whose nodes the clients use; null for all.</summary>
    public string? Datacenter { get; init; }

    public SimulatedNode AnyNode()
    {
        var nodes = _cluster.Nodes.Where(node => node.Datacenter == Datacenter).ToList() is [_, ..] near ? near : _cluster.Nodes;
        return nodes[_random.Next(nodes.Count)];
    }

    /// <param name="thinkTime">The maximum pause between two actions.</param>
    public void Start(Func<DynamoClient, Task> act, TimeSpan thinkTime) => _clients.Start(async (process, _) =>
    {
        var client = new DynamoClient(process, _random);
        try
        {
            while (!_clients.AreStopping)
            {
                await act(client);
                await PauseAsync(client, thinkTime);
            }
        }
        catch (Exception e)
        {
            Fail($"a client failed: {e}");
        }

        _clients.End();
    });

    public void Stop(TimeSpan limit) => _clients.Stop(limit);

    /// <summary>Fails the simulation with this message.</summary>
    public void Fail(string what) => _cluster.Simulation.Fail(what);

    public Task PauseAsync(DynamoClient client, TimeSpan most) => Task.Delay(_random.Between(TimeSpan.FromMilliseconds(1), most), client.Time);

    /// <summary>Sends a request, and fails the simulation on an error that no fault explains.</summary>
    /// <param name="node">The node to send the request to, or null for a random one.</param>
    /// <param name="allowed">An additional error type that is acceptable for this request.</param>
    public async Task<DynamoReply> AskAsync(
        DynamoClient client, string operation, string json, SimulatedNode? node = null, string? allowed = null, TimeSpan? timeout = null)
    {
        var reply = await client.AskAsync(node ?? AnyNode(), operation, json, timeout ?? Timeout);
        (Succeeded, Failed) = reply.IsOk ? (Succeeded + 1, Failed) : (Succeeded, Failed + 1);
        if (!reply.IsOk)
        {
            _cluster.Probes.Hit($"{operation}: {reply.Error ?? "no answer"}");
        }

        if (!reply.IsOk && !reply.IsUnknown && reply.Error != allowed && !Expected.Contains(reply.Error))
        {
            Fail($"refused: {reply}: {operation} {json}");
        }

        return reply;
    }

    /// <summary>Runs work on the first client and returns its result. Call it from outside the simulation.</summary>
    public T Run<T>(Func<DynamoClient, Task<T>> work) => _cluster.Simulation.Run(_clients[0], () => work(new DynamoClient(_clients[0], _random)), TimeSpan.FromMinutes(10));

    /// <summary>Retries a request on a healed cluster until it succeeds. Call it from outside the simulation.</summary>
    /// <exception cref="SimulationViolationException">The request did not succeed within the limit.</exception>
    public DynamoReply Insist(string operation, string json, TimeSpan limit, string? allowed = null)
    {
        var end = _cluster.Simulation.Now + limit;
        while (true)
        {
            var reply = Run(client => AskAsync(client, operation, json, allowed: allowed, timeout: HealedTimeout));
            if (reply.IsOk || (allowed is not null && reply.Error == allowed))
            {
                return reply;
            }

            if (_cluster.Simulation.Now > end)
            {
                throw new SimulationViolationException($"not answered {limit} after everything was healed: {reply}: {operation} {json}");
            }

            _cluster.Simulation.RunFor(Pause);
        }
    }
}
