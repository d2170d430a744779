using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Compares the start of a node from the release package with one from the <see cref="Baseline"/>. The two take turns, and each
/// restarts one node that is a cluster by itself.
/// </summary>
internal static class StartCase
{
    // The baseline has the composite image too. With it, a start has measured 0.69 of the CPU time, so its loss would give about 1.45.
    private const double CpuBound = 1.2;
    private const double CpuAim = 0.87;
    private const double ExtraMegabytesBound = 15;

    public static async Task RunAsync(int starts)
    {
        using var directory = new TemporaryDirectory();
        string[] programs = [await UnpackReleaseAsync(directory.Path), await Baseline.PathAsync()];
        var sides = programs
            .Select((program, i) => new Side(program, NodeConfiguration.Cluster(Path.Combine(directory.Path, $"side{i}"), 1)[0]))
            .ToList();

        // The first start creates the store, and reads the program from disk. It is not counted.
        for (var turn = 0; turn <= starts; turn++)
        {
            foreach (var side in sides)
            {
                side.Starts.Add(await StartAsync(side));
            }
        }

        Compare("seconds", static start => start.Seconds);
        var cpu = Compare("CPU seconds", static start => start.CpuSeconds);
        Compare("private MB", static start => start.PrivateBytes / 1e6);
        var memory = Compare("resident MB", static start => start.ResidentBytes / 1e6);
        Verdict.AtMost("CPU time of a start, against the baseline", cpu[0] / cpu[1], CpuBound, CpuAim);
        Verdict.AtMost("resident MB after a start, beyond the baseline", memory[0] - memory[1], ExtraMegabytesBound);

        List<double> Compare(string name, Func<Start, double> figure) =>
            Figures.PrintSpreads(name, sides.Select(side => side.Starts.Skip(1).Select(figure).ToList()));
    }

    private static async Task<string> UnpackReleaseAsync(string directory)
    {
        await Repository.RunAsync("package", "--release", "linux-x64");
        var archives = new DirectoryInfo(Path.Combine(Repository.Root, "artifacts", "packages")).GetFiles("coterie-*-linux-x64.tar.gz");
        var newest = archives.MaxBy(static file => file.LastWriteTimeUtc)!;
        await using var archive = new GZipStream(newest.OpenRead(), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, directory, overwriteFiles: false);
        return Path.Combine(Directory.GetDirectories(directory).Single(), "coterie");
    }

    private static async Task<Start> StartAsync(Side side)
    {
        var watch = Stopwatch.StartNew();
        await using var process = side.Node.StartProgram(side.Program);
        await process.LineAsync(" Up: ");
        var start = new Start(
            watch.Elapsed.TotalSeconds,
            ProcessFigures.CpuSeconds(process.Id),
            ProcessFigures.Memory(process.Id),
            ProcessFigures.ResidentMemory(process.Id));
        process.Signal(PosixSignalNumber.Terminate);
        await process.ExitAsync();
        return start;
    }

    private sealed record Side(string Program, NodeConfiguration Node)
    {
        public List<Start> Starts { get; } = [];
    }

    private sealed record Start(double Seconds, double CpuSeconds, long PrivateBytes, long ResidentBytes);
}
