using Coterie.Tools.Lab;

namespace Coterie.WebConsole.Lab;

/// <summary>The nodes of a development cluster. The process that runs them implements this.</summary>
public interface ILabNodes : ILabControl
{
    IReadOnlyList<ConsoleNode> Places { get; }

    LabProcess StateOf(string name);
}

/// <summary>The state of a node's process.</summary>
public enum LabProcess
{
    Running,
    Paused,

    /// <summary>The process runs, but is cut off from the other nodes.</summary>
    CutOff,
    Dead,
    SlowDisk,
    WrongClock,
}
