using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Processes.Fixtures;

/// <summary>What tests ask of a CQL connection, with a deadline on everything.</summary>
internal static class Client
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public static async Task<CqlClientConnection> ConnectAsync(IPEndPoint node)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        return await CqlClientConnection.ConnectAsync(node, maxWait.Token);
    }

    /// <remarks>A node that waits a second for its disk has no timestamps to give. It has then done nothing, and is asked again.</remarks>
    public static async Task<CqlResult> AskAsync(this CqlClientConnection client, string statement, ConsistencyLevel level = ConsistencyLevel.Quorum)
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

    /// <summary>All rows, page by page.</summary>
    public static async Task<List<ReadOnlyMemory<byte>?[]>> AllRowsAsync(
        this CqlClientConnection client, string statement, ConsistencyLevel level = ConsistencyLevel.Quorum)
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

    public static async Task CreateTableAsync(this CqlClientConnection client, int replicas, string options = "")
    {
        await client.AskAsync($"CREATE KEYSPACE shop WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {replicas}}}");
        await client.AskAsync($"CREATE TABLE shop.cart (id int PRIMARY KEY, v text){options}");
    }

    /// <summary>Asks until it is answered: a node that has just come up is not seen by all others at once.</summary>
    public static async Task<CqlResult> EventuallyAsync(this CqlClientConnection client, string statement, ConsistencyLevel level)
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

/// <summary>Waits for a condition, with a deadline, instead of for a time.</summary>
internal static class Until
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static Task TrueAsync(string what, Func<bool> condition) => TrueAsync(what, () => Task.FromResult(condition()));

    public static async Task TrueAsync(string what, Func<Task<bool>> condition)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        while (!await condition())
        {
            if (maxWait.IsCancellationRequested)
            {
                throw new TimeoutException($"Not within {MaxWait.TotalSeconds} s: {what}");
            }

            await Task.Delay(Pause);
        }
    }
}
