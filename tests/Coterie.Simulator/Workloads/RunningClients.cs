using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>The clients of a workload. Each has its own simulated machine and runs until it is stopped.</summary>
internal sealed class RunningClients(Simulation simulation, IReadOnlyList<IPEndPoint> nodes)
{
    private readonly List<SimulatedProcess> _clients = [];
    private int _running;

    public int Count => _clients.Count;

    /// <summary>True once clients should finish their current request and call <see cref="End"/>.</summary>
    public bool AreStopping { get; private set; }

    public SimulatedProcess this[int number] => _clients[number];

    /// <param name="name">The name of the client's machine.</param>
    /// <param name="network">The third byte of the client's address, unique among the workloads of a run.</param>
    /// <param name="clock">The clock of the client's machine.</param>
    public void Add(string name, int id, byte network, SimulatedClock clock) =>
        _clients.Add(new SimulatedMachine(simulation, name, id, new IPAddress([10, 0, network, (byte)(_clients.Count + 1)]), clock).Start());

    /// <param name="run">A client's main loop, which is given its process and its number.</param>
    public void Start(Func<SimulatedProcess, int, Task> run)
    {
        for (var number = 0; number < _clients.Count; number++)
        {
            var (client, own) = (_clients[number], number);
            _running++;
            client.Post(() => _ = run(client, own));
        }
    }

    /// <summary>Called by a client when it has finished.</summary>
    public void End() => _running--;

    public void Stop(TimeSpan limit)
    {
        AreStopping = true;
        if (!simulation.RunUntil(() => _running == 0, limit))
        {
            throw new SimulationViolationException($"A client still waited for its answer {limit} after the end (seed {simulation.Seed}).");
        }
    }

    /// <summary>Runs setup statements that must succeed, retrying while the cluster bootstraps.</summary>
    public void Prepare(IEnumerable<string> statements, ushort consistency, TimeSpan limit)
    {
        foreach (var statement in statements)
        {
            var answer = Insist(new CqlRequest(statement, consistency), limit);
            if (answer.Outcome != CqlOutcome.Ok)
            {
                throw new SimulationViolationException($"{statement}: {answer.Text} (seed {simulation.Seed})");
            }
        }
    }

    /// <summary>Retries a request from the first client on one node after another.</summary>
    public CqlAnswer Insist(CqlRequest request, TimeSpan limit) => simulation.Insist(_clients[0], nodes, request, limit);
}
