using System.Collections.Immutable;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Coterie.WebConsole.Guides;

/// <summary>The Markdown pages and drawings under <c>docs/</c>, embedded under their paths in the repository.</summary>
internal static partial class GuideFiles
{
    public const string Folder = "docs/";
    public const string Markdown = ".md";

    private static readonly Assembly Assembly = typeof(GuideFiles).Assembly;

    /// <summary>Resource names by path. They differ if the assembly was built on Windows.</summary>
    private static readonly ImmutableSortedDictionary<string, string> Resources = Assembly.GetManifestResourceNames()
        .Where(static name => name.StartsWith(Folder, StringComparison.Ordinal))
        .ToImmutableSortedDictionary(static name => name.Replace('\\', '/'), static name => name, StringComparer.Ordinal);

    /// <summary>The addresses of all pages: their paths without the extension.</summary>
    public static IEnumerable<string> Pages =>
        Resources.Keys.Where(static path => path.EndsWith(Markdown, StringComparison.Ordinal)).Select(AddressOf);

    public static string AddressOf(string path) => path.EndsWith(Markdown, StringComparison.Ordinal) ? path[..^Markdown.Length] : path;

    public static bool Has(string path) => Resources.ContainsKey(path);

    public static string Read(string path)
    {
        using var reader = Open(path);
        return reader.ReadToEnd();
    }

    /// <summary>Returns the heading in a page's first line.</summary>
    public static string TitleOf(string page)
    {
        using var reader = Open(page + Markdown);
        return reader.ReadLine()!.TrimStart('#', ' ').Replace("`", "", StringComparison.Ordinal);
    }

    public static void MapDrawings(IEndpointRouteBuilder routes)
    {
        foreach (var path in Resources.Keys.Where(static path => path.EndsWith(".svg", StringComparison.Ordinal)))
        {
            routes.MapGet($"/{path}", context => SendAsync(context, Read(path)));
        }
    }

    /// <summary>Sends a drawing with a content security policy that allows its own style element and nothing else.</summary>
    private static Task SendAsync(HttpContext context, string drawing)
    {
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Style().Match(drawing).Groups[1].Value)));
        context.Response.Headers.ContentSecurityPolicy = $"default-src 'none'; style-src 'sha256-{hash}'; frame-ancestors 'none'";
        context.Response.ContentType = "image/svg+xml";
        return context.Response.WriteAsync(drawing, context.RequestAborted);
    }

    private static StreamReader Open(string path) => new(Assembly.GetManifestResourceStream(Resources[path])!);

    [GeneratedRegex("<style>(.*?)</style>", RegexOptions.Singleline)]
    private static partial Regex Style();
}
