using Coterie.Protocol;

namespace Coterie.Clients.Tests.Cql;

public sealed class WireValuesTests
{
    private static readonly WireType Int = new(WireTypeId.Int, null, null, null);
    private static readonly WireType Pair = new(WireTypeId.Tuple, null, null, null) { Fields = [("", Int), ("", Int)] };

    [Fact]
    public void Trailing_null_fields_are_trimmed()
    {
        byte[] one = [0, 0, 0, 4, 0, 0, 0, 1], oneAndNull = [.. one, 0xFF, 0xFF, 0xFF, 0xFF], nullAndOne = [0xFF, 0xFF, 0xFF, 0xFF, .. one];
        Assert.Equal(one, WireValues.WithoutNullsAtEnd(Pair, oneAndNull).ToArray());
        Assert.Equal(one, WireValues.WithoutNullsAtEnd(Pair, one).ToArray());
        Assert.Equal(nullAndOne, WireValues.WithoutNullsAtEnd(Pair, nullAndOne).ToArray());
    }

    [Fact]
    public void Trailing_null_fields_are_trimmed_inside_collections()
    {
        var map = new WireType(WireTypeId.Map, null, Int, Pair);
        byte[] key = [0, 0, 0, 4, 0, 0, 0, 9], value = [0, 0, 0, 4, 0, 0, 0, 1];
        byte[] with = [0, 0, 0, 1, .. key, 0, 0, 0, 12, .. value, 0xFF, 0xFF, 0xFF, 0xFF], without = [0, 0, 0, 1, .. key, 0, 0, 0, 8, .. value];
        Assert.Equal(without, WireValues.WithoutNullsAtEnd(map, with).ToArray());
    }
}
