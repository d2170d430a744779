using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>The merged responses of several replicas.</summary>
/// <param name="Partitions">The merged rows without deleted data, in read order, as far as every response is complete.</param>
/// <param name="StoppedAfter">The point up to which all responses are complete; null if the whole read is.</param>
/// <param name="Missing">For each response, by index, the entries that its replica is missing.</param>
/// <param name="Horizon">The lowest horizon of any response. Read repairs carry it.</param>
internal sealed record ReconciledRows(
    IReadOnlyList<PartitionRows> Partitions, ResumePoint? StoppedAfter, IReadOnlyList<List<PartitionRepair>> Missing, CreationTime Horizon)
{
    public bool NeedsRepair => AnyTokenToRepair is not null;

    /// <summary>The token of any partition that needs repair; null if none does.</summary>
    public Token? AnyTokenToRepair
    {
        get
        {
            foreach (var repairs in Missing)
            {
                if (repairs.Count > 0)
                {
                    return repairs[0].Token;
                }
            }

            return null;
        }
    }
}
