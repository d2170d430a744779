using System.Buffers.Binary;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Under faults, clients change the states of their own jobs and run paged searches of the whole ring by index and by filter. Each search
/// must return exactly those of the client's jobs that are in the requested state.
/// </summary>
public sealed record SearchRun : ClusterRun
{
    private const int Clients = 4;
    private const int JobsOfEach = 10;
    private const int States = 3;
    private const int PageSize = 7;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("search run");
        var clients = new ClientPool(cluster.Simulation, cluster.CqlAddresses, random, Clients, network: 12);
        clients.Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {Replication.Three}",
                "CREATE TABLE IF NOT EXISTS sim.jobs (id int PRIMARY KEY, indexed int, plain int)",
                "CREATE INDEX IF NOT EXISTS ON sim.jobs (indexed)",
            ],
            Limit);
        clients.Insist("SELECT id FROM sim.jobs WHERE indexed = 0", RegisterWorkloadOptions.All, Limit);

        // Each job's state: -1 if it does not exist yet, null if its last write was not acknowledged.
        var states = Enumerable.Repeat<int?>(-1, Clients * JobsOfEach).ToArray();
        clients.Start((connection, number) => random.Chance(0.3) ? ChangeAsync(connection, number) : SearchAsync(connection, number), TimeSpan.FromMilliseconds(100));
        faults.RunFor(Span);
        faults.HealAll();
        clients.Stop(Limit);
        cluster.AwaitServing(HealLimit);
        (report.Succeeded, report.Failed) = (clients.Succeeded, clients.Failed);
        report.Wrong ??= clients.Wrong;

        async Task ChangeAsync(CqlClient connection, int number)
        {
            var (job, state) = ((number * JobsOfEach) + random.Next(JobsOfEach), random.Next(States));
            var insert = $"INSERT INTO sim.jobs (id, indexed, plain) VALUES ({job}, {state}, {state}) USING TIMESTAMP {clients.Stamp(number)}";
            var answer = await clients.QueryAsync(connection, new CqlRequest(insert, RegisterWorkloadOptions.Quorum), Limit);
            states[job] = answer.Outcome == CqlOutcome.Ok ? state : null;
        }

        async Task SearchAsync(CqlClient connection, int number)
        {
            var sought = random.Next(States);
            var select = random.Chance(0.5) ? $"SELECT id FROM sim.jobs WHERE indexed = {sought}" : $"SELECT id FROM sim.jobs WHERE plain = {sought} ALLOW FILTERING";
            var (found, next) = (new List<int>(), (byte[]?)null);
            do
            {
                var page = await clients.QueryAsync(connection, new CqlRequest(select, RegisterWorkloadOptions.Quorum) { PageSize = PageSize, PagingState = next }, Limit);
                if (page.Outcome != CqlOutcome.Ok)
                {
                    return;
                }

                found.AddRange(page.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])));
                next = page.PagingState;
            }
            while (next is not null);

            var known = Enumerable.Range(number * JobsOfEach, JobsOfEach).Where(job => states[job] is not null).ToList();
            var (expected, own) = (known.FindAll(job => states[job] == sought), found.FindAll(known.Contains));
            if (!own.Order().SequenceEqual(expected))
            {
                report.Wrong ??= $"{select}: expected {string.Join(", ", expected)}; found {string.Join(", ", own)}";
            }
        }
    }
}
