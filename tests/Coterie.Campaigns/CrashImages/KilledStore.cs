using System.Diagnostics;
using System.Globalization;

namespace Coterie.Campaigns.CrashImages;

/// <summary>When a writer is killed, after its last acknowledged batch.</summary>
internal enum KillMoment : byte
{
    InBatch,
    InIngestion,
    AfterSeal,
}

/// <summary>The files and printed acknowledgements of a killed writer. Many crash images are made from each.</summary>
internal sealed class KilledStore(string directory, int seed, int pageBefore, IReadOnlyList<Acknowledgement> acknowledged, bool isSealed)
{
    private const int BatchesMin = 20;
    private const int BatchesMax = 600;
    private const int IngestionMillisecondsMax = 10;

    private static readonly TimeSpan WriterLimit = TimeSpan.FromMinutes(2);

    public string Directory { get; } = directory;

    public string Store { get; } = CrashWriter.Options(directory).Path;

    public CrashModel Model { get; } = new(seed, pageBefore);

    /// <summary>The batch before which the <see cref="CopiedPage"/> was ingested.</summary>
    public int PageBefore { get; } = pageBefore;

    /// <summary>The acknowledged batches, in order. Never empty.</summary>
    public IReadOnlyList<Acknowledgement> Acknowledged { get; } = acknowledged;

    /// <summary>True if the writer had finished and sealed its last batch; false if it was killed while writing.</summary>
    public bool IsSealed { get; } = isSealed;

    /// <summary>Starts a writer, and kills it (SIGKILL) after a seeded number of batches.</summary>
    /// <exception cref="InvalidOperationException">The writer exited by itself or did not report the seal.</exception>
    public static async Task<KilledStore> MakeAsync(string directory, int seed, KillMoment moment, Random random)
    {
        System.IO.Directory.CreateDirectory(directory);
        var (isSealed, isKilledInPage) = (moment == KillMoment.AfterSeal, moment == KillMoment.InIngestion);
        var batches = isKilledInPage ? BatchesMin : random.Next(BatchesMin, BatchesMax);
        var pageBefore = isKilledInPage ? batches : random.Next(batches);
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        string[] arguments =
        [
            "exec", typeof(KilledStore).Assembly.Location, CrashWriter.Argument, directory, seed.ToString(CultureInfo.InvariantCulture),
            (isSealed ? batches : batches + 1).ToString(CultureInfo.InvariantCulture), pageBefore.ToString(CultureInfo.InvariantCulture),
        ];
        Array.ForEach(arguments, start.ArgumentList.Add);
        using var process = Process.Start(start) ?? throw new InvalidOperationException("the writer did not start");
        using var limit = new CancellationTokenSource(WriterLimit);
        var acknowledged = new List<Acknowledgement>();
        try
        {
            while (acknowledged.Count < batches && await process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            {
                acknowledged.Add(Acknowledgement.Parse(line));
            }

            if (isKilledInPage)
            {
                // This only varies the moment of the kill. Every moment must pass.
                await Task.Delay(random.Next(IngestionMillisecondsMax), limit.Token);
            }

            if (isSealed && await process.StandardOutput.ReadLineAsync(limit.Token) != CrashWriter.Sealed)
            {
                throw new InvalidOperationException($"the writer did not seal its last batch: {await process.StandardError.ReadToEndAsync(limit.Token)}");
            }
        }
        finally
        {
            process.Kill();
        }

        await process.WaitForExitAsync(limit.Token);
        return acknowledged.Count == batches
            ? new KilledStore(directory, seed, pageBefore, acknowledged, isSealed)
            : throw new InvalidOperationException($"the writer ended by itself: {await process.StandardError.ReadToEndAsync(limit.Token)}");
    }
}

/// <summary>An acknowledged batch, with the name and length of the log at that time.</summary>
internal sealed record Acknowledgement(int Number, string Log, long LogBytes)
{
    public static Acknowledgement Parse(string line)
    {
        var words = line.Split(' ');
        return new Acknowledgement(int.Parse(words[0], CultureInfo.InvariantCulture), words[1], long.Parse(words[2], CultureInfo.InvariantCulture));
    }
}
