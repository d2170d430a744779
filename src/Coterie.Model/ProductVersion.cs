using System.Reflection;

namespace Coterie.Model;

/// <summary>The version of this program.</summary>
public static class ProductVersion
{
    /// <summary>The version without its commit, such as "0.12.0".</summary>
    public static string Text { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
