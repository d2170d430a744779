namespace Coterie.Simulator.Faults;

/// <summary>The lasting faults that <see cref="NodeSickness"/> gives to one node. Network faults spare the links to clients.</summary>
public enum SicknessKind
{
    /// <summary>The node is killed or loses power. This is the control: it shows that the checks demand no more than is promised.</summary>
    Dead,

    ClockAhead,
    ClockBehind,

    /// <summary>The node is killed, and starts again with a clock that is ahead or behind.</summary>
    ClockAtRestart,

    SlowSyncs,
    HungSyncs,
    SlowReads,

    /// <summary>The process runs for milliseconds between pauses, as under a CPU quota.</summary>
    SlowProcessor,

    PacketLoss,
    CutOff,

    /// <summary>The node either cannot send to its peers or cannot receive from them.</summary>
    OneWayCut,

    /// <summary>The node is cut off from some of its peers, but not from all.</summary>
    PartialCut,
}
