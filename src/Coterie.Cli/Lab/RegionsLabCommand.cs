using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cli.Cql;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Start;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Lab;

/// <summary><c>coterie lab regions</c>: starts two distant regions of three nodes, and cuts them apart under load.</summary>
internal static class RegionsLabCommand
{
    private const int Nodes = 6;
    private const int Regions = 2;

    public static Command Create()
    {
        var usual = RegionSettings.Default;
        var roundTrip = NumberOption.Of(
            "--round-trip", "MS", "Milliseconds of a round trip between the regions", usual.RoundTrip.TotalMilliseconds, 0, 400);
        var rate = NumberOption.Of("--rate", "R", "Writes per second in each region, at each of the two levels", usual.Rate, 1, 5_000);
        var calm = NumberOption.Of("--calm", "S", "Seconds before the cut", usual.Calm.TotalSeconds, 0.1, 600);
        var down = NumberOption.Of("--down", "S", "Seconds that the cut lasts", usual.Down.TotalSeconds, 0.1, 600);
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var command = new Command("regions", "Cut two distant regions apart under local and global writes, and let them catch up")
        {
            roundTrip, rate, calm, down, json,
        };
        command.SetAction((result, _) => RunAsync(
            new RegionSettings(
                TimeSpan.FromMilliseconds(result.GetValue(roundTrip)),
                result.GetValue(rate),
                TimeSpan.FromSeconds(result.GetValue(calm)),
                TimeSpan.FromSeconds(result.GetValue(down))),
            result.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(RegionSettings settings, bool json)
    {
        using var signals = new StopSignals();
        using var faults = new NodeFaults(TimeSpan.Zero);
        using var admin = new AdminClient();
        var output = new LabOutput(json);
        try
        {
            await using var nodes = await OwnLabCluster.StartAsync(faults, output.Progress, signals.Token, Nodes, Regions);
            var cluster = await LabRegionCluster.OfAsync(nodes.Nodes, admin, TimeProvider.System, signals.Token);
            var experiment = new RegionExperiment(cluster, settings, TimeProvider.System, state => output.Progress(NewsOf(state)));
            var report = await experiment.RunAsync(signals.Token);
            Show(report, json);
            return report.Result!.Missing == 0 ? ExitCodes.Success : ExitCodes.Failure;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or UnauthorizedAccessException)
        {
            return await CqlContact.FailAsync(e.Message, e is IOException ? ExitCodes.Unavailable : ExitCodes.Failure);
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            return await CqlContact.FailAsync("stopped early; nothing was verified", ExitCodes.Failure);
        }
    }

    private static string NewsOf(RegionReport state) => state switch
    {
        { Result: not null } => "done",
        { Bounds: [] } => FormattableString.Invariant($"writing in two regions, a round trip of {state.RoundTripMilliseconds} ms apart"),
        { Lines: [.., { IsCut: true }], Bounds: [.., { When: not RegionBounds.AfterCut }] } => "the link is back",
        _ => $"{state.Bounds[^1].When}: "
            + string.Join(", ", state.Bounds[^1].Regions.Select(static one => $"the bound of {one.Region} is {one.Describe()}")),
    };

    private static void Show(RegionReport report, bool json)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(report, RegionsJson.Default.RegionReport));
            return;
        }

        const int TextColumns = 3;
        var console = ResultTable.CreateConsole(!Console.IsOutputRedirected);
        ResultTable.Write(
            console,
            [.. RegionLine.Headings.Select(static (name, index) => (name, index >= TextColumns))],
            [.. report.Lines.Select(static line => line.Cells())]);
        Console.WriteLine(string.Join(Environment.NewLine, report.Result!.Sentences()));
        ResultTable.Write(
            console,
            [.. report.Bounds[0].Headings().Select(static (name, index) => (name, index > 0))],
            [.. report.Bounds.Select(static bounds => bounds.Cells())]);
        Console.WriteLine(RegionBounds.Explanation);
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(RegionReport))]
internal sealed partial class RegionsJson : JsonSerializerContext;
