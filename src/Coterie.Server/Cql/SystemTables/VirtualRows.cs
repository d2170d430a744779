using System.Globalization;
using Coterie.Model.Keys;
using Coterie.Model.Schema;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>The rows of the virtual (unstored) keyspaces: <c>system_virtual_schema</c>, and <c>system_views</c> for tools.</summary>
internal static class VirtualRows
{
    public static bool IsVirtual(string keyspace) => keyspace is SystemKeyspaces.VirtualSchema or SystemKeyspaces.Views;

    public static IEnumerable<SystemRow> Keyspaces(SystemSource source) => All.Select(static keyspace => new SystemRow { ["keyspace_name"] = SystemValue.Text(keyspace.Name) });

    public static IEnumerable<SystemRow> Tables(SystemSource source) => All.SelectMany(static keyspace => keyspace.Tables.Values).Select(static table => new SystemRow
    {
        ["keyspace_name"] = SystemValue.Text(table.Keyspace),
        ["table_name"] = SystemValue.Text(table.Name),
        ["comment"] = SystemValue.Text(table.Options.Comment),
    });

    public static IEnumerable<SystemRow> Columns(SystemSource source) =>
        All.SelectMany(static keyspace => keyspace.Tables.Values).SelectMany(static table => table.Columns.Select(column => SchemaRows.Column(table, column)));

    /// <summary>The rows of <c>system_views.settings</c>, named as in Cassandra's configuration.</summary>
    public static IEnumerable<SystemRow> Settings(SystemSource source)
    {
        var self = source.Metadata.Nodes[source.Self];
        (string Name, string Value)[] settings =
        [
            ("cluster_name", source.Metadata.ClusterName),
            ("listen_address", self.PeerAddress.Address.ToString()),
            ("native_transport_port", self.CqlAddress.Port.ToString(CultureInfo.InvariantCulture)),
            ("num_tokens", self.Tokens.Length.ToString(CultureInfo.InvariantCulture)),
            ("partitioner", Partitioner.CassandraName),
            ("rpc_address", self.CqlAddress.Address.ToString()),
        ];
        return settings.Select(static setting => new SystemRow { ["name"] = SystemValue.Text(setting.Name), ["value"] = SystemValue.Text(setting.Value) });
    }

    /// <summary>Lists all indexes, of any kind. An index that is still being built is queryable, by a full scan.</summary>
    public static IEnumerable<SystemRow> Indexes(SystemSource source) =>
        source.Metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.VisibleTables).SelectMany(table => table.Indexes.Values.Select(index => new SystemRow
        {
            ["keyspace_name"] = SystemValue.Text(table.Keyspace),
            ["index_name"] = SystemValue.Text(index.Name),
            ["column_name"] = SystemValue.Text(index.Column),
            ["is_building"] = SystemValue.Boolean(source.Tables.IsBuilding(index.StorageId)),
            ["is_queryable"] = SystemValue.Boolean(true),
            ["table_name"] = SystemValue.Text(table.Name),
        }));

    /// <summary>The rows of <c>system."IndexInfo"</c>, whose <c>table_name</c> column holds the keyspace name.</summary>
    public static IEnumerable<SystemRow> BuiltIndexes(SystemSource source) => source.Metadata.Keyspaces.Values
        .SelectMany(static keyspace => keyspace.VisibleTables)
        .SelectMany(static table => table.Indexes.Values.Select(index => (table.Keyspace, Index: index)))
        .Where(one => !source.Tables.IsBuilding(one.Index.StorageId))
        .Select(static one => new SystemRow { ["table_name"] = SystemValue.Text(one.Keyspace), ["index_name"] = SystemValue.Text(one.Index.Name) });

    private static IEnumerable<KeyspaceSchema> All => SystemTableDefinitions.Keyspaces.Values.Where(static keyspace => IsVirtual(keyspace.Name));
}
