using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Coterie.Cli.Tests.Manual;

/// <param name="IncludedBy">The component that includes this one, or null if it is shipped by itself.</param>
internal sealed record Component(string Name, string Licence, string Copyright, string? IncludedBy);

/// <summary>Generates <c>docs/notices.md</c> from the packages in the command's build output, and from <c>packaging/notices</c>.</summary>
internal static partial class NoticesPage
{
    private const string Sources = "packaging/notices";

    public static List<Component> Listed() =>
    [
        .. RepositoryFiles.Records($"{Sources}/components.txt")
            .Select(static fields => new Component(fields[0], fields[1], fields[2], fields.ElementAtOrDefault(3))),
    ];

    /// <summary>Returns the packages that add files to the command, each as <c>NAME/VERSION</c>.</summary>
    private static IEnumerable<string> ShippedPackages()
    {
        var dependencies = JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "coterie.deps.json")))!;
        return dependencies["targets"]!.AsObject().Last().Value!.AsObject()
            .Where(library => (string?)dependencies["libraries"]![library.Key]!["type"] == "package")
            .Where(static library => library.Value!.AsObject().Any(static part => part.Key is "runtime" or "runtimeTargets" or "native"))
            .Select(static library => library.Key);
    }

    /// <summary>Returns the folder of a package that a project has restored.</summary>
    public static string FolderOf(string package, string project = "Coterie.Cli")
    {
        var assets = JsonNode.Parse(File.ReadAllText(RepositoryFiles.PathOf($"artifacts/obj/{project}/project.assets.json")))!;
        var path = (string?)assets["libraries"]!.AsObject().SingleOrDefault(library => NameOf(library.Key) == package).Value?["path"]
            ?? Downloaded(assets["project"]!["frameworks"]!.AsObject().Single().Value!["downloadDependencies"]!.AsArray());
        return assets["packageFolders"]!.AsObject().Select(root => Path.Combine(root.Key, path)).First(Path.Exists);

        // A package that is downloaded without being referenced has a range as its version, as in [1.0.0, 1.0.0].
        string Downloaded(JsonArray downloads) => Path.Combine(
            package.ToLowerInvariant(), $"{downloads.Single(one => (string?)one!["name"] == package)!["version"]}"[1..].Split(',')[0]);
    }

    private static string NameOf(string package) => package.Split('/')[0];

    public static string Generate()
    {
        var listed = Listed();
        var unlisted = ShippedPackages().Select(NameOf).Except(listed.Select(static component => component.Name));
        var sections = listed.Concat(unlisted.Select(FromMetadata))
            .GroupBy(static component => component.Licence)
            .OrderBy(static licence => licence.Key, StringComparer.OrdinalIgnoreCase)
            .Select(static licence => $"## {licence.Key}\n\n{Holders(licence)}\n{Source($"{licence.Key}.md")}");
        return string.Join('\n', [Source("introduction.md"), .. sections]);
    }

    private static Component FromMetadata(string package)
    {
        var metadata = XDocument.Load(Directory.GetFiles(FolderOf(package), "*.nuspec").Single()).Descendants().ToList();
        var licence = metadata.Find(static field => field.Name.LocalName == "license" && (string?)field.Attribute("type") == "expression");
        var copyright = metadata.Find(static field => field.Name.LocalName == "copyright");
        return licence is not null && copyright is not null
            ? new Component(package, licence.Value, CopyrightSigns().Replace(copyright.Value, ""), null)
            : throw new InvalidOperationException($"{package} names no licence or no copyright: add it to {Sources}/components.txt");
    }

    private static string Holders(IEnumerable<Component> components) => string.Concat(components
        .OrderBy(static component => component.Name, StringComparer.OrdinalIgnoreCase)
        .GroupBy(static component => component.Copyright)
        .Select(static holder => $"- {Names(holder)}: Copyright © {holder.Key}\n"));

    private static string Names(IEnumerable<Component> components) => string.Join(", ", components
        .GroupBy(static component => component.Name, static component => component.IncludedBy)
        .Select(static name => name.First() is null ? name.Key : $"{name.Key} (in {string.Join(", ", name)})"));

    private static string Source(string file) => File.ReadAllText(RepositoryFiles.PathOf($"{Sources}/{file}")).ReplaceLineEndings("\n");

    [GeneratedRegex(@"(Copyright|\(c\)|©) ")]
    private static partial Regex CopyrightSigns();
}
