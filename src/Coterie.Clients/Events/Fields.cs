using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Coterie.Clients.Events;

/// <summary>Reflection on the fields in which objects keep their values. Native AOT shows only those that a program has kept.</summary>
internal static class Fields
{
    public const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Returns all instance fields, also the private ones of base types.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Callers allow for missing fields")]
    public static IEnumerable<FieldInfo> Of(Type? type) => type is null ? [] : [.. type.GetFields(Declared), .. Of(type.BaseType)];

    /// <summary>Returns the name in the source code. For a field of the compiler, that is a property's or a parameter's.</summary>
    public static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    public static bool IsOfFramework(Type type) => type.IsArray || $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);
}
