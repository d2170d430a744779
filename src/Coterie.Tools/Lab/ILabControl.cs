namespace Coterie.Tools.Lab;

/// <summary>Injects faults into the nodes of a cluster, and undoes them.</summary>
public interface ILabControl
{
    /// <param name="name">The name of one of the cluster's nodes. Any other name is a bug in the caller.</param>
    /// <exception cref="IOException">The action failed, or this cluster does not support it.</exception>
    Task DoAsync(string name, LabAction action, CancellationToken cancellationToken);
}

/// <summary>A fault, or the action that undoes one.</summary>
public enum LabAction
{
    /// <summary>SIGKILL. The action completes when the process has ended, and the node stays down until <see cref="Start"/>.</summary>
    Kill,

    /// <summary>SIGSTOP. The node's connections stay open, but it does not answer.</summary>
    Pause,
    Resume,

    /// <summary>A network partition: the node cannot reach its peers until <see cref="Join"/>. Clients reach all nodes.</summary>
    CutOff,
    Join,

    /// <summary>A restart after <see cref="Kill"/>. The node may not be ready yet when the action completes.</summary>
    Start,

    /// <summary>Each sync of the node takes three seconds, until <see cref="FixDisk"/>.</summary>
    SlowDisk,
    FixDisk,

    /// <summary>A step of the node's wall clock, which <see cref="FixClock"/> takes back.</summary>
    WrongClock,
    FixClock,
}
