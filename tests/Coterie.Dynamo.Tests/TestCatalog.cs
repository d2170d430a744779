using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Json;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Items;
using Coterie.Model.Metadata;

namespace Coterie.Dynamo.Tests;

/// <summary>Holds the metadata of a single-node cluster and compiles requests against it.</summary>
internal sealed class TestCatalog : IdSource
{
    private DynamoCatalog _catalog;
    private int _ids;

    public TestCatalog()
    {
        var node = new NodeInfo(new NodeId(NextGuid()), new IPEndPoint(1, 1), new IPEndPoint(1, 2), new IPEndPoint(1, 3), "dc1", "r1", [new Token(0)]);
        _catalog = new(ClusterMetadata.Empty with { Nodes = ImmutableSortedDictionary<NodeId, NodeInfo>.Empty.Add(node.Id, node), FormatLevel = FormatLevel.Newest });
    }

    public ClusterMetadata Metadata => _catalog.Metadata;

    /// <summary>JSON with single quotes in place of double ones.</summary>
    public static byte[] Json(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));

    public static Item ItemOf(string text)
    {
        using var json = JsonDocument.Parse(Json(text));
        return ItemParser.Item(new Fields(json.RootElement, "the item"));
    }

    public override Guid NextGuid() => new(Interlocked.Increment(ref _ids), 0, 0x4000, 0x80, 0, 0, 0, 0, 0, 0, 0);

    public DynamoPlan Compile(string operation, byte[] body) =>
        DynamoCompiler.Compile(operation, body, new DynamoScope(_catalog, DateTimeOffset.UnixEpoch, this, TableMode.Global, static _ => (0, 0), "localhost:8000"));

    public void Create(CreateTablePlan plan) => _catalog = new(Apply(Apply(_catalog.Metadata, new CreateKeyspace(plan.Keyspace, IfNotExists: true)), new CreateTable(plan.Table, IfNotExists: false)));

    private static ClusterMetadata Apply(ClusterMetadata metadata, MetadataChange change) => MetadataTransition.Apply(metadata, change).Metadata;
}
