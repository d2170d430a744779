using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Disk;

/// <summary>Writes rows and records which ones the cluster acknowledged, so that a test can verify them after a fault.</summary>
/// <param name="firstId">The id of the first row.</param>
internal sealed class AcknowledgedWrites(IPEndPoint node, int firstId = 0)
{
    private readonly List<int> _acknowledged = [];
    private int _next = firstId;

    public int Count => _acknowledged.Count;

    /// <summary>
    /// Writes rows to <c>shop.cart</c> one at a time until a write is refused. Like a driver, it supplies its own timestamps, because a
    /// node with a full disk runs out of timestamps to assign.
    /// </summary>
    /// <returns>The error, or null if the process exited.</returns>
    public async Task<CqlErrorException?> UntilRefusedAsync(int valueBytes, ConsistencyLevel level, int most = int.MaxValue)
    {
        await using var client = await Client.ConnectAsync(node);
        var value = new string('v', valueBytes);
        try
        {
            for (var i = 0; i < most; i++)
            {
                var id = _next++;
                await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({id}, '{value}') USING TIMESTAMP {DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}000", level);
                _acknowledged.Add(id);
            }

            throw new InvalidOperationException($"{most} writes, and none was refused");
        }
        catch (CqlErrorException refusal)
        {
            return refusal;
        }
        catch (IOException)
        {
            return null;
        }
    }

    public async Task WriteAsync(int count, int valueBytes, ConsistencyLevel level)
    {
        await using var client = await Client.ConnectAsync(node);
        var value = new string('v', valueBytes);
        for (var i = 0; i < count; i++)
        {
            var id = _next++;
            await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({id}, '{value}')", level);
            _acknowledged.Add(id);
        }
    }

    /// <summary>Asserts that every acknowledged write is readable.</summary>
    public async Task VerifyAsync(NodeClient client, ConsistencyLevel level)
    {
        var stored = (await client.AllRowsAsync("SELECT id FROM shop.cart", level)).Select(row => Client.Int(row[0])).ToHashSet();
        Assert.DoesNotContain(_acknowledged, id => !stored.Contains(id));
    }
}
