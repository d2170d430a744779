using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Replica.Tests;

public sealed class RowFilterEvaluatorTests
{
    /// <summary>The list [1, 2] as stored: the element count, then each element with its length.</summary>
    private static readonly byte[] OneAndTwo = [0, 0, 0, 2, 0, 0, 0, 4, 0, 0, 0, 1, 0, 0, 0, 4, 0, 0, 0, 2];

    [Theory]
    [InlineData(ColumnKind.PartitionKey, 2, true)]
    [InlineData(ColumnKind.PartitionKey, 3, false)]
    [InlineData(ColumnKind.Clustering, 1, true)]
    [InlineData(ColumnKind.Clustering, 3, false)]
    public void A_filter_tests_the_elements_of_a_collection_in_a_key(ColumnKind kind, byte element, bool expected)
    {
        var type = new ListType(NativeType.Int, frozen: true);
        var clustering = new ColumnSchema("c", ColumnKind.Clustering, type, 0, false, default);
        var table = new TableSchema("ks", "t", Guid.Empty, new StorageId(7), [new ColumnSchema("k", ColumnKind.PartitionKey, type, 0, false, default), clustering], TableOptions.Default);
        var entryKey = new ArrayBufferWriter<byte>();
        EntryKey.BeginRow(entryKey);
        EntryKey.WriteClustering(clustering, OneAndTwo, entryKey);
        var test = new RowFilter(kind, 0, TestedPart.Element, default, [ValueRange.Of(new byte[] { 0, 0, 0, element })]);
        Assert.Equal(expected, new RowFilterEvaluator(table, [test], nowSeconds: 0).Holds(OneAndTwo, entryKey.WrittenSpan, []));
    }
}
