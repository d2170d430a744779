using System.Text.Json.Nodes;

namespace Coterie.Simulator.Client;

/// <summary>The outcome of a DynamoDB API request, as its client saw it.</summary>
/// <param name="Status">The HTTP status, or 0 if no reply arrived.</param>
public sealed record DynamoReply(int Status, JsonNode Body)
{
    public const string NotConnected = "NotConnected";

    public bool IsOk => Status == 200;

    /// <summary>True if the request may have been applied, or still may be. Every other error guarantees that it was not.</summary>
    public bool IsUnknown => Status is 0 or >= 500;

    /// <summary>The error type without its namespace, or null if there is no error.</summary>
    public string? Error => Body["__type"]?.GetValue<string>().Split('#')[^1];

    public static DynamoReply Silence() => new(0, new JsonObject());

    /// <summary>The reply used when the node was not listening, so the request was never sent.</summary>
    public static DynamoReply NotSent() => new(400, new JsonObject { ["__type"] = NotConnected });

    public override string ToString() => $"{Status} {Body.ToJsonString()}";
}
