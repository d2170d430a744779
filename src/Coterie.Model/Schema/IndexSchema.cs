using System.Collections.Immutable;

namespace Coterie.Model.Schema;

/// <summary>The part of a column that an index covers. Part of the metadata format: numbers are never reused.</summary>
public enum IndexTarget : byte
{
    /// <summary>The column's value, or each element or map value of a non-frozen collection.</summary>
    Values = 0,

    /// <summary>The keys of a map.</summary>
    Keys = 1,

    /// <summary>Keys of a map, each with its value.</summary>
    Entries = 2,

    /// <summary>A frozen collection as a whole.</summary>
    Full = 3,
}

/// <summary>The kinds of Cassandra index, which support different queries.</summary>
public enum IndexKind : byte
{
    /// <summary>A legacy secondary index: equality with one value.</summary>
    Plain,

    /// <summary>A storage-attached index (SAI): also ranges of numbers and times, and combinations of columns.</summary>
    Attached,

    /// <summary>SASI: ranges, and LIKE.</summary>
    Patterns,
}

/// <summary>A local secondary index. Each replica indexes its own rows, and index entries are never sent between nodes.</summary>
/// <param name="StorageId">The id under which the index entries are stored. TRUNCATE changes it.</param>
/// <param name="ClassName">The class in the USING clause; null if there was none.</param>
public sealed record IndexSchema(string Name, string Column, IndexTarget Target, StorageId StorageId, string? ClassName, ImmutableSortedDictionary<string, string> Options)
{
    /// <summary>The kind of index, derived from <see cref="ClassName"/>, which is a Cassandra class name or the alias 'sai'.</summary>
    public IndexKind Kind => ClassName is null ? IndexKind.Plain : KindOf(ClassName) ?? IndexKind.Plain;

    /// <summary>Whether this is a SASI index in CONTAINS mode, which matches substrings but not ranges.</summary>
    public bool FindsParts => Kind == IndexKind.Patterns && Options.TryGetValue("mode", out var mode) && mode.Equals("CONTAINS", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns null if the class name is unknown.</summary>
    public static IndexKind? KindOf(string className) => className[(className.LastIndexOf('.') + 1)..].ToLowerInvariant() switch
    {
        "sai" or "storageattachedindex" => IndexKind.Attached,
        "sasiindex" => IndexKind.Patterns,
        _ => null,
    };

    /// <summary>Whether both index the same thing in the same way, whatever their names.</summary>
    public bool IsLike(IndexSchema other) => Column == other.Column && Target == other.Target && Kind == other.Kind;

    /// <summary>Formats the index target as in CQL statements and <c>system_schema.indexes</c>.</summary>
    /// <param name="column">The indexed column.</param>
    public string TargetText(ColumnSchema column)
    {
        var name = CqlText.Name(Column);
        return Target switch
        {
            IndexTarget.Keys => $"keys({name})",
            IndexTarget.Entries => $"entries({name})",
            IndexTarget.Full => $"full({name})",
            _ => column.Type.IsMultiCell ? $"values({name})" : name,
        };
    }

    public bool Equals(IndexSchema? other) => other is not null && Name == other.Name && Column == other.Column && Target == other.Target && StorageId == other.StorageId
        && ClassName == other.ClassName && Options.SequenceEqual(other.Options);

    public override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);
}
