using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Tools.Lab;

namespace Coterie.WebConsole.Lab;

/// <summary>The lab at one moment. Times are seconds since the writes began.</summary>
/// <param name="Sentence">A description of the current state, for display.</param>
/// <param name="Workload">plain, carts or events; null before the first run.</param>
/// <param name="Problem">Why the writes stopped on their own, or null if they did not.</param>
public sealed record LabSnapshot(
    LabPhase Phase,
    string? Workload,
    double Seconds,
    string Sentence,
    string? Problem,
    IReadOnlyList<LabNodeReport> Nodes,
    LabStreamReport Leaderless,
    LabStreamReport LeaderBased,
    IReadOnlyList<LabFaultReport> Faults)
{
    /// <summary>Conditional writes to the leaderless keyspace. Each one runs Paxos.</summary>
    public LabStreamReport Conditional { get; init; } = LabStreamReport.Nothing;

    /// <summary>Says that writes paused without a fault, as on an overloaded machine; null if they did not.</summary>
    public string? Warning { get; init; }

    /// <summary>The latest run of the cart experiment; null before the first.</summary>
    public CartReport? Cart { get; init; }

    /// <summary>The latest run of the experiment with regions; null before the first.</summary>
    public RegionReport? Regions { get; init; }

    /// <summary>Whether the check has ended without reading all writes.</summary>
    public bool CanCheckAgain => Phase == LabPhase.Done && Streams().Any(static stream => stream.Finding is { Unread: > 0 });

    public LabStreamReport[] Streams() => [Leaderless, LeaderBased, Conditional];

    public LabStreamReport Of(LabStreamKind stream) => stream switch
    {
        LabStreamKind.Leaderless => Leaderless,
        LabStreamKind.LeaderBased => LeaderBased,
        _ => Conditional,
    };

    /// <summary>
    /// Returns the fault that a write gap is attributed to. If the given fault began during an outage, that is the outage's fault with the
    /// longest gap; otherwise it is the given fault.
    /// </summary>
    public LabFaultReport Charged(LabFaultReport fault, LabStreamKind stream)
    {
        var charged = fault;
        for (var place = Faults.ToList().IndexOf(fault); place > 0 && Faults[place].IsInOutage(stream); place--)
        {
            charged = Faults[place - 1].GapMs(stream) > charged.GapMs(stream) ? Faults[place - 1] : charged;
        }

        return charged;
    }
}

/// <summary>The three streams of writes.</summary>
public enum LabStreamKind
{
    Leaderless,
    LeaderBased,

    /// <summary>Conditional writes to the leaderless keyspace.</summary>
    Conditional,
}

/// <summary>The phase of a run.</summary>
public enum LabPhase
{
    Idle,
    Writing,

    /// <summary>The writes have stopped, and the acknowledged ones are being verified.</summary>
    Checking,
    Done,
}

/// <param name="Leads">The number of Raft groups that the node leads.</param>
/// <param name="Groups">The total number of Raft groups.</param>
public sealed record LabNodeReport(string Name, string Address, LabNodeState State, int Leads, int Groups)
{
    /// <summary>The causes of sickness that the node itself reports, whether or not the lab injected them.</summary>
    public IReadOnlyList<string> Sickness { get; init; } = [];
}

/// <summary>The state of a node, from its process and its status report.</summary>
public enum LabNodeState
{
    Up,

    /// <summary>The node is up, but does not see a majority of the nodes as up.</summary>
    Alone,

    /// <summary>The process runs, but does not serve clients yet.</summary>
    Starting,
    Paused,

    /// <summary>The process runs, but is cut off from the other nodes.</summary>
    CutOff,
    Dead,

    /// <summary>The lab delays the node's syncs.</summary>
    SlowDisk,

    /// <summary>The lab has stepped the node's wall clock.</summary>
    WrongClock,
}

/// <param name="What">killed, paused, cut off, given a slow disk, given a wrong clock, or died if the lab did not cause it.</param>
/// <param name="Led">Whether the node led a Raft group.</param>
/// <param name="To">When the node was ready and healthy again, or had another fault; null if not while the writes ran.</param>
/// <param name="LeaderlessGapMs">The longest gap between acknowledged writes that is attributed to this fault.</param>
/// <param name="LeaderlessInOutage">Whether the fault began during an outage that is attributed to an earlier fault.</param>
/// <param name="Next">The node's next fault, if that came before it served clients again; otherwise null.</param>
/// <param name="LeaderlessStalledMs">How long writes had already paused at the fault, if no fault caused that; otherwise 0.</param>
public sealed record LabFaultReport(
    string Node,
    string What,
    bool Led,
    double From,
    double? To,
    double LeaderlessGapMs,
    double LeaderBasedGapMs,
    bool LeaderlessInOutage = false,
    bool LeaderBasedInOutage = false,
    string? Next = null,
    double ConditionalGapMs = 0,
    bool ConditionalInOutage = false,
    double LeaderlessStalledMs = 0,
    double LeaderBasedStalledMs = 0,
    double ConditionalStalledMs = 0)
{
    public double StalledMs(LabStreamKind stream) => stream switch
    {
        LabStreamKind.Leaderless => LeaderlessStalledMs,
        LabStreamKind.LeaderBased => LeaderBasedStalledMs,
        _ => ConditionalStalledMs,
    };

    public double GapMs(LabStreamKind stream) => stream switch
    {
        LabStreamKind.Leaderless => LeaderlessGapMs,
        LabStreamKind.LeaderBased => LeaderBasedGapMs,
        _ => ConditionalGapMs,
    };

    public bool IsInOutage(LabStreamKind stream) => stream switch
    {
        LabStreamKind.Leaderless => LeaderlessInOutage,
        LabStreamKind.LeaderBased => LeaderBasedInOutage,
        _ => ConditionalInOutage,
    };
}

/// <summary>The reason why a request was refused.</summary>
public sealed record LabProblem(string Problem);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(LabSnapshot))]
[JsonSerializable(typeof(LabProblem))]
public sealed partial class LabJson : JsonSerializerContext;
