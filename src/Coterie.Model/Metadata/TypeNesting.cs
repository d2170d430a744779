using Coterie.Model.Formats;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>
/// Keeps types out of the schema that <see cref="CqlTypeParser"/> could not read back. A stored definition is deeper than the type in a
/// statement: it spells out user-defined types and every implied <c>frozen</c>. Each method returns an error message or null. Pure.
/// </summary>
public static class TypeNesting
{
    /// <summary>
    /// The format level from which all members also check each entry of the metadata log. That catches concurrent statements which
    /// exceed the limit only together.
    /// </summary>
    internal static FormatLevel Since { get; } = new(10);

    public static string? Problem(CqlType type) => DepthOf(type) <= Limits.NestingMax
        ? null
        : $"The type {Quoted.Of(type.CqlName)} is nested deeper than {Limits.NestingMax} levels. A tuple or a frozen type counts as two";

    /// <summary>Checks the types and columns that contain the altered type, which become deeper with it.</summary>
    public static string? Problem(ClusterMetadata metadata, AlterType alter) =>
        metadata.Keyspaces.TryGetValue(alter.Keyspace, out var keyspace)
            ? ProblemIn([TypeChanges.Alter(keyspace, alter, metadata.FormatLevel).Changed])
            : null;

    /// <summary>
    /// Checks the metadata that results from a change. It reports nothing if a type was too deep before the change, because a type that an
    /// earlier version accepted must not block all later changes.
    /// </summary>
    internal static string? Problem(ClusterMetadata before, ClusterMetadata after) =>
        ProblemIn(after.Keyspaces.Values) is { } problem && ProblemIn(before.Keyspaces.Values) is null ? problem : null;

    private static string? ProblemIn(IEnumerable<KeyspaceSchema> keyspaces) =>
        keyspaces.SelectMany(TypesIn).Select(Problem).FirstOrDefault(static problem => problem is not null);

    private static IEnumerable<CqlType> TypesIn(KeyspaceSchema keyspace) =>
        keyspace.Tables.Values.SelectMany(static table => table.Columns).Select(static column => column.Type).Concat(keyspace.Types.Values);

    private static int DepthOf(CqlType type) => type switch
    {
        VectorType vector => 1 + DepthOf(vector.Element),
        MapType map => LevelsOf(map) + Math.Max(DepthOf(map.Key), DepthOf(map.Value)),
        CollectionType collection => LevelsOf(collection) + DepthOf(collection.PartType(0)),
        FieldsType fields => LevelsOf(fields) + fields.FieldTypes.Max(DepthOf),
        _ => 0,
    };

    private static int LevelsOf(CqlType type) => type.IsMultiCell ? 1 : 2;
}
