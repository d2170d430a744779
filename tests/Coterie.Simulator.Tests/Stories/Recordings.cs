using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model.Threading;

namespace Coterie.Simulator.Tests.Stories;

/// <summary>The player's <c>story-runs.js</c>, with a line of JSON per chapter. <c>COTERIE_REWRITE=1</c> records them again.</summary>
internal static class Recordings
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };
    private static readonly TrackedLock Gate = new();

    public static bool AreRewritten => Environment.GetEnvironmentVariable("COTERIE_REWRITE") is { Length: > 0 };

    public static T Read<T>(string chapter)
    {
        using (Gate.Enter())
        {
            var line = File.ReadLines(FilePath()).Single(line => line.StartsWith(Prefix(chapter), StringComparison.Ordinal));
            return JsonSerializer.Deserialize<T>(line[Prefix(chapter).Length..^1], Json)!;
        }
    }

    /// <summary>Stores a chapter's run if the recordings are being rewritten, and returns it.</summary>
    public static T Keep<T>(string chapter, T run)
    {
        if (AreRewritten)
        {
            using (Gate.Enter())
            {
                var lines = File.ReadAllLines(FilePath()).ToList();
                var line = $"{Prefix(chapter)}{JsonSerializer.Serialize(run, Json)};";
                var place = lines.FindIndex(old => old.StartsWith(Prefix(chapter), StringComparison.Ordinal));
                File.WriteAllLines(FilePath(), place < 0 ? [.. lines, line] : [.. lines[..place], line, .. lines[(place + 1)..]]);
            }
        }

        return run;
    }

    private static string Prefix(string chapter) => $"storyRuns.{chapter} = ";

    private static string FilePath([CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "../../../src/Coterie.Console/Assets/story-runs.js");
}
