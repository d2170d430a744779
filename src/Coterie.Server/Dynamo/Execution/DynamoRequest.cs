using System.Net;
using Coterie.Dynamo;
using Coterie.Server.Access;

namespace Coterie.Server.Dynamo;

/// <summary>A DynamoDB API request, independent of its HTTP transport.</summary>
/// <param name="Operation">The operation name without the API version prefix, such as <c>PutItem</c>.</param>
/// <param name="Body">The request body. It must not change until the request is answered.</param>
/// <param name="Login">The role that signed the request. Null if authentication is off.</param>
/// <param name="Endpoint">The host and port that the client connected to.</param>
/// <param name="Region">The region in the request's signature, or null if it has none.</param>
public readonly record struct DynamoRequest(
    string Operation, ReadOnlyMemory<byte> Body, Login? Login, IPEndPoint From, string Endpoint, string? Region = null,
    AcceptedSettings Accepted = default)
{
    /// <summary>True if the node itself makes the request, for an operator's job. It then needs no login.</summary>
    public bool IsOfOperator { get; init; }
}
