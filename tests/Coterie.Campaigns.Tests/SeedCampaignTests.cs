using System.Text.Json;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Campaigns.Tests;

/// <summary>Tests the campaign command end to end: its output, and that it can report a failure.</summary>
/// <remarks>The attribute also keeps them out of <c>dotnet test</c>, whose use of the thread pool makes simulations repeat.</remarks>
[Integration]
public sealed class SeedCampaignTests : IDisposable
{
    private readonly DirectoryInfo _record = Directory.CreateTempSubdirectory();

    public void Dispose() => _record.Delete(recursive: true);

    [Fact]
    public void A_campaign_summarizes_its_runs()
    {
        var (status, summary) = Run("--workload", "registers,schema", "--seeds", "1-2", "--json", "--parallel", "1");
        Assert.Equal(0, status);

        // The first seed of each workload runs twice.
        Assert.Equal(6, summary.GetProperty("runs").GetInt32());
        Assert.True(summary.GetProperty("operations").GetInt64() > 5_000);
        Assert.True(summary.GetProperty("virtual_hours").GetDouble() > 0.03);
        Assert.True(summary.GetProperty("faults_median").GetInt32() >= 20);
        Assert.True(summary.GetProperty("faults_by_kind").EnumerateObject().Count() >= 6);
        Assert.Empty(summary.GetProperty("failures").EnumerateArray());
    }

    [Fact]
    [Long]
    public void A_campaign_of_the_swarm_names_the_pairs_that_its_seeds_have_met()
    {
        Enum[] traits = [Feature.Counters, Layout.OneDatacenter, Layout.OneCopy];
        var seed = Enumerable.Range(2, 1000).First(seed => new SwarmPlan((ulong)seed).HasAll(traits));
        var (status, summary) = Run("--with", string.Join(',', traits.AsEnumerable()), "--seeds", $"2-{seed}", "--json", "--parallel", "1");
        var pairs = summary.GetProperty("pairs");
        Assert.Equal((0, 1), (status, summary.GetProperty("runs").GetInt32()));
        Assert.Equal(1, pairs.GetProperty("met").GetProperty("Counters with OneCopy").GetInt32());
        Assert.Contains("Counters with TwoCopies", pairs.GetProperty("not_met").EnumerateArray().Select(static pair => pair.GetString()));
    }

    /// <summary>The canary has a planted bug. If a campaign does not find it, no other result of a campaign can be trusted.</summary>
    [Fact]
    public void The_canary_is_found_and_the_command_that_repeats_it_finds_it_again()
    {
        var (status, summary) = Run("--workload", RunCatalog.Canary, "--seeds", "1-10", "--json", "--parallel", "2");
        Assert.Equal(1, status);

        // The canary's disk acknowledges too early, so a read or a replica must miss a write. Some seeds only spoil a Merkle leaf.
        string[] missedWrite = ["which had taken effect before", "replicas differ"];
        var failure = summary.GetProperty("failures").EnumerateArray()
            .First(one => missedWrite.Any(text => one.GetProperty("what").GetString()!.Contains(text, StringComparison.Ordinal)));
        var what = failure.GetProperty("what").GetString()!;
        var again = failure.GetProperty("again").GetString()!.Split(' ');
        Assert.Equal("./coterie-sim", again[0]);
        var (statusAgain, summaryAgain) = Run([.. again[1..], "--json"]);
        Assert.Equal(1, statusAgain);
        Assert.Equal(WithoutStackFrames(what), WithoutStackFrames(summaryAgain.GetProperty("failures").EnumerateArray().Single().GetProperty("what").GetString()!));
    }

    [Fact]
    [Long]
    public void A_failure_is_reported_as_text_with_the_command_that_reproduces_it()
    {
        // Do not hard-code the failing seed: it changes with the product code.
        var (_, summary) = Run("--workload", RunCatalog.Canary, "--seeds", "1-10", "--json", "--parallel", "2");
        var seed = summary.GetProperty("failures").EnumerateArray().First().GetProperty("again").GetString()!.Split(' ')[^1];
        var (output, progress) = (new StringWriter(), new StringWriter());
        var options = CampaignOptions.Parse(["--workload", RunCatalog.Canary, "--seeds", seed], out _)!;
        Assert.Equal(1, new SeedCampaign(options, output, progress).Run(TestContext.Current.CancellationToken));
        Assert.Contains($"canary, seed {seed}. To run it again: ./coterie-sim --workload canary --seeds {seed}", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public void A_campaign_goes_on_with_the_seeds_that_have_not_passed_on_its_build()
    {
        Assert.Equal((1, 0, 1), Counts("one", "2"));
        Assert.Equal((1, 1, 2), Counts("one", "2-3"));
        Assert.Equal((2, 0, 2), Counts("two", "2-3"));
        Assert.Equal((2, 0, 2), Counts("one", "2-3", "--again"));

        (int Ran, int Skipped, int Recorded) Counts(string build, string seeds, params string[] more)
        {
            string[] recorded = ["--record", _record.FullName, "--build", build];
            var (_, summary) = Run(["--workload", "schema", "--seeds", seeds, "--json", .. recorded, .. more]);
            var runsOfEach = seeds.Contains('-', StringComparison.Ordinal) ? 1 : 2;
            return (
                summary.GetProperty("runs").GetInt32() / runsOfEach,
                summary.GetProperty("passed_earlier").GetInt32(),
                summary.GetProperty("recorded").GetProperty("passed").GetProperty("schema").GetInt32());
        }
    }

    [Fact]
    [Long]
    public void A_campaign_of_fresh_seeds_ends_with_a_summary_when_it_is_stopped()
    {
        var output = new StringWriter();
        var options = CampaignOptions.Parse(["--workload", RunCatalog.Swarm, "--seeds", "fresh"], out _)!;
        Assert.Equal(0, new SeedCampaign(options, output, TextWriter.Null).Run(new CancellationToken(canceled: true)));
        Assert.Contains("failures             0", output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The frames of a logged exception depend on which methods the JIT has inlined so far, not on the seed.</summary>
    private static string[] WithoutStackFrames(string report) => [.. report.Split('\n').Where(static line => !line.StartsWith("   at ", StringComparison.Ordinal))];

    private static (int Status, JsonElement Summary) Run(params string[] arguments)
    {
        var (output, progress) = (new StringWriter(), new StringWriter());
        var options = CampaignOptions.Parse(arguments, out var problem);
        Assert.Equal("", problem);
        var status = new SeedCampaign(options!, output, progress).Run(TestContext.Current.CancellationToken);
        return (status, JsonElement.Parse(output.ToString()));
    }
}
