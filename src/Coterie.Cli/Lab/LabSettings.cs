using Coterie.Model.Consistency;
using Coterie.Tools.Workloads;

namespace Coterie.Cli.Lab;

/// <summary>The kind of fault that the lab injects into a node.</summary>
internal enum LabFaultKind
{
    Kill,
    Pause,
    Partition,
}

internal static class LabFaultKinds
{
    /// <summary>Returns the name of the fault in reports.</summary>
    public static string Name(this LabFaultKind fault) => fault.ToString().ToLowerInvariant();

    /// <summary>Returns the fault as a past participle for messages, such as "killed".</summary>
    public static string Done(this LabFaultKind fault) => fault switch
    {
        LabFaultKind.Kill => "killed",
        LabFaultKind.Pause => "paused",
        _ => "cut off from the others",
    };
}

/// <summary>The validated command-line options of <c>coterie lab</c>.</summary>
/// <param name="Rate">Writes per second to each keyspace.</param>
/// <param name="Calm">The fault-free time before each fault and after the last.</param>
/// <param name="Down">How long each fault lasts.</param>
/// <param name="RegisterReads">The consistency level for reading the leader-based registers, whose history is checked.</param>
/// <param name="Contact">A node of an existing cluster, or null to start a temporary cluster.</param>
/// <param name="Svg">The file to write the timeline picture to, if any.</param>
internal sealed record LabSettings(
    LabFaultKind Fault, WorkloadKind Workload, int Rounds, double Rate, TimeSpan Calm, TimeSpan Down, string? Contact, ConsistencyLevel RegisterReads, string? Svg, bool Json);
