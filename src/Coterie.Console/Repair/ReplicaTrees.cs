using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Repair;

/// <summary>
/// Compares and repairs replicas through the admin API. Any node can compare any two replicas, so the first that replies is used. Only
/// hints and comparison history must come from each node itself.
/// </summary>
/// <param name="visitor">The user with whose credentials rows are read and repaired.</param>
internal sealed class ReplicaTrees(ConsoleCluster cluster, ReplicaStatuses statuses, Visitor visitor, TimeProvider time) : IReplicaTrees, IDisposable
{
    private const string NoCluster = "This console is not connected to a cluster.";

    private static readonly TimeSpan RepairTimeout = TimeSpan.FromMinutes(2);

    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(15), visitor.Credentials);

    public Task<RepairOverview> OverviewAsync() => statuses.OverviewAsync();

    public Task<RepairReply<TreesReport>> PairsAsync(TableName table, CancellationToken cancellationToken) =>
        AskAsync($"/api/trees?{table.Query}", TreeJson.Default.TreesReport, cancellationToken);

    public Task<RepairReply<TreeReport>> CompareAsync(TableName table, string left, string right, string? lower, string? upper, CancellationToken cancellationToken)
    {
        var range = lower is null && upper is null ? "" : $"&lower={Uri.EscapeDataString(lower ?? "")}&upper={Uri.EscapeDataString(upper ?? "")}";
        return AskAsync($"/api/trees/compare?{table.Query}&{Two(left, right)}{range}", TreeJson.Default.TreeReport, cancellationToken);
    }

    public Task<RepairReply<RowReport>> RowAsync(TableName table, string left, string right, string which, string hex, CancellationToken cancellationToken) =>
        AskAsync($"/api/trees/row?{table.Query}&{Two(left, right)}&{which}={Uri.EscapeDataString(hex)}", TreeJson.Default.RowReport, cancellationToken);

    public async Task<RepairReply<RepairOutcome>> RepairAsync(TableName table, CancellationToken cancellationToken)
    {
        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var late = time.CreateTimer(static source => ((CancellationTokenSource)source!).Cancel(), maxWait, RepairTimeout, Timeout.InfiniteTimeSpan);
        var started = time.GetTimestamp();
        var peers = new List<RepairPeer>();
        var problems = new List<string>();
        var (nodes, reports) = await statuses.AskAsync();
        foreach (var (name, target) in nodes)
        {
            RepairProgress? last = null;
            try
            {
                await new NodeRepair(_admin, time).RunAsync(target, new RepairRequest(table.Keyspace, table.Table), progress => last = progress, maxWait.Token);
            }
            catch (AdminRefusedException e) when (e.Status is 400 or 401 or 403 or 404 or 409)
            {
                return RepairReply<RepairOutcome>.Refused(e.Reason, e.Status);
            }
            catch (IOException e)
            {
                problems.Add($"{name} did not take part: {e.Message}");
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return RepairReply<RepairOutcome>.Refused($"The repair is taking more than {RepairTimeout.TotalMinutes:0} minutes. Run coterie repair to see its progress.", 503);
            }

            peers.AddRange(last?.Peers ?? []);
        }

        var outcome = new RepairOutcome(
            peers.Sum(static peer => peer.RangesCompared),
            peers.Sum(static peer => peer.RowsRead),
            peers.Sum(static peer => peer.RowsDifferent),
            peers.Sum(static peer => peer.RowsSent),
            time.GetElapsedTime(started).TotalSeconds);
        problems.AddRange(peers.Select(static peer => peer.Failure).OfType<string>().Distinct());
        return nodes.Count == 0 ? RepairReply<RepairOutcome>.Refused(NoCluster, 503)
            : problems.Count == 0 ? new RepairReply<RepairOutcome>(outcome, null)
            : RepairReply<RepairOutcome>.Refused(RepairOverviews.Of(cluster.Nodes, reports).Named(Failure(outcome, problems)), 503);
    }

    public void Dispose() => _admin.Dispose();

    private static string Failure(RepairOutcome outcome, List<string> problems) =>
        $"The repair failed after sending {ClusterText.Count(outcome.RowsSent, "row", "rows")}, so the replicas may still differ. "
        + string.Join(' ', problems.Select(static problem => $"{problem.TrimEnd('.')}."));

    private static string Two(string left, string right) => $"left={Uri.EscapeDataString(left)}&right={Uri.EscapeDataString(right)}";

    private async Task<RepairReply<T>> AskAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        foreach (var node in cluster.Nodes)
        {
            try
            {
                return new RepairReply<T>(await _admin.GetAsync(node.Admin, path, type, cancellationToken), null);
            }
            catch (AdminRefusedException e)
            {
                return RepairReply<T>.Refused(e.Reason, e.Status);
            }
            catch (IOException)
            {
                // This node is unreachable, so try the next node.
            }
        }

        return RepairReply<T>.Refused(cluster.Nodes.Count == 0 ? NoCluster : "No node answers.", 503);
    }
}
