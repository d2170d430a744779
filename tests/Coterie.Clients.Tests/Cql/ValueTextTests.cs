using Coterie.Protocol;

namespace Coterie.Clients.Tests.Cql;

/// <summary>Tests formatting values as text. A server may send arbitrary bytes, and formatting them must not throw.</summary>
public sealed class ValueTextTests
{
    [Theory]
    [InlineData(WireTypeId.Duration, "80")]
    [InlineData(WireTypeId.Duration, "0000FF")]
    [InlineData(WireTypeId.Int, "0102")]
    [InlineData(WireTypeId.Uuid, "01")]
    [InlineData(WireTypeId.Inet, "0102030405")]
    [InlineData(WireTypeId.Decimal, "0000")]
    public void A_value_invalid_for_its_type_is_shown_as_bytes(WireTypeId type, string bytes) =>
        Assert.Equal($"(not a {type}: 0x{bytes.ToLowerInvariant()})", ValueText.Format(new WireType(type, null, null, null), Convert.FromHexString(bytes)));
}
