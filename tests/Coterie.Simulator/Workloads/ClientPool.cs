using System.Net;
using Coterie.Model.Time;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>A set of clients, each of which runs one action after another through random nodes until it is stopped.</summary>
public sealed class ClientPool
{
    /// <summary>Bounds the number of clients, because the low digits of a timestamp identify its client.</summary>
    private const int ClientsMax = 16;

    private readonly IReadOnlyList<IPEndPoint> _nodes;
    private readonly SeededRandom _random;
    private readonly RunningClients _clients;

    /// <param name="simulation">The simulation in which the clients run.</param>
    /// <param name="nodes">The CQL addresses of the nodes.</param>
    /// <param name="random">The random stream, shared with the workload.</param>
    /// <param name="count">The number of clients.</param>
    /// <param name="network">The third byte of the clients' addresses, unique among the workloads of a run.</param>
    /// <param name="clocksApart">How far each client's clock is ahead of the previous one's.</param>
    public ClientPool(
        Simulation simulation, IReadOnlyList<IPEndPoint> nodes, SeededRandom random, int count, byte network,
        TimeSpan clocksApart = default)
    {
        _nodes = nodes;
        _random = random;
        _clients = new RunningClients(simulation, nodes);
        for (var client = 1; client <= Math.Min(count, ClientsMax - 1); client++)
        {
            var clock = new SimulatedClock { Offset = clocksApart * (client - 1) };
            _clients.Add($"c{network}-{client}", (100 * network) + client, network, clock);
        }
    }

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    /// <summary>A failure independent of the history, such as a statement rejected as invalid or unanswered at the end; or null.</summary>
    public string? Wrong { get; private set; }

    /// <summary>Whether a refusal is a valid answer in this workload.</summary>
    public Func<CqlAnswer, bool> IsExpected { get; init; } = static _ => false;

    /// <summary>Runs setup statements that must succeed, retrying while the cluster bootstraps.</summary>
    public void Prepare(IEnumerable<string> statements, TimeSpan limit) => _clients.Prepare(statements, RegisterWorkloadOptions.One, limit);

    /// <param name="act">One client action, which is given a connection and the client's number.</param>
    /// <param name="thinkTime">The maximum pause between two actions.</param>
    public void Start(Func<CqlClient, int, Task> act, TimeSpan thinkTime) => _clients.Start((client, number) => RunAsync(client, number, act, thinkTime));

    public void Stop(TimeSpan limit) => _clients.Stop(limit);

    /// <summary>Retries a statement on a healed cluster. If it does not succeed in time, records a failure and returns null.</summary>
    public CqlAnswer? Insist(string statement, ushort consistency, TimeSpan limit)
    {
        var answer = _clients.Insist(new CqlRequest(statement, consistency), limit);
        if (answer.Outcome == CqlOutcome.Ok || IsExpected(answer))
        {
            return answer;
        }

        Wrong ??= $"not answered {limit} after everything was healed: {answer.Text}: {statement}";
        return null;
    }

    public async Task<CqlAnswer> QueryAsync(CqlClient connection, CqlRequest request, TimeSpan timeout)
    {
        var answer = await connection.QueryAsync(request, timeout);
        Succeeded += answer.Outcome == CqlOutcome.Ok ? 1 : 0;
        Failed += answer.Outcome == CqlOutcome.Ok ? 0 : 1;
        Wrong ??= answer.Outcome == CqlOutcome.Refused && !IsExpected(answer) ? $"refused: {answer.Text}: {request.Statement}" : null;
        return answer;
    }

    /// <summary>Returns a microsecond timestamp unique to this client. The timestamp one below it is also reserved for this client.</summary>
    public long Stamp(int number)
    {
        var microseconds = _clients[number].Time.Microseconds();
        return (microseconds / (2 * ClientsMax) * 2 * ClientsMax) + (2 * number) + 1;
    }

    /// <summary>Pauses a client for a random time before it retries.</summary>
    public Task PauseAsync(int number, TimeSpan most) => Task.Delay(_random.Between(TimeSpan.FromMilliseconds(1), most), _clients[number].Time);

    private async Task RunAsync(SimulatedProcess client, int number, Func<CqlClient, int, Task> act, TimeSpan thinkTime)
    {
        var connections = _nodes.Select(node => new CqlClient(client, node)).ToArray();
        while (!_clients.AreStopping)
        {
            await act(connections[_random.Next(connections.Length)], number);
            await Task.Delay(_random.Between(TimeSpan.FromMicroseconds(50), thinkTime), client.Time);
        }

        _clients.End();
    }
}
