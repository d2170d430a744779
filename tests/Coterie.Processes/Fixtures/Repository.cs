using System.Diagnostics;

namespace Coterie.Processes.Fixtures;

/// <summary>The source tree that these tests were built from.</summary>
internal static class Repository
{
    public static string Root { get; } = Find(new DirectoryInfo(AppContext.BaseDirectory));

    /// <summary>The path of a released version's command, which is built on first use.</summary>
    public static Task<string> ReleasedAsync(string version) => RunAsync("tests/released.sh", version);

    /// <summary>Runs one of the repository's scripts, and returns its output.</summary>
    public static async Task<string> RunAsync(string path, params string[] arguments)
    {
        using var script = Process.Start(new ProcessStartInfo(Path.Combine(Root, path), arguments) { RedirectStandardOutput = true })!;
        var output = await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();
        return script.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{path} {string.Join(' ', arguments)} failed");
    }

    private static string Find(DirectoryInfo directory) => File.Exists(Path.Combine(directory.FullName, "Coterie.slnx")) ? directory.FullName : Find(directory.Parent!);
}
