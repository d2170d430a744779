using System.Globalization;
using System.Text.Json;

namespace Coterie.Processes.Fixtures;

/// <summary>Reads a node's metrics.</summary>
internal static class NodeMetrics
{
    /// <summary>The number of (table, replica group) pairs for which the node refuses reads because it is still recovering their data.</summary>
    public const string IncompleteGroups = "coterie_replica_incomplete_groups";

    /// <summary>The number of Merkle tree leaves written to since they were last hashed.</summary>
    public const string DirtyLeaves = "coterie_tree_leaves_dirty";

    /// <returns>Null if the node is not serving yet.</returns>
    public static async Task<long?> OfAsync(NodeConfiguration node, string name)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(10) };
        try
        {
            // Not /readyz: a node that is serving but still recovering data is not ready.
            using var status = JsonDocument.Parse(await http.GetStringAsync($"http://{node.Admin}/api/status"));
            if (!status.RootElement.GetProperty("ready").GetBoolean())
            {
                return null;
            }

            var metrics = await http.GetStringAsync($"http://{node.Admin}/metrics");
            var start = name + " ";
            return long.Parse(metrics.Split('\n').Single(line => line.StartsWith(start, StringComparison.Ordinal))[start.Length..], CultureInfo.InvariantCulture);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>The sum of a metric over all its labels and these nodes.</summary>
    public static async Task<double> SumAsync(HttpClient http, IEnumerable<NodeConfiguration> nodes, string name) =>
        (await Task.WhenAll(nodes.Select(node => http.GetStringAsync($"http://{node.Admin}/metrics"))))
            .SelectMany(static page => page.Split('\n'))
            .Where(line => line.StartsWith(name, StringComparison.Ordinal) && line[name.Length] is ' ' or '{')
            .Sum(static line => double.Parse(line.AsSpan(line.LastIndexOf(' ')), CultureInfo.InvariantCulture));

    /// <summary>Waits until a running node passes its readiness probe.</summary>
    public static Task ReadyAsync(NodeConfiguration node) => Until.TrueAsync($"{node.Admin} is ready", async () =>
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };
        using var answer = await http.GetAsync($"http://{node.Admin}/readyz");
        return answer.IsSuccessStatusCode;
    });

    /// <summary>Waits until no range movement is running or pending.</summary>
    public static Task AtRestAsync(NodeConfiguration node) => Until.TrueAsync("ranges are at rest", async () =>
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(10) };
        using var status = JsonDocument.Parse(await http.GetStringAsync($"http://{node.Admin}/api/status"));
        return status.RootElement.GetProperty("moving").ValueKind == JsonValueKind.Null;
    });
}
