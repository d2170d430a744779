using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Backups.Context;
using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Exports;

/// <summary>
/// Uses one table through this node's DynamoDB API, so that items are validated, indexed and streamed like those of any client. It retries
/// transient errors, and throws the others as <see cref="BackupException"/>s.
/// </summary>
internal sealed class TableClient(BackupContext node, DynamoTable table)
{
    /// <summary>A scan reads its segments in turn. They only serve to measure its progress.</summary>
    private const int Segments = 32;

    private static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    // Table names need no escapes.
    private readonly byte[] _putPrefix = Encoding.UTF8.GetBytes($$"""{"TableName":"{{table.Name}}","Item":""");

    /// <summary>The JSON options for items, with a depth limit that allows the most deeply nested item.</summary>
    public static JsonDocumentOptions Parsing { get; } = new() { MaxDepth = 4 * Limits.ItemDepthMax };

    /// <summary>The table as it was when it was found.</summary>
    public DynamoTable Table => table;

    /// <returns>Null if there is no such table.</returns>
    public static async Task<TableClient?> FindAsync(BackupContext node, string name)
    {
        if (new DynamoCatalog(node.Metadata).Find(name) is not { IsBeingRestored: false })
        {
            await node.ConfirmMetadataAsync($"there is no table {name}");
        }

        return new DynamoCatalog(node.Metadata).Find(name) switch
        {
            null => null,
            { Restore: null } found when RestoreMark.Of(found.Schema) is null => new TableClient(node, found),
            _ => throw new BackupException($"{name} is being restored"),
        };
    }

    public static Task CreateAsync(BackupContext node, JsonObject request, CancellationToken cancellationToken) =>
        AskAsync(node, "CreateTable", () => Encoding.UTF8.GetBytes(request.ToJsonString()), cancellationToken);

    /// <summary>
    /// Returns the table's current schema, or throws if the table has been deleted. Requests identify the table only by its name, so each
    /// calls this to check that it is still the same table.
    /// </summary>
    public TableSchema Current() =>
        node.Metadata.Table(table.Schema.Keyspace, table.Schema.Name) is { } now && now.StorageId == table.Schema.StorageId
            ? now
            : throw new BackupException($"{table.Name} was deleted in the meantime");

    /// <param name="check">Called before each attempt. It throws if the item must no longer be written.</param>
    public Task PutAsync(JsonElement item, Action check, CancellationToken cancellationToken) =>
        AskAsync("PutItem", [.. _putPrefix, .. JsonMarshal.GetRawUtf8Value(item), (byte)'}'], check, cancellationToken);

    public async Task<bool> HasItemsAsync(CancellationToken cancellationToken) =>
        await ScanAsync("COUNT", cancellationToken).AnyAsync(static page => page.Count > 0, cancellationToken);

    /// <summary>Scans the table with consistent reads. A page is valid until the next one is asked for.</summary>
    public async IAsyncEnumerable<ScanPage> ScanAsync(string select, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new JsonObject
        {
            ["TableName"] = table.Name, ["Select"] = select, ["ConsistentRead"] = true, ["TotalSegments"] = Segments,
        };
        for (var segment = 0; segment < Segments;)
        {
            request["Segment"] = segment;
            var answer = await AskAsync("Scan", Encoding.UTF8.GetBytes(request.ToJsonString()), check: null, cancellationToken);

            // Leave the event loop that delivered the answer.
            await Task.Yield();
            using var page = JsonDocument.Parse(answer, Parsing);
            var continues = page.RootElement.TryGetProperty("LastEvaluatedKey", out var last);
            request["ExclusiveStartKey"] = continues ? JsonNode.Parse(last.GetRawText()) : null;
            segment += continues ? 0 : 1;
            yield return new ScanPage(page.RootElement, (double)segment / Segments);
        }
    }

    private Task<ReadOnlyMemory<byte>> AskAsync(string operation, byte[] body, Action? check, CancellationToken cancellationToken)
    {
        return AskAsync(node, operation, Checked, cancellationToken);

        byte[] Checked()
        {
            Current();
            check?.Invoke();
            return body;
        }
    }

    /// <param name="body">Called before each attempt.</param>
    private static async Task<ReadOnlyMemory<byte>> AskAsync(
        BackupContext node, string operation, Func<byte[]> body, CancellationToken cancellationToken)
    {
        var began = node.Time.GetTimestamp();
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var answer = await node.AskDynamoAsync(operation, body())
                ?? throw new BackupException("this node is stopping; repeat the command");
            if (answer.IsSuccess)
            {
                return answer.Body;
            }

            if (ErrorOf(answer) is var error && (!error.IsTransient || node.Time.GetElapsedTime(began) > RetryFor))
            {
                throw new BackupException($"{operation} failed: {error.Message}");
            }

            await Task.Delay(RetryPause, node.Time, cancellationToken);
        }
    }

    private static DynamoException ErrorOf(DynamoAnswer answer)
    {
        var error = JsonNode.Parse(answer.Body.Span)!;
        return new DynamoException($"{error["__type"]}".Split('#')[^1], $"{error["message"]}", answer.Status);
    }
}

/// <param name="Fraction">How much of the table has been scanned.</param>
internal readonly record struct ScanPage(JsonElement Answer, double Fraction)
{
    public int Count => Answer.GetProperty("Count"u8).GetInt32();
}
