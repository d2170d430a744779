using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Coterie.Campaigns;
using Coterie.Campaigns.CrashImages;

// Started by the crash campaign, which kills it: see CrashWriter.
if (args is [CrashWriter.Argument, var directory, var seed, var count, var pageBefore])
{
    await CrashWriter.RunAsync(directory, Number(seed), Number(count), Number(pageBefore), Console.Out);
    return 0;

    static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}

var options = CampaignOptions.Parse(args, out var problem);
if (options is null)
{
    Console.Error.WriteLine(problem);
    return problem == CampaignOptions.Usage ? 0 : 2;
}

if (options.CrashImages > 0)
{
    return await new CrashCampaign(options, Console.Out, Console.Error).RunAsync();
}

if (options.IsTally)
{
    var builds = options.Record is null ? [] : new SeedRecord(options.Record).Tally();
    Console.WriteLine(
        options.IsJson ? JsonSerializer.Serialize(builds, CampaignSummary.Json)
        : builds.Count == 0 ? "No seeds are recorded."
        : string.Join('\n', builds));
    return 0;
}

using var stopping = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
return new SeedCampaign(options, Console.Out, Console.Error).Run(stopping.Token);

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stopping.Cancel();
}
