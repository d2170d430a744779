using System.Collections.Immutable;
using System.Reflection;
using System.Security.Cryptography;
using Coterie.WebConsole.Quorum;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Coterie.WebConsole.Http;

/// <summary>
/// Serves styles and scripts from the assembly. Their URLs contain a content hash, so that a browser caches them until they change and
/// never uses a stale one with a new page.
/// </summary>
internal static class EmbeddedAssets
{
    /// <summary>The combined style sheet. All styles are served in one response, since a browser renders nothing until it has them all.</summary>
    public const string Styles = "console.css";

    private const string Prefix = "assets/";

    /// <summary>The files of the combined style sheet. Later rules override earlier ones.</summary>
    private static readonly string[] StylesInOrder =
    [
        Styles, "quorum.css", "story.css", "trial.css", "lab.css", "query.css", "schema.css", "cluster.css", "repair.css", "metrics.css",
        "api.css", "guides.css", "findings.css",
    ];

    private static readonly ImmutableSortedDictionary<string, Asset> Assets = Load();

    /// <summary>The versioned URL of an asset.</summary>
    public static string Address(string name) => $"{Prefix}{name}?v={Assets[name].Version}";

    public static void Map(IEndpointRouteBuilder routes)
    {
        foreach (var (name, asset) in Assets)
        {
            routes.MapGet($"/{Prefix}{name}", context => SendAsync(context, asset));
        }
    }

    private static Task SendAsync(HttpContext context, Asset asset)
    {
        context.Response.ContentType = asset.ContentType;
        context.Response.ContentLength = asset.Content.Length;
        context.Response.Headers.CacheControl = context.Request.Query["v"] == asset.Version ? "public, max-age=31536000, immutable" : "no-cache";
        return context.Response.Body.WriteAsync(asset.Content, 0, asset.Content.Length, context.RequestAborted);
    }

    private static ImmutableSortedDictionary<string, Asset> Load()
    {
        var assembly = Assembly.GetExecutingAssembly();
        var others = assembly.GetManifestResourceNames().Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(static name => name[Prefix.Length..]).Except(StylesInOrder).ToList();
        var assets = others.ToImmutableSortedDictionary(static name => name, name => AssetOf(name, Read(assembly, name)), StringComparer.Ordinal);
        assets = assets.Add(StoryFile.Name, AssetOf(StoryFile.Name, StoryFile.Compose(others, name => Read(assembly, name))));
        assets = assets.SetItem(StoryFile.Script, AssetOf(StoryFile.Script, StoryFile.ComposeScript(others, name => Read(assembly, name))));
        return assets.Add(Styles, AssetOf(Styles, [.. StylesInOrder.SelectMany(name => Read(assembly, name))]));
    }

    private static Asset AssetOf(string name, byte[] content) => new(content, ContentType(name), Convert.ToHexStringLower(SHA256.HashData(content))[..16]);

    private static byte[] Read(Assembly assembly, string name)
    {
        using var stream = assembly.GetManifestResourceStream(Prefix + name)!;
        var content = new byte[stream.Length];
        stream.ReadExactly(content);
        return content;
    }

    private static string ContentType(string name) => Path.GetExtension(name) switch
    {
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        // HTML assets are served as downloads, since they have inline scripts, which the console's content security policy forbids.
        ".html" => "application/octet-stream",
        ".svg" => "image/svg+xml",
        var other => throw new InvalidOperationException($"What is a file of {other}?"),
    };

    private sealed record Asset(byte[] Content, string ContentType, string Version);
}
