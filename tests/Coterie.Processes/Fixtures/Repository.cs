using System.Diagnostics;

namespace Coterie.Processes.Fixtures;

/// <summary>The source tree that these tests were built from.</summary>
internal static class Repository
{
    public static string Root { get; } = Find(new DirectoryInfo(AppContext.BaseDirectory));

    /// <summary>The path of a released version's command, which is built on first use.</summary>
    public static async Task<string> ReleasedAsync(string version)
    {
        var file = Path.Combine(Root, "tests", "released.sh");
        using var script = Process.Start(new ProcessStartInfo(file, [version]) { RedirectStandardOutput = true })!;
        var path = await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();
        return script.ExitCode == 0 ? path.Trim() : throw new InvalidOperationException($"version {version} could not be built");
    }

    private static string Find(DirectoryInfo directory) => File.Exists(Path.Combine(directory.FullName, "Coterie.slnx")) ? directory.FullName : Find(directory.Parent!);
}
