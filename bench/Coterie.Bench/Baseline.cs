using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>The program that this build is compared with: the last release's package, or what COTERIE_BASELINE names.</summary>
internal static class Baseline
{
    private const string LastRelease = "0.13.0";

    public static async Task<string> PathAsync() => Environment.GetEnvironmentVariable("COTERIE_BASELINE") is { Length: > 0 } named
        ? named
        : await Repository.RunAsync("tests/released.sh", "--packaged", LastRelease);
}
