using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary>A node exports metrics and traces if an endpoint is configured, and has no telemetry overhead otherwise.</summary>
public sealed class TelemetryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Without_an_endpoint_the_library_is_not_even_loaded()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var process = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(node.Cql);
        client.IsTraced = true;
        await client.AskAsync("SELECT key FROM system.local");
        Assert.Contains("Coterie.Host.dll", Mapped(process), StringComparison.Ordinal);
        Assert.DoesNotContain("OpenTelemetry", Mapped(process), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_standard_variable_names_the_endpoint_for_all_nodes_of_a_machine()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        node.Settings["Telemetry"] = new System.Text.Json.Nodes.JsonObject { ["Interval"] = "200ms" };
        var start = CoterieCommand.StartInfo(CoterieCommand.Path, ["start", "--exit-with-parent", "--config", node.Write()]);
        start.Environment["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://{node.Address}:1";
        await using var process = new CoterieProcess(start);
        await process.LineAsync($"Metrics are not reaching http://{node.Address}:1/");
        Assert.Contains("OpenTelemetry", Mapped(process), StringComparison.Ordinal);
    }

    /// <summary>The process's memory-mapped files.</summary>
    private static string Mapped(CoterieProcess process) => File.ReadAllText($"/proc/{process.Id}/maps");
}
