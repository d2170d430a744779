using System.Text;

namespace Coterie.WebConsole.Quorum;

/// <summary>Builds the player of recorded runs as one offline HTML file. <c>docs/why-quorums.html</c> is a copy of it.</summary>
internal static class StoryFile
{
    public const string Name = "why-quorums.html";
    public const string Script = "story.js";

    /// <summary>Joins the player's scripts into one: what the chapters share, the chapters in the order of their names, and the player.</summary>
    /// <inheritdoc cref="Compose"/>
    public static byte[] ComposeScript(IEnumerable<string> assets, Func<string, byte[]> read) =>
    [
        .. assets.Where(static name => name.StartsWith("story-chapter-", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .Prepend("story-parts.js").Append(Script).SelectMany(read),
    ];

    /// <param name="assets">The names of all assets.</param>
    /// <param name="read">Returns an asset's content by name.</param>
    public static byte[] Compose(IEnumerable<string> assets, Func<string, byte[]> read)
    {
        string Text(string name) => Encoding.UTF8.GetString(read(name));
        return Encoding.UTF8.GetBytes($$"""
            <!DOCTYPE html>
            <!-- Made from Coterie's console by StoryFile.cs. Edit the sources, not this file. -->
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
            <title>Why quorums? · Coterie</title>
            <style>
            body { margin: 0; background: light-dark(#ffffff, #1b1d23); color: light-dark(#1d1c1a, #eceae4); }
            body { font: 16px/1.5 Inter, ui-sans-serif, system-ui, "Segoe UI", Roboto, "Noto Sans", "DejaVu Sans", sans-serif; }
            main { max-width: 1080px; margin: 0 auto; padding: clamp(0.5rem, 5vw - 0.75rem, 4rem) 1rem 2rem; }
            h1 { margin: 0 0 clamp(0rem, 3vw - 0.75rem, 1.5rem); font-size: clamp(1.4rem, 0.8rem + 2.6vw, 2.7rem); letter-spacing: -0.025em; text-align: center; }
            main > p { max-width: 68ch; margin: 1.75rem auto 0; color: light-dark(#5c574e, #a9adb8); font-size: 0.9rem; text-align: center; }
            {{Text("story.css")}}</style>
            </head>
            <body>
            <main>
            <h1>Why quorums?</h1>
            <quorum-story></quorum-story>
            <noscript>The picture needs JavaScript.</noscript>
            <p>Coterie keeps each value on several nodes, and none of them is in charge. These chapters show what that gains, and how the
            copies come to agree. Every run was recorded from real Coterie nodes on a simulated network.</p>
            </main>
            <script>
            {{Text("story-runs.js")}}{{Encoding.UTF8.GetString(ComposeScript(assets, read))}}</script>
            </body>
            </html>

            """);
    }
}
