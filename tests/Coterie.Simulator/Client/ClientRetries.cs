using System.Net;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Client;

/// <summary>Retries a statement on one node after another until it succeeds, is rejected, or the time limit passes.</summary>
public static class ClientRetries
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Retries a statement until it has a definite outcome or time is up. Call it from outside the simulation.</summary>
    public static CqlAnswer Insist(this Simulation simulation, SimulatedProcess client, IReadOnlyList<IPEndPoint> nodes, CqlRequest request, TimeSpan limit) =>
        simulation.Run(client, () => InsistAsync(simulation, client, nodes, request, limit), limit * 2);

    /// <summary>The asynchronous form of Insist, for code that runs in the client's process.</summary>
    public static async Task<CqlAnswer> InsistAsync(
        Simulation simulation, SimulatedProcess client, IReadOnlyList<IPEndPoint> nodes, CqlRequest request, TimeSpan limit)
    {
        var end = simulation.NowTicks + limit.Ticks;
        for (var attempt = 0; ; attempt++)
        {
            var connection = new CqlClient(client, nodes[attempt % nodes.Count]);
            var answer = await connection.QueryAsync(request, RequestTimeout);
            connection.Close();
            if (answer.Outcome is CqlOutcome.Ok or CqlOutcome.Refused || simulation.NowTicks >= end)
            {
                return answer;
            }

            await Task.Delay(Pause, client.Time);
        }
    }
}
