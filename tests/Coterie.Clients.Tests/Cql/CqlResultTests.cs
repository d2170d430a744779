using Coterie.Protocol;

namespace Coterie.Clients.Tests.Cql;

public sealed class CqlResultTests
{
    /// <summary>Native protocol v4 §4.2.5.4: two bind markers of one table; the second is the partition key.</summary>
    [Fact]
    public void A_prepared_result_gives_the_types_of_its_markers()
    {
        var body = new FrameWriter();
        body.WriteInt(4);
        body.WriteShortBytes([1, 2]);
        body.WriteInt(1);
        body.WriteInt(2);
        body.WriteInt(1);
        body.WriteShort(1);
        body.WriteString("shop");
        body.WriteString("cart");
        body.WriteString("v");
        body.WriteShort((int)WireTypeId.Varchar);
        body.WriteString("id");
        body.WriteShort((int)WireTypeId.Int);

        var reader = new BodyReader(body.Written.ToArray());
        var result = CqlResult.Read(ref reader);
        Assert.Equal([1, 2], result.PreparedId!.Value.ToArray());
        Assert.Equal(["v Varchar", "id Int"], result.Markers.Select(static marker => $"{marker.Name} {marker.Type.Id}"));
    }
}
