using System.Buffers.Binary;
using System.Net;
using Coterie.Clients;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>A started cluster and one client, for a test that goes step by step.</summary>
internal sealed class Script
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly SimulatedProcess _client;

    private Script(ulong seed, SimulatedClusterOptions options)
    {
        Cluster = new SimulatedCluster(seed, options);
        Cluster.Start(Limit);
        _client = new SimulatedMachine(Cluster.Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
    }

    public SimulatedCluster Cluster { get; }

    /// <summary>The client's clock.</summary>
    public TimeProvider Time => _client.Time;

    public DateTimeOffset Now => Time.GetUtcNow();

    /// <summary>The seeds run in turn, because the options and the steps often share variables.</summary>
    public static void Run(SimulatedClusterOptions options, Action<Script> steps) => Seeds.Run(3, inTurn: true, run: seed =>
    {
        var script = new Script(seed, options);
        steps(script);
        return script.Cluster.Simulation;
    });

    /// <summary>Runs the steps as <see cref="Run"/> does, and returns the mean of their results.</summary>
    public static double Measure(SimulatedClusterOptions options, Func<Script, double> steps)
    {
        var results = new List<double>();
        Run(options, script => results.Add(steps(script)));
        return results.Average();
    }

    /// <summary>Repeats the request until it gets a definite answer.</summary>
    public CqlAnswer Ask(CqlRequest request, int node = 0) => Cluster.Simulation.Insist(_client, [Cluster.CqlAddresses[node]], request, Limit);

    /// <summary>Sends the statement, and does not wait for the answer.</summary>
    public void Send(string statement, int node) => _client.Post(() => _ = new CqlClient(_client, Cluster.CqlAddresses[node])
        .QueryAsync(new CqlRequest(statement, RegisterWorkloadOptions.Quorum), Limit));

    /// <summary>Sends the statement once, whatever the answer.</summary>
    public CqlAnswer AskOnce(string statement, int node, ushort level = RegisterWorkloadOptions.Quorum) =>
        AskOnce(statement, Cluster.CqlAddresses[node], level);

    public CqlAnswer AskOnce(string statement, IPEndPoint node, ushort level = RegisterWorkloadOptions.Quorum) =>
        AskOnce(new CqlClient(_client, node), new CqlRequest(statement, level));

    /// <summary>Sends the request once, on a connection that starts with this option.</summary>
    public CqlAnswer AskAs((string Name, string Value) option, CqlRequest request, int node) =>
        AskOnce(new CqlClient(_client, Cluster.CqlAddresses[node]) { StartupOption = option }, request);

    private CqlAnswer AskOnce(CqlClient connection, CqlRequest request)
    {
        var answer = Cluster.Simulation.Run(_client, () => connection.QueryAsync(request, Limit), 2 * Limit);
        connection.Close();
        return answer;
    }

    /// <summary>Runs requests through the .NET client, which can bind values.</summary>
    public T WithClient<T>(Func<CoterieClient, Task<T>> requests) =>
        Cluster.Simulation.Run(_client, () => requests(new DotNetClients(Cluster, ClientKind.DotNet).Of(_client)), Limit);

    public CqlAnswer Must(CqlRequest request, int node = 0)
    {
        var answer = Ask(request, node);
        Assert.True(answer.Outcome == CqlOutcome.Ok, $"{request.Statement}: {answer.Text}");
        return answer;
    }

    /// <summary>Runs the statements at QUORUM and asserts that each succeeds.</summary>
    public void Must(params string[] statements) => Array.ForEach(statements, statement => Must(new CqlRequest(statement, RegisterWorkloadOptions.Quorum)));

    /// <summary>Runs a SELECT and returns the first column of each row as a 64-bit integer.</summary>
    public List<long> Longs(string select, ushort level = RegisterWorkloadOptions.Quorum, int node = 0) =>
        [.. Must(new CqlRequest(select, level), node).Rows.Select(static row => BinaryPrimitives.ReadInt64BigEndian(row[0]))];

    /// <summary>Sends a request of DynamoDB's API once.</summary>
    public DynamoReply AskDynamo(string operation, string json, int node = 0)
    {
        var client = new DynamoClient(_client, Cluster.Simulation.RandomStream($"dynamo {Now.UtcTicks}"));
        return Cluster.Simulation.Run(_client, () => client.AskAsync(Cluster.Nodes[node], operation, json, Limit), 2 * Limit);
    }

    public void Wait(double seconds) => Cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    public void Await(Func<bool> condition) => Assert.True(Cluster.Simulation.RunUntil(condition, Limit), Cluster.Log.Tail(60));

    public void CutOff(SimulatedNode node)
    {
        foreach (var other in Cluster.Nodes.Where(other => other != node))
        {
            Cluster.Simulation.Network.CutBothWays(node.Machine.Address, other.Machine.Address);
        }
    }

    /// <summary>Replaces all connections between nodes by ones that are tampered with.</summary>
    public void Reconnect(Func<SimulatedNode, IStreamTampering> tampering)
    {
        var (network, nodes) = (Cluster.Simulation.Network, Cluster.Nodes);
        network.Tampering = server => nodes.FirstOrDefault(node => node.Peer.Equals(server)) is { } target ? tampering(target) : null;
        foreach (var (index, node) in nodes.Index())
        {
            foreach (var other in nodes.Take(index))
            {
                network.ResetConnections(node.Machine.Address, other.Machine.Address);
            }
        }
    }

    public void RestartAll()
    {
        foreach (var node in Cluster.Nodes)
        {
            node.Crash(silent: false);
            node.Start();
        }

        Cluster.AwaitServing(Limit);
    }
}
