using Coterie.Clients;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;

namespace Coterie.AspNetCore;

/// <summary>Finds out whether requests at the client's level can succeed, by reading one token from each set of replicas.</summary>
/// <remarks>Counting nodes cannot tell that: two dead nodes of ten leave a majority, but some rows without a quorum.</remarks>
internal sealed class LevelProbe(CoterieClient client, TimeSpan timeout)
{
    private const int ReadsMax = 256;
    private const int ReadsAtOnce = 16;

    /// <summary>
    /// How long a write that has failed at its replicas makes the check fail. The probe's reads cannot detect full disks.
    /// </summary>
    private static readonly TimeSpan FailureMemory = TimeSpan.FromSeconds(30);

    private readonly Consistency _level = client.Runner.Topology.Options.Consistency;

    private TokenMap Ring => client.Runner.Topology.Tokens!;

    /// <summary>Checks that requests at the client's consistency level can succeed in the keyspaces that it uses.</summary>
    /// <exception cref="NotAppliedException">Such requests cannot succeed. The message says where, and why.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var topology = client.Runner.Topology;
        if (topology.Environment.Usage.LastFailedWrite is { } write && topology.Environment.Time.GetElapsedTime(write.At) < FailureMemory)
        {
            throw new NotAppliedException($"a write at {_level} has just failed: {write.Message}");
        }

        // Check the keyspaces that the client has used. If it has not named one yet, it may use any, so check all.
        var known = Ring.Keyspaces.Where(IsOfUser).ToList();
        var used = topology.Environment.Usage.Keyspaces().Append(topology.Keyspace).OfType<string>().Where(IsOfUser).Distinct().ToList();
        foreach (var keyspace in used.Count > 0 ? used : known)
        {
            try
            {
                await CheckAsync(keyspace, cancellationToken);
            }
            catch (NotAppliedException e)
            {
                throw new NotAppliedException($"requests at {_level} to {keyspace} fail: {(e.InnerException ?? e).Message}", e);
            }
        }

        static bool IsOfUser(string keyspace) => keyspace != "system" && !keyspace.StartsWith("system_", StringComparison.Ordinal);
    }

    /// <summary>
    /// Checks a keyspace by reading the first table that the client's role may read. If the role may read none, counts the connected
    /// replicas instead.
    /// </summary>
    private async Task CheckAsync(string keyspace, CancellationToken cancellationToken)
    {
        var columns = client.QueryAsync<Column>(
            $"SELECT table_name, column_name, kind, position FROM system_schema.columns WHERE keyspace_name = {keyspace}",
            new RequestOptions { Consistency = Consistency.LocalOne, Timeout = timeout },
            cancellationToken);
        var isRefused = false;
        await foreach (var key in columns.Where(static column => column.Kind == "partition_key").GroupBy(static column => column.TableName))
        {
            var names = key.OrderBy(static column => column.Position).Select(static column => new CqlName(column.ColumnName));
            try
            {
                await ReadAsync(keyspace, key.Key, CqlStatement.FromText(string.Join(", ", names)), cancellationToken);
                return;
            }
            catch (InvalidRequestException)
            {
                // The table is not permitted, or has just been dropped.
                isRefused = true;
            }
        }

        if (isRefused && Ring.SampleTokens(keyspace).Any(token => Ring.LacksReplicas(keyspace, token, LevelOf(keyspace))))
        {
            throw new NotAppliedException("too few replicas of some rows are connected");
        }
    }

    /// <summary>
    /// Returns the consistency level at which to probe a keyspace. It can differ from the client's: a leader-based write needs a majority
    /// at any level, and nothing can be read at ANY.
    /// </summary>
    private Consistency LevelOf(string keyspace) => _level != Consistency.All && Ring.IsLeaderBased(keyspace) ? Consistency.Quorum
        : _level == Consistency.Any ? Consistency.One
        : _level;

    private Task ReadAsync(string keyspace, string table, CqlStatement key, CancellationToken cancellationToken)
    {
        // A large cluster has more replica sets than are read. Take those with the most missing nodes first, and the rest at random.
        var tokens = Ring.SampleTokens(keyspace).Shuffle()
            .OrderByDescending(token => Ring.ReplicasOf(keyspace, token).Count(static node => node.Connection is null || node.IsSuspect));
        var options = new RequestOptions { Consistency = LevelOf(keyspace), Timeout = timeout };
        return Parallel.ForEachAsync(
            tokens.Take(ReadsMax),
            new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancellationToken },
            async (token, stop) => await client.Runner.PollAsync(
                $"SELECT {key} FROM {new CqlName(keyspace, table)} WHERE token({key}) = {token} LIMIT 1",
                options,
                ResultReader.Executed,
                stop));
    }

    private sealed record Column(string TableName, string ColumnName, string Kind, int Position);
}
