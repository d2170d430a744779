using System.Globalization;

namespace Coterie.Model.Metadata.Drops;

/// <summary>Names a dropped keyspace or table by its original name and the epoch of the drop: <c>orders@17</c>. Users cannot choose such a name, so the
/// original name can be reused at once. The names are unique, because each epoch drops at most one object.</summary>
public static class DroppedNames
{
    private const char Separator = '@';

    public static string Of(string name, Epoch epoch) => string.Create(CultureInfo.InvariantCulture, $"{Original(name)}{Separator}{epoch.Value}");

    /// <summary>Returns the name before the drop. A name without an epoch suffix is returned unchanged.</summary>
    public static string Original(string name) => name.IndexOf(Separator, StringComparison.Ordinal) is >= 0 and var end ? name[..end] : name;
}
