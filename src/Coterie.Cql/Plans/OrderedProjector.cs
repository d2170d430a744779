using System.Buffers;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;

namespace Coterie.Cql.Plans;

/// <summary>Projects rows for ORDER BY across partitions. Rows are buffered, and written once all have been read.</summary>
internal sealed class OrderedProjector(Projection projection, bool staticAlone, long nowSeconds, RowOrder order)
    : RowProjector(projection, staticAlone, onePerPartition: false, nowSeconds)
{
    private readonly ResultBuffer _value = new();

    public override int Finish(IBufferWriter<byte> destination) => order.Write(destination);

    private protected override bool TryWriteRow(PartitionRows partition, ReadOnlyMemory<byte> row, IBufferWriter<byte> destination)
    {
        _value.Clear();
        base.TryWriteRow(partition, row, _value);
        order.Add(Values(order.Places, partition, row), _value.Written.Span);
        return true;
    }
}
