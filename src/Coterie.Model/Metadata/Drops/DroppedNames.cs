using System.Globalization;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Drops;

/// <summary>
/// The names of dropped keyspaces and tables: the one that it had and the epoch that dropped it, <c>orders@17</c>. No user can give such a name, so that the old one is free at once, and an epoch drops one thing,
/// so that no two are alike.
/// </summary>
public static class DroppedNames
{
    private const char Separator = '@';

    public static string Of(string name, Epoch epoch) => string.Create(CultureInfo.InvariantCulture, $"{Original(name)}{Separator}{epoch.Value}");

    /// <summary>The name that it had; that of what was never dropped is its own.</summary>
    public static string Original(string name) => name.IndexOf(Separator, StringComparison.Ordinal) is >= 0 and var end ? name[..end] : name;
}
