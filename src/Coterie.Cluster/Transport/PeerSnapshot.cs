using System.Net;
using Coterie.Model.Formats;

namespace Coterie.Cluster.Transport;

/// <summary>A snapshot of one connection, for <c>status</c> and metrics.</summary>
/// <param name="Reads">The highest format level that the peer reads; null while not connected.</param>
/// <param name="HoldsFormatLevel">Whether the peer is configured to block automatic format level upgrades.</param>
/// <param name="ClockSkew">How far the peer's wall clock was ahead at the handshake; null while not connected.</param>
/// <param name="Failure">Why recent attempts to connect have failed; null if none has.</param>
public sealed record PeerSnapshot(
    NodeId? Node,
    IPEndPoint Address,
    ConnectionClass Class,
    bool IsConnected,
    TimeSpan? ClockSkew,
    int InFlight,
    int QueuedBytes,
    int FailedAttempts,
    FormatLevel? Reads = null,
    bool HoldsFormatLevel = false,
    ConnectFailure? Failure = null);
