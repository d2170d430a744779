using Coterie.Tools.LoadGenerator;
using Coterie.Tools.Workloads;

namespace Coterie.Cli.Bench;

/// <summary>The workloads of <c>bench</c>. Carts and Events verify all their writes afterwards; the others do not.</summary>
internal enum BenchWorkload
{
    Write,
    Read,
    Mixed,
    Count,
    Carts,
    Events,
}

internal static class BenchWorkloads
{
    /// <summary>Returns the kind of a verified workload, or null if the workload is not verified.</summary>
    public static WorkloadKind? Checked(this BenchWorkload workload) => workload switch
    {
        BenchWorkload.Carts => WorkloadKind.Carts,
        BenchWorkload.Events => WorkloadKind.Events,
        _ => null,
    };

    public static LoadWorkload Load(this BenchWorkload workload) => workload switch
    {
        BenchWorkload.Read => LoadWorkload.Read,
        BenchWorkload.Mixed => LoadWorkload.Mixed,
        _ => LoadWorkload.Write,
    };
}
