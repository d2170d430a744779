using System.Buffers;
using System.Text;
using Coterie.Cql.Plans;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Execution;

/// <summary>Executes DESCRIBE statements, using only the cluster metadata.</summary>
internal sealed class DescribeExecutor(CqlServices services)
{
    /// <summary>Cassandra's name for the snitch that reads each node's data centre and rack from its own configuration.</summary>
    private const string Snitch = "GossipingPropertyFileSnitch";

    private static readonly MapType Ownership = new(NativeType.Text, new ListType(NativeType.Text, frozen: true), frozen: true);

    public static void Describe(ClientRequest request, DescribePlan plan) => AnswerRows(request, plan.Columns, plan.Write(request.Rows));

    public void DescribeCluster(ClientRequest request, DescribeClusterPlan plan)
    {
        var metadata = services.Metadata.Current;
        List<ResultColumn> columns = [Column("cluster", NativeType.Text), Column("partitioner", NativeType.Text), Column("snitch", NativeType.Text)];
        request.Rows.WriteBytes(Encoding.UTF8.GetBytes(metadata.ClusterName));
        request.Rows.WriteBytes(Encoding.UTF8.GetBytes(Partitioner.CassandraName.Split('.')[^1]));
        request.Rows.WriteBytes(Encoding.UTF8.GetBytes(Snitch));
        if (plan.Keyspace is { } keyspace)
        {
            columns.Add(Column("range_ownership", Ownership));
            request.Rows.WriteBytes(OwnershipOf(keyspace, metadata));
        }

        AnswerRows(request, columns, 1);
    }

    /// <summary>Builds a map from each token to the addresses of the replicas of the range that ends there.</summary>
    private static byte[] OwnershipOf(string name, ClusterMetadata metadata)
    {
        var map = new CollectionWriter(2);
        if (metadata.Keyspaces.TryGetValue(name, out var keyspace))
        {
            // The range that wraps around the end of the ring belongs to the first token.
            var ranges = PlacedRange.AllOf(metadata, keyspace).Where(static range => range.End.Value != long.MaxValue);
            foreach (var (token, replicas) in ranges.Select(static range => (Text: range.End.ToString(), range.Present)).OrderBy(static one => one.Text, StringComparer.Ordinal))
            {
                map.Add(Encoding.UTF8.GetBytes(token));
                var addresses = new CollectionWriter(1);
                foreach (var replica in replicas)
                {
                    addresses.Add(Encoding.UTF8.GetBytes(replica.CqlAddress.Address.ToString()));
                }

                addresses.CopyTo(map.Next());
                map.End();
            }
        }

        var value = new ArrayBufferWriter<byte>();
        map.CopyTo(value);
        return value.WrittenSpan.ToArray();
    }

    private static ResultColumn Column(string name, CqlType type) => new("system", "describe", name, type);

    private static void AnswerRows(ClientRequest request, IReadOnlyList<ResultColumn> columns, int count)
    {
        Answer.Begin(request);
        RowsMessage.Write(request.Response, ColumnSpecs.Of(columns), skipsMetadata: false, [], count, request.Rows.Written);
        Answer.End(request, Opcode.Result);
    }
}
