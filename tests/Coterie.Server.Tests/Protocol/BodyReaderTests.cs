using Coterie.Cql.Plans;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Protocol;

public sealed class BodyReaderTests
{
    private delegate void Read(ref BodyReader reader);

    [Fact]
    public void Truncated_input_is_malformed()
    {
        Refuses("00", (ref r) => r.ReadShort());
        Refuses("000000", (ref r) => r.ReadInt());
        Refuses("00000000000000", (ref r) => r.ReadLong());
        Refuses("0003 6162", (ref r) => r.ReadString());
        Refuses("00000003 6162", (ref r) => r.ReadBytes());
        Refuses("0003 6162", (ref r) => r.ReadShortBytes());
        Refuses("7FFFFFFF 00", (ref r) => r.ReadBytes());
        Refuses("7FFFFFFF 00", (ref r) => r.ReadValue(out _));
        Refuses("", (ref r) => r.ReadByte());
    }

    [Fact]
    public void Bytes_of_negative_length_are_null_and_of_zero_length_are_empty()
    {
        var reader = new BodyReader(Convert.FromHexString("FFFFFFFF00000000"));
        Assert.Null(reader.ReadBytes());
        Assert.NotNull(reader.ReadBytes());
    }

    [Fact]
    public void Impossible_counts_are_rejected_before_anything_is_allocated()
    {
        Allocation.AssertAtMost((64 * 1024) - 1, () =>
        {
            Refuses("FFFF 0000", (ref r) => r.ReadCount(bytesEach: 4));
            Refuses("FFFF 00000000", (ref r) => StartupMessage.Read(ref r));
            Refuses("FFFF 0000", (ref r) => RegisterMessage.Read(ref r));
        });
    }

    [Fact]
    public void Texts_are_bounded_and_must_be_UTF8()
    {
        Assert.Throws<OverLimitException>(() => new BodyReader(Convert.FromHexString("000000056162636465")).ReadLongString(4));
        Refuses("FFFFFFFF", (ref r) => r.ReadLongString(4));
        Refuses("0002 C328", (ref r) => r.ReadString());
    }

    [Fact]
    public void The_only_negative_value_lengths_are_null_and_unset()
    {
        var reader = new BodyReader(Convert.FromHexString("FFFFFFFFFFFFFFFE00000000"));
        Assert.Equal(-1, reader.ReadValue(out _));
        Assert.Equal(-2, reader.ReadValue(out _));
        Assert.Equal(0, reader.ReadValue(out var empty));
        Assert.Equal(0, empty.Length);
        Refuses("FFFFFFFD", (ref r) => r.ReadValue(out _));
    }

    [Fact]
    public void Every_prefix_of_a_message_is_malformed_and_nothing_else()
    {
        var query = TestClient.Body(w => TestClient.WriteParameters(
            w, ConsistencyLevel.Quorum, [TestClient.Int(1), null], pageSize: 100, state: [1, 2, 3], timestamp: 5));
        for (var length = 0; length < query.Length; length++)
        {
            var prefix = query[..length];
            Assert.Throws<MalformedDataException>(() =>
            {
                var reader = new BodyReader(prefix);
                new QueryParameters().Read(ref reader, new BoundValues(), ProtocolVersions.V4);
            });
        }
    }

    [Fact]
    public void Parameters_are_read_as_they_were_written()
    {
        var values = new BoundValues();
        var parameters = new QueryParameters();
        var reader = new BodyReader(TestClient.Body(w => TestClient.WriteParameters(
            w, ConsistencyLevel.LocalQuorum, [TestClient.Int(1), null], pageSize: 100, state: [1, 2, 3], skipsMetadata: true, timestamp: 5)));

        parameters.Read(ref reader, values, ProtocolVersions.V4);

        Assert.Equal(0, reader.Remaining);
        Assert.Equal((ConsistencyLevel.LocalQuorum, 100, 5L, true), (parameters.Consistency, parameters.PageSize, parameters.DefaultTimestamp, parameters.SkipMetadata));
        Assert.Equal([1, 2, 3], parameters.PagingState!.Value.ToArray());
        Assert.Equal((2, ValueState.Set, ValueState.Null), (values.Count, values.State(0), values.State(1)));
    }

    [Theory]
    [InlineData("000B 00")] // a level that does not exist
    [InlineData("0001 10 000B")] // a serial level that does not exist; one that is not serial is refused where it matters
    [InlineData("0001 20 8000000000000000")] // the one timestamp that stands for none
    public void Nonsense_in_parameters_is_malformed(string hex) => Refuses(hex, (ref r) => new QueryParameters().Read(ref r, new BoundValues(), ProtocolVersions.V4));

    [Theory]
    [InlineData("00000003", 3)]
    [InlineData("33", 3)]
    [InlineData("3130", 10)]
    public void The_required_count_is_four_bytes_or_digits(string hex, int required)
    {
        var reader = new BodyReader(Payload("coterie.required", Convert.FromHexString(hex)));
        Assert.Equal(new PayloadRequest(required, false), PayloadRequest.Read(ref reader));
    }

    [Theory]
    [InlineData("30")]
    [InlineData("2D31")]
    [InlineData("00000000")]
    [InlineData("00000065")]
    [InlineData("")]
    [InlineData("3939393939393939393939")]
    public void A_bad_required_count_is_an_invalid_request_not_a_protocol_error(string hex)
    {
        var refused = Assert.Throws<ClientErrorException>(() =>
        {
            var reader = new BodyReader(Payload("coterie.required", Convert.FromHexString(hex)));
            PayloadRequest.Read(ref reader);
        });
        Assert.Equal(ErrorCode.Invalid, refused.Code);
    }

    [Fact]
    public void The_id_of_an_increment_has_16_bytes()
    {
        var reader = new BodyReader(Payload("coterie.id", Convert.FromHexString("00000003000000000000000000000000")));
        Assert.Equal(new Guid(3, 0, 0, new byte[8]), PayloadRequest.Read(ref reader).Id);
        Assert.Equal(ErrorCode.Invalid, Assert.Throws<ClientErrorException>(static () =>
        {
            var wrong = new BodyReader(Payload("coterie.id", [1]));
            PayloadRequest.Read(ref wrong);
        }).Code);
    }

    [Fact]
    public void Other_keys_of_a_payload_are_ignored()
    {
        var reader = new BodyReader(Payload("somebody.elses", [1]));
        Assert.Equal(default, PayloadRequest.Read(ref reader));
        reader = new BodyReader(Payload("coterie.vote", []));
        Assert.Equal(new PayloadRequest(0, true), PayloadRequest.Read(ref reader));
    }

    private static byte[] Payload(string key, byte[] value) => TestClient.Body(w =>
    {
        w.WriteShort(1);
        w.WriteString(key);
        w.WriteBytes(value);
    });

    private static void Refuses(string hex, Read read)
    {
        var body = Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
        Assert.Throws<MalformedDataException>(() =>
        {
            var reader = new BodyReader(body);
            read(ref reader);
        });
    }
}
