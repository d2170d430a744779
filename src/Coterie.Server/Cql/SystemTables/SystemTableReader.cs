using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Cql;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Server.Cql.Connections;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// Serves system table reads in the same format as replicas, so that projection, paging and LIMIT share one code path. The rows are few, so
/// they are generated from the metadata on each read.
/// </summary>
/// <param name="own">This node, as configured.</param>
internal sealed class SystemTableReader(
    NodeInfo own, long startedAtSeconds, MemberSchemas schemas, NodeTables tables, Func<IReadOnlyList<CqlConnection>> connections, Func<NodeId, bool> isAnnounced) : ISystemSchema
{
    /// <summary>The outcome of a read that this node answers with rows that it generates.</summary>
    public static readonly RequestOutcome Success = new(RequestResult.Success, 1, 1, 0, DataPresent: true);

    private static readonly Dictionary<(string Keyspace, string Table), Func<SystemSource, IEnumerable<SystemRow>>> Rows = new()
    {
        [(SystemKeyspaces.System, "local")] = NodeRows.Local,
        [(SystemKeyspaces.System, "peers")] = NodeRows.Peers,
        [(SystemKeyspaces.System, "peers_v2")] = NodeRows.PeersV2,
        [(SystemKeyspaces.System, "member_names")] = NodeRows.Names,
        [(SystemKeyspaces.System, "format_level")] = NodeRows.Format,
        [(SystemKeyspaces.System, "feed_periods")] = SchemaRows.FeedPeriods,
        [(SystemKeyspaces.System, "size_estimates")] = SizeRows.Estimates,
        [(SystemKeyspaces.System, "table_estimates")] = SizeRows.EstimatesByRangeType,
        [(SystemKeyspaces.System, "IndexInfo")] = VirtualRows.BuiltIndexes,
        [(SystemKeyspaces.Schema, "keyspaces")] = SchemaRows.Keyspaces,
        [(SystemKeyspaces.Schema, "tables")] = SchemaRows.Tables,
        [(SystemKeyspaces.Schema, "columns")] = SchemaRows.Columns,
        [(SystemKeyspaces.Schema, "dropped_columns")] = SchemaRows.DroppedColumns,
        [(SystemKeyspaces.Schema, "types")] = SchemaRows.Types,
        [(SystemKeyspaces.Schema, "indexes")] = SchemaRows.Indexes,
        [(SystemKeyspaces.Auth, "roles")] = RoleRows.Roles,
        [(SystemKeyspaces.Auth, "role_members")] = RoleRows.Members,
        [(SystemKeyspaces.Auth, "role_permissions")] = RoleRows.Permissions,
        [(SystemKeyspaces.VirtualSchema, "keyspaces")] = VirtualRows.Keyspaces,
        [(SystemKeyspaces.VirtualSchema, "tables")] = VirtualRows.Tables,
        [(SystemKeyspaces.VirtualSchema, "columns")] = VirtualRows.Columns,
        [(SystemKeyspaces.Views, "clients")] = ClientRows.Clients,
        [(SystemKeyspaces.Views, "disk_usage")] = SizeRows.DiskUsage,
        [(SystemKeyspaces.Views, "settings")] = VirtualRows.Settings,
        [(SystemKeyspaces.Views, "sai_column_indexes")] = VirtualRows.Indexes,
    };

    public IReadOnlyDictionary<string, KeyspaceSchema> Keyspaces => SystemTableDefinitions.Keyspaces;

    public bool IsVirtualKeyspace(string keyspace) => VirtualRows.IsVirtual(keyspace);

    public ReadOutcome Read(TableSchema table, ReadCommand command, ClusterMetadata metadata)
    {
        var source = new SystemSource(WithOwn(metadata), own.Id, startedAtSeconds, schemas, tables, connections) { IsAnnounced = isAnnounced };
        return Read(table, command, Rows.TryGetValue((table.Keyspace, table.Name), out var make) ? make(source) : []);
    }

    /// <summary>Applies a read command's ranges and limits to generated rows.</summary>
    public static ReadOutcome Read(TableSchema table, ReadCommand command, IEnumerable<SystemRow> rows)
    {
        var found = new List<PartitionRows>();
        var left = command.Limit;
        foreach (var partition in Partitions(table, rows).Where(p => IsWanted(p, command)))
        {
            var wanted = Wanted(partition, command);
            var taken = wanted.Take(Math.Min(left, command.PartitionLimit)).ToList();
            if (taken.Count > 0)
            {
                found.Add(new PartitionRows
                {
                    Token = partition.Token,
                    PartitionKey = partition.PartitionKey,
                    Rows = taken,
                    Limited = taken.Count == command.PartitionLimit && taken.Count < wanted.Count,
                });
            }

            left -= taken.Count;
            if (left == 0)
            {
                return new ReadOutcome(Success, found, Exhausted: false, null);
            }
        }

        return new ReadOutcome(Success, found, Exhausted: true, null);
    }

    /// <summary>Adds this node to the metadata if it has just left the cluster. It still serves briefly, and connecting drivers query
    /// <c>system.local</c>.</summary>
    private ClusterMetadata WithOwn(ClusterMetadata metadata) =>
        metadata.Nodes.ContainsKey(own.Id) ? metadata : metadata with { Nodes = metadata.Nodes.Add(own.Id, own) };

    /// <summary>Groups rows into partitions in storage order: by token, partition key, then entry key.</summary>
    private static IEnumerable<(Token Token, ReadOnlyMemory<byte> PartitionKey, List<RowEntry> Rows)> Partitions(TableSchema table, IEnumerable<SystemRow> rows)
    {
        var entries = rows.Select(r => (Key: r.PartitionKey(table), Entry: r.Encode(table)))
            .OrderBy(r => Partitioner.TokenOf(r.Key.Span))
            .ThenBy(r => r.Key, ByBytes)
            .ThenBy(r => r.Entry.EntryKey, ByBytes)
            .ToList();
        for (var first = 0; first < entries.Count;)
        {
            var key = entries[first].Key;
            var partition = entries.Skip(first).TakeWhile(e => e.Key.Span.SequenceEqual(key.Span)).Select(e => e.Entry).ToList();
            yield return (Partitioner.TokenOf(key.Span), key, partition);
            first += partition.Count;
        }
    }

    private static bool IsWanted((Token Token, ReadOnlyMemory<byte> PartitionKey, List<RowEntry> Rows) partition, ReadCommand command)
    {
        if (command.PartitionKey is { } key)
        {
            return key.Span.SequenceEqual(partition.PartitionKey.Span);
        }

        if (partition.Token.Value <= command.Token.Value || partition.Token.Value > command.EndToken.Value)
        {
            return false;
        }

        return command.ResumeAfter is not { } after
            || (partition.Token.Value, 0).CompareTo((after.Token.Value, after.PartitionKey.Span.SequenceCompareTo(partition.PartitionKey.Span))) >= 0;
    }

    private static List<RowEntry> Wanted((Token Token, ReadOnlyMemory<byte> PartitionKey, List<RowEntry> Rows) partition, ReadCommand command)
    {
        var wanted = partition.Rows.Where(r => command.Slices.Any(s => IsIn(r.EntryKey.Span, s)));
        if (command.Reversed)
        {
            wanted = wanted.Reverse();
        }

        if (command.ResumeAfter is { } after && after.PartitionKey.Span.SequenceEqual(partition.PartitionKey.Span))
        {
            var sign = command.Reversed ? -1 : 1;
            wanted = after.EntryKey.IsEmpty ? [] : wanted.Where(r => sign * r.EntryKey.Span.SequenceCompareTo(after.EntryKey.Span) > 0);
        }

        return wanted.ToList();
    }

    private static bool IsIn(ReadOnlySpan<byte> key, RowSlice slice) => slice.Start.Span.SequenceCompareTo(key) <= 0 && key.SequenceCompareTo(slice.End.Span) < 0;

    private static Comparer<ReadOnlyMemory<byte>> ByBytes { get; } =
        Comparer<ReadOnlyMemory<byte>>.Create((left, right) => left.Span.SequenceCompareTo(right.Span));
}
