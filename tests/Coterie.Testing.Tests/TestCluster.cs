using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Testing.Tests;

/// <summary>Helpers to start a cluster with one row and to read it.</summary>
internal static class TestCluster
{
    public const string Select = "SELECT v FROM shop.cart WHERE id = 1";

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<CoterieCluster> StartFilledAsync(CoterieClusterOptions? options = null)
    {
        var cluster = await PatientCluster.StartAsync(options ?? new CoterieClusterOptions());
        await FillAsync(cluster);
        await cluster.WaitUntilReplicasAreEqualAsync(Cancel);
        return cluster;
    }

    public static async Task FillAsync(CoterieCluster cluster)
    {
        await cluster.ExecuteAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", Cancel);
        await cluster.ExecuteAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)", Cancel);
        await cluster.ExecuteAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')", Cancel);
    }

    /// <summary>Returns the first column of the single row, or null if there is no row.</summary>
    public static async Task<string?> ReadAsync(CoterieClusterNode node, ConsistencyLevel level, string select = Select)
    {
        await using var client = await NodeClient.ConnectAsync(node.ContactPoint, Cancel);
        return (await client.QueryAsync(select, level, Cancel)).Rows.SingleOrDefault() is { } row ? Text(row[0]) : null;
    }

    public static string Text(ReadOnlyMemory<byte>? value) => Encoding.UTF8.GetString(value!.Value.Span);
}
