using System.Collections.Immutable;
using Coterie.Cql.TextSearch;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Validates the column and options of each kind of index, as Cassandra does.</summary>
internal static class IndexOptionRules
{
    private static readonly string[] AnalysisOptions = ["case_sensitive", "normalize", "ascii"];
    private static readonly string[] VectorOptions = ["similarity_function", "optimize_for", "maximum_node_connections", "construction_beam_width"];
    private static readonly string[] Modes = ["PREFIX", "CONTAINS", "SPARSE"];

    /// <exception cref="CqlInvalidException">An option or the column's type is invalid.</exception>
    /// <exception cref="CqlConfigurationException">An option is unknown, or a SASI index has an invalid option or column.</exception>
    public static void Check(IndexKind kind, ColumnSchema column, IndexTarget target, ImmutableSortedDictionary<string, string> options)
    {
        DurationRules.Refuse(column.Type, "Secondary indexes");
        switch (kind)
        {
            case IndexKind.Attached:
                CheckAttached(column, target, options);
                break;
            case IndexKind.Patterns:
                CheckPatterns(column, options);
                break;
            default:
                _ = options.IsEmpty ? 0 : throw new CqlInvalidException("Cannot specify options for a non-CUSTOM index");
                break;
        }
    }

    private static void CheckAttached(ColumnSchema column, IndexTarget target, ImmutableSortedDictionary<string, string> options)
    {
        if (options.Keys.FirstOrDefault(static name => !AnalysisOptions.Contains(name) && !VectorOptions.Contains(name)) is { } unknown)
        {
            throw new CqlConfigurationException($"Properties specified {Model.Quoted.Of(unknown)} are not understood by StorageAttachedIndex");
        }

        var indexed = IndexedType(column.Type, target);
        if (indexed.Equals(NativeType.Blob))
        {
            throw new CqlInvalidException($"Unsupported type: {indexed.CqlName}");
        }

        if (column.Type is not VectorType && options.Keys.Any(VectorOptions.Contains))
        {
            throw new CqlInvalidException($"CQL type {column.Type.CqlName} cannot have vector options");
        }

        foreach (var (name, value) in options.Where(static option => AnalysisOptions.Contains(option.Key)))
        {
            if (column.IsKey)
            {
                throw new CqlInvalidException($"Analysis options are not supported on primary key columns, but found {name}");
            }

            if (target == IndexTarget.Entries || !IsText(indexed))
            {
                throw new CqlInvalidException($"CQL type {column.Type.CqlName} cannot be analyzed");
            }

            if (!bool.TryParse(value, out _))
            {
                throw new CqlInvalidException($"Illegal value for boolean option '{name}': {value}");
            }
        }
    }

    private static void CheckPatterns(ColumnSchema column, ImmutableSortedDictionary<string, string> options)
    {
        if (column.Kind == ColumnKind.PartitionKey || column.Type.IsMultiCell)
        {
            throw new CqlConfigurationException($"{(column.IsKey ? "partition key" : "complex")} columns are not yet supported by SASI ({column.Name})");
        }

        var mode = options.GetValueOrDefault("mode", "PREFIX").ToUpperInvariant();
        if (!Modes.Contains(mode))
        {
            throw new CqlConfigurationException($"Incorrect index mode: {options["mode"]}");
        }

        if (mode == "SPARSE" && (IsText(column.Type) || options.GetValueOrDefault("is_literal") == "true"))
        {
            throw new CqlConfigurationException("SPARSE mode is only supported on non-literal columns.");
        }

        if (PatternAnalysis.ProblemOf(options) is { } problem)
        {
            throw new CqlConfigurationException(problem);
        }

        if (options.TryGetValue("analyzer_class", out var analyzer) && !IsText(column.Type))
        {
            throw new CqlConfigurationException($"{analyzer} does not support type {column.Type.CqlName}");
        }
    }

    /// <summary>The type of the indexed values.</summary>
    private static CqlType IndexedType(CqlType type, IndexTarget target) => (target, type) switch
    {
        (IndexTarget.Full, _) => type,
        (IndexTarget.Keys, MapType map) => map.Key,
        (_, MapType map) => map.Value,
        (_, ListType list) => list.Element,
        (_, SetType set) => set.Element,
        _ => type,
    };

    private static bool IsText(CqlType type) => type.Equals(NativeType.Text) || type.Equals(NativeType.Ascii);
}
