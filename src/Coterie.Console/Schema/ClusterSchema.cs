using Coterie.Clients.Cql;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Schema;

/// <summary>
/// Reads the schema from the first node that replies: all table names at once, and a table's details on demand. Nothing is cached, so the
/// result is always current.
/// </summary>
internal sealed class ClusterSchema(ConsoleCluster cluster, ClusterQueries queries, TimeProvider time)
{
    public Task<SchemaAnswer<SchemaIndex>> IndexAsync(CancellationToken cancellationToken) =>
        AskAsync<SchemaIndex>(static async node => await node.IndexAsync(), cancellationToken);

    /// <returns>The table or a problem; neither if the table does not exist.</returns>
    public Task<SchemaAnswer<SchemaTable>> TableAsync(string keyspace, string table, CancellationToken cancellationToken) =>
        AskAsync(node => node.TableAsync(keyspace, table), cancellationToken);

    private async Task<SchemaAnswer<T>> AskAsync<T>(Func<NodeSchema, Task<T?>> read, CancellationToken cancellationToken)
        where T : class
    {
        // This query finds a node that replies. The rest needs a connection, since a query's answer escapes its texts for display.
        var outcome = await queries.AskAsync(new QueryRequest("SELECT key FROM system.local", "ONE"), cancellationToken);
        if (outcome.Answer is not { Node: var address })
        {
            return new SchemaAnswer<T>(null, outcome.Problem!.Message);
        }

        using var late = new CancellationTokenSource(QueryLimits.MaxWait, time);
        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            var node = cluster.Nodes.First(node => node.Cql.Address.ToString() == address);
            await using var connection = await queries.ConnectAsync(node.Cql.Address, maxWait.Token);
            return new SchemaAnswer<T>(await read(new NodeSchema(connection, maxWait.Token)), null);
        }
        catch (Exception e) when (e is IOException or CqlErrorException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            var why = e is OperationCanceledException ? $"no answer within {QueryLimits.MaxWait.TotalSeconds} s" : e.Message.TrimEnd('.');
            return new SchemaAnswer<T>(null, $"The schema cannot be read from {cluster.NameOf(address)}: {why}.");
        }
    }
}

/// <summary>The result of a schema lookup, or the reason why it failed.</summary>
internal readonly record struct SchemaAnswer<T>(T? Found, string? Problem)
    where T : class;
