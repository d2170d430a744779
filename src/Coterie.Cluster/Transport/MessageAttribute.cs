namespace Coterie.Cluster.Transport;

/// <summary>
/// Declares how the messenger treats a verb. Part of the wire format: both ends must agree, and it never changes after release.
/// </summary>
/// <param name="connection">The connection class that carries the verb.</param>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class MessageAttribute(ConnectionClass connection = ConnectionClass.Requests) : Attribute
{
    public ConnectionClass Connection => connection;

    /// <summary>
    /// Whether requests are handled at any epoch without waiting for catch-up. Set for the verbs by which a lagging node catches up.
    /// </summary>
    public bool PassesEpochGate { get; init; }

    /// <summary>
    /// Whether requests address a replica of a range. They are refused if the replica set has changed since the sender chose it.
    /// </summary>
    public bool IsPlaced { get; init; }
}
