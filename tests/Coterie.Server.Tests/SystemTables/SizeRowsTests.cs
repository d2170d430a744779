using System.Buffers.Binary;
using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Server.Cql.SystemTables;

namespace Coterie.Server.Tests.SystemTables;

public sealed class SizeRowsTests
{
    private const int Rows = 9_000;

    private static readonly TableSchema Estimates = SystemTableDefinitions.Keyspaces[SystemKeyspaces.System].Tables["size_estimates"];

    /// <summary>Clients that split a table by these estimates sum them over all nodes.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_row_is_counted_at_one_node(int copies)
    {
        var metadata = Metadata(copies);
        var sum = metadata.Nodes.Keys.Sum(node =>
        {
            var tables = new NodeTables(_ => Rows * copies / 3, static () => 1_000_000, static _ => false);
            return SizeRows.Estimates(new SystemSource(metadata, node, 0, null!, tables, static () => [])).Sum(static row => Count(row));
        });
        Assert.InRange(sum, Rows * 0.9, Rows * 1.1);
    }

    /// <summary>A data centre's local primary ranges cover the whole ring exactly once.</summary>
    [Fact]
    public void With_one_data_centre_local_primary_ranges_equal_primary_ranges()
    {
        var metadata = Metadata(2);
        var source = new SystemSource(metadata, metadata.Nodes.Keys.First(), 0, null!, new NodeTables(static _ => Rows, static () => 1_000_000, static _ => false), static () => []);
        Assert.Equal(2 * SizeRows.Estimates(source).Count(), SizeRows.EstimatesByRangeType(source).Count());
    }

    [Fact]
    public void Disk_usage_is_apportioned_to_tables_by_their_contents()
    {
        var metadata = Metadata(1);
        var source = new SystemSource(metadata, metadata.Nodes.Keys.First(), 0, null!, new NodeTables(static _ => Rows, static () => 900L << 20, static _ => false), static () => []);
        var table = SystemTableDefinitions.Keyspaces[SystemKeyspaces.Views].Tables["disk_usage"];
        var cells = new RowReader(Assert.Single(SizeRows.DiskUsage(source)).Encode(table).Row.Span);
        Assert.True(cells.MoveNext());
        Assert.InRange(BinaryPrimitives.ReadInt64BigEndian(cells.Cell.Value), 899, 900);
    }

    [Fact]
    public void An_empty_table_has_no_size_estimates()
    {
        var metadata = Metadata(3);
        Assert.Empty(SizeRows.Estimates(new SystemSource(metadata, metadata.Nodes.Keys.First(), 0, null!, new NodeTables(static _ => 0, static () => 0, static _ => false), static () => [])));
    }

    private static long Count(SystemRow row)
    {
        var cells = new RowReader(row.Encode(Estimates).Row.Span);
        while (cells.MoveNext())
        {
            if (cells.Column == Estimates.Column("partitions_count")!.Id)
            {
                return BinaryPrimitives.ReadInt64BigEndian(cells.Cell.Value);
            }
        }

        return 0;
    }

    /// <summary>Three nodes with equally large ranges.</summary>
    private static ClusterMetadata Metadata(int copies)
    {
        var table = new TableSchema("k", "t", Guid.Empty, new StorageId(1), [new ColumnSchema("id", ColumnKind.PartitionKey, Model.Types.NativeType.Int, 0, false, default)], TableOptions.Default);
        var keyspace = new KeyspaceSchema("k", new SimpleStrategy(copies));
        return ClusterMetadata.Empty with
        {
            Nodes = ClusterMetadata.Empty.Nodes.AddRange(Enumerable.Range(0, 3).Select(static i =>
            {
                var (id, address) = (new NodeId(new Guid(i + 1, 0, 0, new byte[8])), new IPEndPoint(IPAddress.Loopback, 7_000 + i));
                return KeyValuePair.Create(id, new NodeInfo(id, address, address, address, "dc1", "r1", [new Token((long)((i - 1) * (ulong.MaxValue / 3.0)))]));
            })),
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("k", keyspace with { Tables = keyspace.Tables.Add("t", table) }),
        };
    }
}
