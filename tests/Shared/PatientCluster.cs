using Coterie.Testing;

namespace Coterie;

/// <summary>Starts in-process nodes whose requests do not time out on a busy machine. Use it unless timing is under test.</summary>
internal static class PatientCluster
{
    /// <summary>Shorter than the test clients' 30 s timeout, so that a hung request fails with the node's own error.</summary>
    private static readonly Dictionary<string, string> Timeouts = new() { ["Timeouts:Write"] = "25s", ["Timeouts:Read"] = "25s", ["Timeouts:Range"] = "25s" };

    public static Task<CoterieCluster> StartAsync(int nodes = 3) => StartAsync(new CoterieClusterOptions { Nodes = nodes });

    public static Task<CoterieCluster> StartAsync(CoterieClusterOptions options) =>
        CoterieCluster.StartAsync(options with { Settings = options.Settings.UnionBy(Timeouts, static setting => setting.Key).ToDictionary() }, TestContext.Current.CancellationToken);
}
