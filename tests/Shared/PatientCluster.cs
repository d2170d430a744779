using Coterie.Testing;

namespace Coterie;

/// <summary>Starts nodes in this process whose requests do not time out on a busy machine. For every test in which time is not the subject.</summary>
internal static class PatientCluster
{
    /// <summary>Shorter than the 30 s for which the tests' clients wait, so that a request that hangs fails with the node's own error.</summary>
    private static readonly Dictionary<string, string> Timeouts = new() { ["Timeouts:Write"] = "25s", ["Timeouts:Read"] = "25s", ["Timeouts:Range"] = "25s" };

    public static Task<CoterieCluster> StartAsync(int nodes = 3) => StartAsync(new CoterieClusterOptions { Nodes = nodes });

    public static Task<CoterieCluster> StartAsync(CoterieClusterOptions options) =>
        CoterieCluster.StartAsync(options with { Settings = options.Settings.UnionBy(Timeouts, static setting => setting.Key).ToDictionary() }, TestContext.Current.CancellationToken);
}
