namespace Coterie.Cluster.Transport;

/// <summary>Declares how the messenger treats a verb. Its flags are part of the wire format, and never change after release.</summary>
/// <param name="connection">The connection class on which the verb is sent.</param>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class MessageAttribute(ConnectionClass connection = ConnectionClass.Requests) : Attribute
{
    public ConnectionClass Connection => connection;

    /// <summary>Whether requests are handled without waiting for metadata catch-up. Set for the verbs that catch-up needs.</summary>
    public bool PassesEpochGate { get; init; }

    /// <summary>Whether requests address a range's replica, and are refused if the replica set has changed meanwhile.</summary>
    public bool IsPlaced { get; init; }
}
