using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Processes.Fixtures;

/// <summary>Test helpers for CQL connections. Every call has a timeout.</summary>
internal static class Client
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public static async Task<NodeClient> ConnectAsync(IPEndPoint node)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        return await NodeClient.ConnectAsync(node, maxWait.Token);
    }

    /// <remarks>Retries if the node is out of timestamps, which happens after it has waited a second for its disk. Such a request has no effect.</remarks>
    public static async Task<CqlResult> AskAsync(this NodeClient client, string statement, ConsistencyLevel level = ConsistencyLevel.Quorum)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        while (true)
        {
            try
            {
                return await client.QueryAsync(statement, level, maxWait.Token);
            }
            catch (CqlErrorException e) when (e.Message.StartsWith("The clock is waiting for its new ceiling", StringComparison.Ordinal))
            {
                await Task.Delay(Until.Pause, maxWait.Token);
            }
        }
    }

    /// <summary>Reads all rows, page by page.</summary>
    public static async Task<List<ReadOnlyMemory<byte>?[]>> AllRowsAsync(
        this NodeClient client, string statement, ConsistencyLevel level = ConsistencyLevel.Quorum)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        var rows = new List<ReadOnlyMemory<byte>?[]>();
        ReadOnlyMemory<byte>? state = null;
        do
        {
            var page = await client.QueryAsync(statement, level, 1_000, state, maxWait.Token);
            rows.AddRange(page.Rows);
            state = page.PagingState;
        }
        while (state is not null);
        return rows;
    }

    public static async Task CreateTableAsync(this NodeClient client, int replicas, string options = "")
    {
        await client.AskAsync($"CREATE KEYSPACE shop WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {replicas}}}");
        await client.AskAsync($"CREATE TABLE shop.cart (id int PRIMARY KEY, v text){options}");
    }

    /// <summary>Retries until the statement succeeds, because other nodes do not immediately see a node that has just started.</summary>
    public static async Task<CqlResult> EventuallyAsync(this NodeClient client, string statement, ConsistencyLevel level)
    {
        CqlResult? answer = null;
        await Until.TrueAsync($"{statement} at {level}", async () =>
        {
            try
            {
                answer = await client.AskAsync(statement, level);
                return true;
            }
            catch (CqlErrorException)
            {
                return false;
            }
        });
        return answer!;
    }

    public static int Int(ReadOnlyMemory<byte>? value) => BinaryPrimitives.ReadInt32BigEndian(value!.Value.Span);

    public static string Text(ReadOnlyMemory<byte>? value) => Encoding.UTF8.GetString(value!.Value.Span);
}
