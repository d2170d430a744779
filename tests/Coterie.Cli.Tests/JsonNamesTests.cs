using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Cli.Tests;

/// <summary>
/// JSON names come from C# names, and routes, reports, backups and the audit log must keep them. <c>json-names.txt</c> has a line for each
/// serialized type, with its fields or its enum members. <c>COTERIE_REWRITE=1</c> writes the file again: do that only for new names.
/// </summary>
public sealed class JsonNamesTests
{
    private static readonly string[] Assemblies =
        ["coterie", "Coterie.Backups", "Coterie.Console", "Coterie.Host", "Coterie.Quorum", "Coterie.Tools"];

    [Fact]
    public void Serialized_fields_and_enum_members_keep_their_names()
    {
        var names = Assemblies.SelectMany(static name => Assembly.Load(name).GetTypes())
            .Where(static type => type.IsSubclassOf(typeof(JsonSerializerContext)))
            .SelectMany(TypesOf)
            .Select(NamesOf)
            .Where(static line => line.Length > 0)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        if (Environment.GetEnvironmentVariable("COTERIE_REWRITE") is { Length: > 0 })
        {
            File.WriteAllLines(Pinned(), names);
        }

        Assert.Equal(File.ReadAllLines(Pinned()), names);
    }

    private static IEnumerable<JsonTypeInfo> TypesOf(Type context)
    {
        var instance = context.GetProperty("Default")!.GetValue(null);
        return context.GetProperties().Select(property => property.GetValue(instance)).OfType<JsonTypeInfo>();
    }

    private static string NamesOf(JsonTypeInfo type) => string.Join(' ', type.Type.IsEnum
        ? Enum.GetValues(type.Type).Cast<object>().Select(value => JsonSerializer.Serialize(value, type))
        : type.Properties.Where(static property => property.Get is not null).Select(static property => property.Name));

    private static string Pinned([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "json-names.txt");
}
