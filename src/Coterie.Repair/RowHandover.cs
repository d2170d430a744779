using Coterie.Cluster;
using Coterie.Model.Messages;

namespace Coterie.Repair;

/// <summary>Gives the other replicas all leaderless rows that can be read here, before this node's store is set aside.</summary>
public static class RowHandover
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>Compares each range with each of its other replicas.</summary>
    /// <returns>Null if all of them are complete and have these rows. Otherwise why not, as a clause in which "it" is this node.</returns>
    public static async Task<string?> RunAsync(RepairService repair, ClusterContext cluster, CancellationToken cancellationToken)
    {
        var run = new RepairRun(keyspace: null, table: null, dryRun: false) { IsHandover = true };
        for (var isBegun = repair.Begin(run); isBegun && !run.IsDone;)
        {
            await Task.Delay(Poll, cluster.Time, cancellationToken);
        }

        var parts = run.Parts();
        return parts.Count != run.PartsTotal || parts.Any(static part => !part.IsDone) ? "it is stopping"
            : parts.GroupBy(static part => part.TableRanges).Select(same => Obstacle([.. same], Label)).OfType<string>().FirstOrDefault();

        string Label(NodeId node) => cluster.Metadata.Current.Nodes.GetValueOrDefault(node)?.Label ?? node.ToString();
    }

    /// <param name="parts">The comparisons of one range.</param>
    private static string? Obstacle(List<RepairPart> parts, Func<NodeId, string> label)
    {
        var table = $"{parts[0].Keyspace}.{parts[0].Table}";
        foreach (var part in parts)
        {
            if (part is { Failure: null, End.Peer: { } peer } && (peer.IsIncomplete || peer.Doubts.HasFlag(CopyDoubts.Emptied)))
            {
                return $"{label(part.Peer)} is still recovering its copy of {table}";
            }

            if (part is not { Failure: null, End.IsPostponed: false })
            {
                return $"it could not compare {table} with {label(part.Peer)} yet" + (part.Failure is { } failure ? $" ({failure})" : "");
            }
        }

        // A row that is sent into a damaged part of another store cannot be read there.
        return parts.TrueForAll(static part => part.End.Peer?.Doubts.HasFlag(CopyDoubts.Damaged) == true)
            ? $"the other copies of rows of {table} are damaged too"
            : null;
    }
}
