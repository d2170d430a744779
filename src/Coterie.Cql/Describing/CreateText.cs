using System.Globalization;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Describing;

/// <summary>Generates the CREATE statements for existing schema objects, formatted as cqlsh shows them.</summary>
internal static class CreateText
{
    /// <param name="isSystem">True for a system keyspace, which is local to each node.</param>
    public static string Of(KeyspaceSchema keyspace, bool isSystem)
    {
        KeyValuePair<string, string>[] replication = keyspace.RequestedReplication switch
        {
            _ when isSystem => [new("class", "LocalStrategy")],
            SimpleStrategy simple => [new("class", nameof(SimpleStrategy)), new("replication_factor", Number(simple.ReplicationFactor))],
            NetworkTopologyStrategy network =>
            [
                new("class", nameof(NetworkTopologyStrategy)),
                .. network.ReplicationFactors.Select(static factor => KeyValuePair.Create(factor.Key, Number(factor.Value))),
            ],
            _ => throw new InvalidOperationException($"The strategy {keyspace.RequestedReplication} has no name."),
        };
        var consistency = keyspace.IsLeaderBased ? " AND consistency = 'global'" : "";
        return $"CREATE KEYSPACE {CqlText.Name(keyspace.Name)} WITH replication = {CqlText.Map(replication)}  AND durable_writes = {(keyspace.DurableWrites ? "true" : "false")}{consistency};";
    }

    /// <summary>Describes a virtual keyspace, as a CQL comment.</summary>
    public static string OfVirtual(KeyspaceSchema keyspace) => NotToBeCreated("keyspace", CqlText.Name(keyspace.Name), $"{CqlText.Name(keyspace.Name)};");

    /// <summary>A CQL comment that replaces the CREATE statement of a virtual keyspace or table.</summary>
    public static string NotToBeCreated(string kind, string name, string definition) =>
        $"/*\nWarning: {char.ToUpperInvariant(kind[0])}{kind[1..]} {name} is a virtual {kind} and cannot be recreated with CQL.\n"
        + $"Structure, for reference:\nVIRTUAL {kind.ToUpperInvariant()} {definition}\n*/";

    public static string Of(UserType type) =>
        $"CREATE TYPE {CqlText.Name(type.Keyspace, type.Name)} (\n{string.Join(",\n", type.Fields.Select(static field => $"    {CqlText.Name(field.Name)} {field.Type.CqlName}"))}\n);";

    public static string Of(TableSchema table, IndexSchema index)
    {
        var custom = index.ClassName is null ? "" : $" USING {CqlText.Text(index.ClassName)}{(index.Options.IsEmpty ? "" : $" WITH OPTIONS = {CqlText.Map(index.Options)}")}";
        return $"CREATE {(index.ClassName is null ? "" : "CUSTOM ")}INDEX {CqlText.Name(index.Name)} "
            + $"ON {CqlText.Name(table.Keyspace, table.Name)} ({index.TargetText(table.Column(index.Column)!)}){custom};";
    }

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
