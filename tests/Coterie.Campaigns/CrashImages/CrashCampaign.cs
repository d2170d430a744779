using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Coterie.Storage.Rocks;

namespace Coterie.Campaigns.CrashImages;

/// <summary>
/// Kills real writer processes, makes many crash images of each store, and checks them. Either every acknowledged batch is present and no
/// batch is partial, or a bit was flipped, the store is rejected and the damaged file is named. Data is never lost silently.
/// </summary>
/// <param name="options">The number of images and the first seed.</param>
/// <param name="output">Receives the summary.</param>
/// <param name="progress">Receives progress reports.</param>
/// <param name="scrub">Rereads a whole open store and throws if it is damaged. Null for the store's own scrub.</param>
/// <param name="place">The directory for the images, where failed ones are kept. Null for a new directory.</param>
internal sealed class CrashCampaign(CampaignOptions options, TextWriter output, TextWriter progress, Action<RocksEngine>? scrub = null, string? place = null)
{
    private const int ImagesPerStore = 50;

    /// <summary>An in-memory file system, used if it exists.</summary>
    private const string Memory = "/dev/shm";

    /// <summary>The scrub's rate limit, set so high that it never slows the scrub.</summary>
    private const long ScrubBytesPerSecond = 1L << 40;

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(10);
    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, WriteIndented = true };

    private readonly Lock _gate = new();
    private readonly List<ImageResult> _results = [];
    private readonly List<string> _failures = [];
    private readonly long _begun = Stopwatch.GetTimestamp();
    private TimeSpan _reported;
    private long _acknowledged;

    /// <returns>The exit status.</returns>
    public async Task<int> RunAsync()
    {
        var root = place ?? MakeRoot();
        var originals = (options.CrashImages + ImagesPerStore - 1) / ImagesPerStore;
        await Parallel.ForAsync(
            0,
            originals,
            new ParallelOptions { MaxDegreeOfParallelism = options.Parallel },
            async (number, _) => await OneAsync(root, number, Math.Min(ImagesPerStore, options.CrashImages - (number * ImagesPerStore))));
        var summary = new CrashSummary(
            _results.Count,
            2 * originals,
            _acknowledged,
            Math.Round(Stopwatch.GetElapsedTime(_begun).TotalSeconds, 1),
            [.. _results.GroupBy(static result => result.Kind).OrderBy(static kind => kind.Key).Select(static kind =>
                new KindSummary(kind.Key.ToString(), kind.Count(), kind.Count(static result => result.Refusal is not null)))],
            _failures);
        output.WriteLine(options.IsJson ? JsonSerializer.Serialize(summary, Json) : Text(summary));
        if (_failures.Count == 0)
        {
            Directory.Delete(root, recursive: true);
        }

        return _failures.Count == 0 ? 0 : 1;
    }

    /// <summary>
    /// Creates the directory for the images, in memory if possible. No disk is needed: a killed process's writes survive on any file
    /// system, synced or not. Only power loss drops unsynced data, and the images simulate that.
    /// </summary>
    private static string MakeRoot()
    {
        if (Environment.GetEnvironmentVariable("TMPDIR") is not null || !Directory.Exists(Memory))
        {
            return Directory.CreateTempSubdirectory("coterie-crash-").FullName;
        }

        return Directory.CreateDirectory(Path.Combine(Memory, $"coterie-crash-{Environment.ProcessId}-{Guid.NewGuid():n}")).FullName;
    }

    private async Task OneAsync(string root, int number, int images)
    {
        var seed = unchecked((int)options.FirstSeed) + number;
        var random = new Random(seed);
        var directory = Path.Combine(root, string.Create(CultureInfo.InvariantCulture, $"original-{number}"));
        var original = await KilledStore.MakeAsync(directory, seed, seed % 2 == 0 ? KillMoment.AfterSeal : KillMoment.InBatch, random);
        var ingesting = await KilledStore.MakeAsync(Path.Combine(directory, "ingesting"), seed, KillMoment.InIngestion, random);
        lock (_gate)
        {
            _acknowledged += original.Acknowledged.Count;
        }

        var kept = false;
        for (var image = 0; image < images; image++)
        {
            var where = Path.Combine(root, string.Create(CultureInfo.InvariantCulture, $"image-{number}-{image}"));

            // Each image has its own generator, because how many numbers it draws depends on the files.
            var own = new Random(random.Next());
            var source = image == 1 ? ingesting : original;
            var result = await new CrashImage(source, where, scrub ?? Scrub).CheckAsync(KindOf(original, image, own), own);
            lock (_gate)
            {
                _results.Add(result);
                if (result.Wrong is { } wrong)
                {
                    _failures.Add(
                        $"seed {seed}, image {image}, {result.Kind}, {result.Change}: {wrong} (kept in {where}, made from {source.Directory})");
                }
            }

            kept |= result.Wrong is not null;
            if (result.Wrong is null)
            {
                Directory.Delete(where, recursive: true);
            }
        }

        if (!kept)
        {
            Directory.Delete(directory, recursive: true);
        }

        Report();
    }

    private static void Scrub(RocksEngine engine) => engine.Scrub(ScrubBytesPerSecond, CancellationToken.None);

    private static ImageKind KindOf(KilledStore original, int image, Random random) => image <= 1 ? ImageKind.Killed
        : original.IsSealed ? ImageKind.Flipped
        : random.Next(6) switch { 0 => ImageKind.TornManifest, 1 or 2 => ImageKind.CutOff, _ => ImageKind.Torn };

    private void Report()
    {
        lock (_gate)
        {
            if (Stopwatch.GetElapsedTime(_begun) is var elapsed && elapsed - _reported >= ProgressEvery)
            {
                _reported = elapsed;
                progress.WriteLine($"{elapsed:hh\\:mm\\:ss}  {_results.Count} of {options.CrashImages} images, {_failures.Count} failures");
            }
        }
    }

    private static string Text(CrashSummary summary) => string.Join(
        '\n',
        [
            string.Create(
                CultureInfo.InvariantCulture,
                $"images      {summary.Images} of {summary.Killed} killed processes, {summary.AcknowledgedBatches} acknowledged batches, in {summary.RealSeconds} s"),
            .. summary.Kinds.Select(static kind => string.Create(CultureInfo.InvariantCulture, $"{kind.Kind,-12} {kind.Images}, of which {kind.Refused} were refused by name")),
            $"failures    {summary.Failures.Count}",
            .. summary.Failures,
        ]);
}

internal sealed record KindSummary(string Kind, int Images, int Refused);

internal sealed record CrashSummary(int Images, int Killed, long AcknowledgedBatches, double RealSeconds, IReadOnlyList<KindSummary> Kinds, IReadOnlyList<string> Failures);
