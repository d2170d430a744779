using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Model.Items;
using Coterie.Model.Pooling;

namespace Coterie.Dynamo.Answers;

/// <summary>The HTTP status and JSON body of a response.</summary>
public readonly record struct DynamoAnswer(int Status, ReadOnlyMemory<byte> Body)
{
    private const int Ok = 200;

    public bool IsSuccess => Status == Ok;

    /// <summary>True if the response counts as an error in metrics. As in CQL, a failed condition is no error, even in a transaction.</summary>
    public bool IsError { get; private init; }

    /// <summary>True if the request was refused for lack of capacity.</summary>
    public bool IsThrottled { get; private init; }

    /// <summary>Whether too few replicas answered in time. A read is then throttled, so that SDKs retry it.</summary>
    public bool IsTimeout { get; private init; }

    /// <summary>Builds a success response. As in DynamoDB, a table operation with an empty result sends no body.</summary>
    public static DynamoAnswer Of(JsonObject answer) => answer.Count == 0 ? new DynamoAnswer(Ok, default) : Of(writer =>
    {
        foreach (var (name, value) in answer)
        {
            writer.WritePropertyName(name);
            value!.WriteTo(writer);
        }
    });

    public static DynamoAnswer Of(DynamoException error)
    {
        try
        {
            return OfError(error);
        }
        catch (OutOfMemoryException full)
        {
            // Only the items of failed conditions make an error large, and nothing was written then.
            return OfError(DynamoException.Throttled(full.Message));
        }
    }

    private static DynamoAnswer OfError(DynamoException error) => Of(
        writer =>
        {
            writer.WriteString("__type", $"{NamespaceOf(error.Type)}#{error.Type}");

            // DynamoDB's service model capitalizes "Message" for these errors, and some SDKs follow the model.
            writer.WriteString(error.Type is "TransactionCanceledException" or "IdempotentParameterMismatchException" or "TransactionInProgressException" ? "Message" : "message", error.Message);
            WriteErrorItem(writer, error);
            if (error.Reasons is { } reasons)
            {
                WriteReasons(writer, reasons);
            }
        },
        error.Status) with
    {
        IsError = (error.Reasons ?? [error])
            .Any(static reason => reason is { Type: not (DynamoException.ConditionFailedType or DynamoException.DuplicateType) }),
        IsThrottled = error.Type == DynamoException.ThrottlingType,
        IsTimeout = error.IsTimeout,
    };

    /// <param name="writeMembers">Writes the members of the top-level JSON object.</param>
    internal static DynamoAnswer Of(Action<Utf8JsonWriter> writeMembers, int status = Ok)
    {
        var body = new ResultBuffer();
        using (var writer = new Utf8JsonWriter(body, ItemJson.Options))
        {
            writer.WriteStartObject();
            writeMembers(writer);
            writer.WriteEndObject();
        }

        return new DynamoAnswer(status, body.Written);
    }

    /// <summary>Writes the outcome of one part of a transaction or a batch, as a JSON object.</summary>
    /// <param name="reason">Null if the part did not fail.</param>
    internal static void WriteReason(Utf8JsonWriter writer, DynamoException? reason)
    {
        writer.WriteStartObject();
        writer.WriteString("Code", reason?.ReasonCode ?? "None");
        if (reason is not null)
        {
            writer.WriteString("Message", reason.Message);
            WriteErrorItem(writer, reason);
        }

        writer.WriteEndObject();
    }

    private static void WriteReasons(Utf8JsonWriter writer, IReadOnlyList<DynamoException?> reasons)
    {
        writer.WriteStartArray("CancellationReasons");
        foreach (var reason in reasons)
        {
            WriteReason(writer, reason);
        }

        writer.WriteEndArray();
    }

    private static void WriteErrorItem(Utf8JsonWriter writer, DynamoException error)
    {
        if (error.Item is { } item)
        {
            writer.WriteItem("Item", item);
        }
    }

    private static string NamespaceOf(string type) => type switch
    {
        DynamoException.ValidationType => "com.amazon.coral.validate",
        "SerializationException" or "UnknownOperationException" or "MissingAuthenticationTokenException" or "UnrecognizedClientException" or "InvalidSignatureException"
            or "IncompleteSignatureException" or DynamoException.AccessDeniedType => "com.amazon.coral.service",
        _ => "com.amazonaws.dynamodb.v20120810",
    };
}
