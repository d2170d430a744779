namespace Coterie.Cluster.Tests.Paxos;

/// <summary>Bugs planted on purpose, to show that the simulation finds them.</summary>
public enum PlantedFault
{
    None,

    /// <summary>An acceptor answers a prepare without having made the promise durable.</summary>
    PromiseNotPersisted,

    /// <summary>An acceptor acknowledges an accept without having made it durable.</summary>
    AcceptedNotPersisted,

    /// <summary>An acceptor accepts although it has promised a higher ballot.</summary>
    IgnoresHigherPromise,

    /// <summary>An acceptor promises the same ballot twice, so a restarted proposer collects promises from before its restart.</summary>
    PromisesSameBallotTwice,

    /// <summary>A proposer proposes its own value even if another value has been accepted.</summary>
    IgnoresAcceptedValue,

    /// <summary>One acceptor fewer than a majority is enough.</summary>
    QuorumOffByOne,

    /// <summary>A proposer does not recognize its own entry when another proposer got it decided.</summary>
    ForgetsOwnEntry,
}
