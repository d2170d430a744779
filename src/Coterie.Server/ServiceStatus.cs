namespace Coterie.Server;

/// <summary>Whether a node serves clients.</summary>
/// <remarks>
/// <code>
/// from                              to                    when
/// Starting                          Serving               its start is complete
/// Serving                           Sick, and back        its diagnosis changes (docs/decisions/0035-sick-nodes.md)
/// Serving, Sick                     Leaving               it has given up its ranges. A cancelled leave takes it back
/// Starting, Serving, Sick, Leaving  Held                  its store is found old. If the store is released, it goes back
/// Serving                           Draining              it is told to stop, or fails
/// any other                         Stopping              the same
/// </code>
/// </remarks>
public enum ServiceState
{
    /// <summary>The node has not opened its CQL port yet.</summary>
    Starting,

    Serving,

    /// <summary>The node is too sick to run requests, and others can.</summary>
    Sick,

    /// <summary>The node has no ranges left, and hands over its hints and batches.</summary>
    Leaving,

    /// <summary>The node's store must not be used (docs/decisions/0046-old-disks.md).</summary>
    Held,

    /// <summary>The node is stopping. It reads no new requests, but runs those that it has read.</summary>
    Draining,

    /// <summary>The node is stopping, and runs no requests.</summary>
    Stopping,
}

/// <summary>
/// The one answer to "does this node serve?", for status, <c>/readyz</c>, systemd and both protocols. It is computed for each request.
/// </summary>
/// <remarks>
/// A node also serves without a majority, and while it recovers lost data, since some requests then succeed. Only <c>/readyz</c> adds
/// such conditions.
/// </remarks>
/// <param name="Reason">What the node waits for, why its store is held, or its sickness. Null if there is nothing to add.</param>
public readonly record struct ServiceStatus(ServiceState State, string? Reason = null)
{
    /// <summary>Whether the node has started and may use its store, so that it runs operators' commands and background work.</summary>
    public bool IsUp => State is ServiceState.Serving or ServiceState.Sick or ServiceState.Leaving;

    /// <summary>Whether clients should send their requests to this node.</summary>
    public bool TakesRequests => State == ServiceState.Serving;

    /// <summary>The message with which a request that has arrived is refused; null if it is run.</summary>
    public string? Refusal => State is ServiceState.Serving or ServiceState.Draining
        ? null
        : $"This node is {Description} and runs no new requests: use another node";

    /// <summary>Why the node cannot act as a member of its cluster; null if nothing is known to keep it from that.</summary>
    public string? Obstacle => State == ServiceState.Sick ? null : Reason;

    /// <summary>The state in one word, for programs.</summary>
    public string Name => State.ToString().ToLowerInvariant();

    /// <summary>The state and its reason, as they follow "this node is".</summary>
    public string Description => State switch
    {
        ServiceState.Serving => "serving clients",
        ServiceState.Leaving => "leaving the cluster",
        ServiceState.Held => "held out of service",
        ServiceState.Draining => "finishing requests in flight",
        _ => Name,
    } + (Reason is null ? "" : $" ({Reason})");

    /// <summary>Decides the status. Where several causes apply, the earliest in this method wins. It allocates nothing.</summary>
    public static ServiceStatus Of(in ServiceFacts facts)
    {
        ServiceStatus running = facts switch
        {
            { StoreHold: { } hold } => new(ServiceState.Held, hold),
            { HasStarted: false } => new(ServiceState.Starting, facts.Obstacle),
            { IsDeparting: true } => new(ServiceState.Leaving),
            { Sickness: { } sickness } => new(ServiceState.Sick, sickness),
            _ => new(ServiceState.Serving, facts.Obstacle),
        };
        return facts.IsStopping ? new(running.TakesRequests ? ServiceState.Draining : ServiceState.Stopping) : running;
    }
}

/// <summary>Everything that decides a node's <see cref="ServiceStatus"/>.</summary>
public readonly record struct ServiceFacts
{
    public bool HasStarted { get; init; }

    public bool IsStopping { get; init; }

    /// <summary>Why the store must not be used; null if it may.</summary>
    public string? StoreHold { get; init; }

    /// <summary>What the start waits for. Afterwards, why a change of the node's addresses is not recorded yet.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Whether the node has closed its <see cref="Cluster.Ring.DepartureGate"/>.</summary>
    public bool IsDeparting { get; init; }

    /// <summary>The sickness for which the node refuses clients; null if it has none, or a mild one.</summary>
    public string? Sickness { get; init; }
}
