using System.Text.Json.Nodes;

namespace Coterie.Simulator.Client;

/// <summary>How a request of DynamoDB's API ended, as its client saw it.</summary>
/// <param name="Status">Of HTTP; 0: no answer came.</param>
public sealed record DynamoReply(int Status, JsonNode Body)
{
    public const string NotConnected = "NotConnected";

    public bool IsOk => Status == 200;

    /// <summary>It may have been applied, or may still be. Every other error promises that it was not.</summary>
    public bool IsUnknown => Status is 0 or >= 500;

    /// <summary>Without its namespace; null: none.</summary>
    public string? Error => Body["__type"]?.GetValue<string>().Split('#')[^1];

    public static DynamoReply Silence() => new(0, new JsonObject());

    /// <summary>The node did not listen.</summary>
    public static DynamoReply NotSent() => new(400, new JsonObject { ["__type"] = NotConnected });

    public override string ToString() => $"{Status} {Body.ToJsonString()}";
}
