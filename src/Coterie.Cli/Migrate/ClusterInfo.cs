using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Schema;
using Coterie.Model.Keys;

namespace Coterie.Cli.Migrate;

/// <summary>A cluster's name, version and data centres, read from its system tables.</summary>
/// <param name="Datacenters">The number of nodes in each data centre.</param>
internal sealed record ClusterInfo(string Name, string Version, IReadOnlyDictionary<string, int> Datacenters)
{
    /// <exception cref="FormatException">The cluster does not use Murmur3Partitioner, so its row order would differ.</exception>
    public static async Task<ClusterInfo> ReadAsync(CqlReader reader, CancellationToken cancellationToken)
    {
        var local = SchemaRow.Of(await reader.ExecuteAsync("SELECT cluster_name, data_center, partitioner, release_version FROM system.local", cancellationToken))[0];
        if (local.Text("partitioner") is var partitioner && partitioner != Partitioner.CassandraName)
        {
            throw new FormatException($"the cluster {local.Text("cluster_name")} uses {partitioner}; only Murmur3Partitioner puts rows in the order in which they are compared");
        }

        var peers = SchemaRow.Of(await reader.ExecuteAsync("SELECT data_center FROM system.peers", cancellationToken));
        return new ClusterInfo(
            local.Text("cluster_name"),
            local.Text("release_version"),
            peers.Append(local).GroupBy(static row => row.Text("data_center"), StringComparer.Ordinal)
                .ToDictionary(static group => group.Key, static group => group.Count(), StringComparer.Ordinal));
    }
}
