using System.Net;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;

namespace Coterie.Host.Dynamo;

/// <summary>Where and how a node serves DynamoDB's API.</summary>
/// <param name="IsSecured">True to serve HTTPS with the node's certificate.</param>
/// <param name="Mode">The mode of a new table, unless a tag overrides it.</param>
public sealed record DynamoOptions(IPEndPoint Address, bool IsSecured, TableMode Mode)
{
    /// <summary>The origins whose web pages may call the API.</summary>
    internal IReadOnlyList<string> Origins { get; init; } = [];

    internal AcceptedSettings Accepted { get; init; }
}
