using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Backups;

/// <summary>
/// Writes and deletes keys in CQL tables of kinds that the seed chooses. Each table has one client, so its writes have a known order.
/// </summary>
internal sealed class BackedUpKeys
{
    private const int OtherTables = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StillWrittenFor = TimeSpan.FromSeconds(5);

    private readonly Simulation _simulation;
    private readonly SeededRandom _random;
    private readonly List<(BackedUpTable Table, KeyHistory History)> _tables;
    private readonly TimeSpan _began;

    public BackedUpKeys(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, Replication replication, TimeSpan thinkTime)
    {
        (_simulation, _random) = (simulation, simulation.RandomStream("backed up keys"));
        List<BackedUpTable> tables =
            [BackedUpTable.Stamped, BackedUpTable.Still, .. BackedUpTable.Others.OrderBy(_ => _random.Next()).Take(OtherTables)];
        _tables = tables.ConvertAll(table => (table, new KeyHistory(simulation, table.Name, table.IsCounter)));
        Clients = new ClientPool(simulation, nodes, _random, tables.Count, network: 20);
        Clients.Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS free WITH replication = {replication}",
                $"CREATE KEYSPACE IF NOT EXISTS led WITH replication = {replication} AND consistency = 'global'",
                .. tables.Select(static table => $"CREATE TABLE IF NOT EXISTS {table.Name} {table.Definition}"),
            ],
            TimeSpan.FromSeconds(30));
        _began = simulation.Now;
        Clients.Start(ChangeAsync, thinkTime);
    }

    /// <summary>How long after the start the last write to <see cref="BackedUpTable.Still"/> can be acknowledged.</summary>
    public static TimeSpan StillAfter => StillWrittenFor + Timeout;

    public ClientPool Clients { get; }

    /// <inheritdoc cref="KeyHistory.Wrong"/>
    public string? Wrong(long began, long ended, Func<string, CqlAnswer> ask) =>
        _tables.Select(one => one.History.Wrong(began, ended, one.Table.Read(ask), one.Table.HasTwins)).OfType<string>().FirstOrDefault();

    private Task ChangeAsync(CqlClient connection, int client)
    {
        var (table, history) = _tables[client];
        return table == BackedUpTable.Still && _simulation.Now > _began + StillWrittenFor
            ? Task.CompletedTask
            : history.ChangeAsync(_random, SendAsync);

        async Task<bool> SendAsync(int key, long? value)
        {
            var statement = table.StatementFor(key, value, history.ValuesOf(key));
            var request = new CqlRequest(statement, Quorum, table.HasOwnTimestamps ? null : Clients.Stamp(client));
            return (await Clients.QueryAsync(connection, request, Timeout)).Outcome == CqlOutcome.Ok;
        }
    }
}
