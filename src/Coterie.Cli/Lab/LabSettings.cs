using Coterie.Model.Consistency;
using Coterie.Tools.Workloads;

namespace Coterie.Cli.Lab;

/// <summary>The validated command-line options of <c>coterie lab</c>.</summary>
/// <param name="Fault">Null for every kind of fault in turn.</param>
/// <param name="Rate">Writes per second to each keyspace.</param>
/// <param name="Calm">The fault-free time before each fault and after the last.</param>
/// <param name="Down">How long each fault lasts.</param>
/// <param name="RegisterReads">The consistency level for reading the leader-based registers, whose history is checked.</param>
/// <param name="Contact">A node of an existing cluster, or null to start a temporary cluster.</param>
/// <param name="Svg">The file to write the timeline picture to, if any.</param>
/// <param name="HasReads">Whether each acknowledged write is followed by a read of its row.</param>
/// <param name="ClockStep">How far ahead a wrong clock is.</param>
internal sealed record LabSettings(
    LabFaultKind? Fault, WorkloadKind Workload, int Rounds, double Rate, TimeSpan Calm, TimeSpan Down, string? Contact,
    ConsistencyLevel RegisterReads, string? Svg, bool Json, bool HasReads, TimeSpan ClockStep);
