using System.Collections.Immutable;
using System.Net;

namespace Coterie.Model.Metadata;

/// <summary>A cluster member in the metadata: its id, addresses, location and tokens.</summary>
public sealed record NodeInfo(
    NodeId Id,
    IPEndPoint PeerAddress,
    IPEndPoint CqlAddress,
    IPEndPoint AdminAddress,
    string Datacenter,
    string Rack,
    ImmutableArray<Token> Tokens);
