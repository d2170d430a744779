using System.Net;
using Coterie.Dynamo.Tables;

namespace Coterie.Host.Dynamo;

/// <summary>Where and how a node serves DynamoDB's API.</summary>
/// <param name="IsSecured">It speaks HTTPS, with the node's certificate.</param>
/// <param name="Mode">Of a table that is created without a tag that says otherwise.</param>
public sealed record DynamoOptions(IPEndPoint Address, bool IsSecured, TableMode Mode);
