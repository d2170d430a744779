using System.Text.Json;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.PartiQL;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Streams;

namespace Coterie.Dynamo;

/// <summary>Compiles a DynamoDB API request to a plan. Pure: the same request and scope give the same plan on every node.</summary>
public static class DynamoCompiler
{
    /// <summary>Two JSON levels for each nesting level of an item, plus room for the enclosing request.</summary>
    private const int JsonDepthMax = (2 * Limits.ItemDepthMax) + 16;

    private const int SmallBytesMax = 16 * 1024;

    /// <summary>The memory that one JSON token takes in the parsed document and the objects built from it.</summary>
    public const int TokenBytes = 80;

    /// <param name="operation">The operation name without the API version prefix, such as <c>PutItem</c>.</param>
    /// <exception cref="DynamoException">The request is rejected.</exception>
    public static DynamoPlan Compile(string operation, ReadOnlyMemory<byte> body, DynamoScope scope)
    {
        Func<Fields, DynamoScope, DynamoPlan> bind = operation switch
        {
            "GetItem" => ItemBinder.Get,
            "PutItem" => ItemBinder.Put,
            "UpdateItem" => ItemBinder.Update,
            "DeleteItem" => ItemBinder.Delete,
            "Query" => PageBinder.Query,
            "Scan" => PageBinder.Scan,
            "BatchGetItem" => BatchBinder.Get,
            "BatchWriteItem" => BatchBinder.Write,
            "TransactGetItems" => TransactionBinder.Get,
            "TransactWriteItems" => TransactionBinder.Write,
            "ExecuteStatement" => StatementBinder.Execute,
            "BatchExecuteStatement" => StatementBinder.Batch,
            "ExecuteTransaction" => StatementBinder.Transaction,
            "CreateTable" => CreateTableBinder.Bind,
            "UpdateTable" => UpdateTableBinder.Bind,
            "DeleteTable" => TableBinder.Delete,
            "DescribeTable" => TableBinder.Describe,
            "ListTables" => TableBinder.List,
            "UpdateTimeToLive" => TableBinder.UpdateExpiry,
            "DescribeTimeToLive" => TableBinder.DescribeExpiry,
            "UpdateContinuousBackups" => ReportedSettingsBinder.UpdateRecovery,
            "DescribeContinuousBackups" => ReportedSettingsBinder.DescribeRecovery,
            "CreateBackup" => BackupBinder.Create,
            "ListBackups" => BackupBinder.List,
            "DescribeBackup" => BackupBinder.Describe,
            "DeleteBackup" => BackupBinder.Delete,
            "RestoreTableFromBackup" => BackupBinder.Restore,
            "DescribeLimits" => TableBinder.DescribeLimits,
            "DescribeEndpoints" => TableBinder.DescribeEndpoints,
            "TagResource" => TagBinder.Tag,
            "UntagResource" => TagBinder.Untag,
            "ListTagsOfResource" => TagBinder.List,
            "ListStreams" => StreamBinder.List,
            "DescribeStream" => StreamBinder.Describe,
            "GetShardIterator" => StreamBinder.GetIterator,
            "GetRecords" => StreamBinder.GetRecords,
            _ => throw UnsupportedFeatures.Operation(operation),
        };
        using var json = Parse(body);
        var request = new Fields(json.RootElement, "the request");
        var report = request.Choice("ReturnConsumedCapacity", "INDEXES", "TOTAL", "NONE");
        var wantsSizes = request.Choice("ReturnItemCollectionMetrics", "SIZE", "NONE") == "SIZE";
        var plan = bind(request, scope);

        // An unfinished table of coterie restore can be changed, because it may have deletion protection to turn off.
        if (plan is AlterTablePlan { Table: { Restore: not null, Name: var name } })
        {
            throw DynamoException.InUse($"Attempt to change a resource which is still in use: Table is being restored: {name}");
        }

        plan = wantsSizes && plan is WritesPlan writes ? writes with { SizeOf = scope.SizeOf } : plan;
        return report is null or "NONE" ? plan : plan with { Report = report == "TOTAL" ? CapacityReport.Total : CapacityReport.Indexes };
    }

    /// <summary>Estimates the memory needed to compile a large request, without allocating. Returns 0 for a small one.</summary>
    /// <exception cref="DynamoException">The request has more JSON tokens than the limit allows.</exception>
    public static long MemoryFor(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = JsonDepthMax });
        var (tokens, isStatement) = (0L, false);
        try
        {
            while (body.Length > SmallBytesMax && reader.Read())
            {
                // The text of a PartiQL statement is parsed into tokens too. An escaped name may be "Statement".
                tokens += isStatement ? Math.Clamp(reader.ValueSpan.Length, 1, DynamoLimits.StatementLengthMax) : 1;
                isStatement = reader.TokenType == JsonTokenType.PropertyName && (reader.ValueIsEscaped || reader.ValueSpan.SequenceEqual("Statement"u8));
            }
        }
        catch (JsonException)
        {
            // Ignore malformed JSON here: Compile fails at the same place and reports the error.
        }

        return tokens <= DynamoLimits.RequestTokensMax
            ? tokens * TokenBytes
            : throw DynamoException.Validation($"Item size has exceeded the maximum allowed size: a request can have at most {DynamoLimits.RequestTokensMax} JSON names, values and brackets");
    }

    private static JsonDocument Parse(ReadOnlyMemory<byte> body)
    {
        try
        {
            return JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = JsonDepthMax });
        }
        catch (JsonException e)
        {
            throw IsTooDeep(body.Span) ? ItemParser.TooDeep() : DynamoException.Serialization($"The request is not valid JSON at byte {e.BytePositionInLine} of line {e.LineNumber + 1}");
        }
    }

    private static bool IsTooDeep(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = JsonDepthMax + 2 });
        try
        {
            while (reader.CurrentDepth < JsonDepthMax && reader.Read())
            {
            }

            return reader.CurrentDepth >= JsonDepthMax;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
