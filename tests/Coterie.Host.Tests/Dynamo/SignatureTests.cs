using System.Text;
using Coterie.Dynamo;
using Coterie.Dynamo.Signing;

namespace Coterie.Host.Tests.Dynamo;

/// <summary>The two signatures here were computed by botocore 1.29.27.</summary>
public sealed class SignatureTests
{
    private const string Body = """{"TableName":"née"}""";
    private const string Credential = "AWS4-HMAC-SHA256 Credential=CKEXAMPLE/20261225/eu-west-1/dynamodb/aws4_request";
    private const string Incomplete = "IncompleteSignatureException";

    private static readonly DateTimeOffset SignedAt = new(2026, 12, 25, 23, 55, 0, TimeSpan.Zero);

    private readonly Dictionary<string, string> _headers = new()
    {
        ["host"] = "db.example:8000",
        ["x-amz-date"] = "20261225T235500Z",
        ["x-amz-target"] = "DynamoDB_20120810.DescribeTable",
        ["authorization"] = $"{Credential}, SignedHeaders=host;x-amz-date;x-amz-target, Signature=d0cd592d335781394cad37a21f51d0f5e803f9d6ec554191ffdfd8e580390e0f",
    };

    [Fact]
    public void A_signature_holds_for_its_own_request_and_secret_only()
    {
        Assert.Equal("CKEXAMPLE", Claim().KeyId);
        Assert.True(Holds());
        Assert.False(Holds(secret: "b-secret"));
        Assert.False(Holds(body: Body + " "));
        Assert.False(Holds(path: "/other"));
        Assert.False(Holds(query: "?a=b"));
    }

    [Theory]
    [InlineData("host", "db.example:8000", "db.example:8001")]
    [InlineData("x-amz-date", "235500", "235501")]
    [InlineData("x-amz-target", "Describe", "Delete")]
    [InlineData("authorization", "eu-west-1", "eu-west-2")]
    [InlineData("authorization", "390e0f", "390e0e")]
    public void No_signed_header_can_be_changed(string name, string from, string to)
    {
        Change(name, from, to);
        Assert.False(Holds());
    }

    [Fact]
    public void Path_query_and_spaces_are_read_as_signers_read_them()
    {
        _headers["x-note"] = "  two   words ";
        _headers["authorization"] = $"{Credential},SignedHeaders=host;x-amz-date;x-amz-target;x-note,Signature=aff5ea5d80c31e147ee3137c66aaae8d6e65ec165ae2c1c56220ef3cf6bc98cb";
        Assert.True(Holds(path: "/a%20b/c/", query: "?z=1&a=x%2Fy&a=b&e="));
    }

    [Theory]
    [InlineData("authorization", "AWS4-HMAC-SHA256", "AWS3", Incomplete)]
    [InlineData("authorization", "Credential=", "Other=", Incomplete)]
    [InlineData("authorization", "/eu-west-1", "", Incomplete)]
    [InlineData("authorization", "host;", "", Incomplete)]
    [InlineData("authorization", "host;", "host;host;", Incomplete)]
    [InlineData("authorization", ";x-amz-target", "", Incomplete)]
    [InlineData("authorization", "Signature=", "Signature=00, Signature=", Incomplete)]
    [InlineData("x-amz-date", "T", " at ", Incomplete)]
    [InlineData("authorization", "390e0f", "", "InvalidSignatureException")]
    [InlineData("authorization", "390e0f", "390e0z", "InvalidSignatureException")]
    [InlineData("authorization", "20261225", "20261224", "InvalidSignatureException")]
    [InlineData("authorization", "dynamodb", "s3", "InvalidSignatureException")]
    public void A_malformed_or_wrongly_scoped_signature_is_refused_from_its_headers(string name, string from, string to, string error)
    {
        Change(name, from, to);
        Assert.Equal(error, Assert.Throws<DynamoException>(() => Claim().CheckScope(SignedAt)).Type);
    }

    [Theory]
    [InlineData(900, null)]
    [InlineData(-900, null)]
    [InlineData(901, "Signature expired: 20261225T235500Z is now earlier than 20261225T235501Z (20261226T001001Z - 15 min.)")]
    [InlineData(-901, "Signature not yet current: 20261225T235500Z is still later than 20261225T235459Z (20261225T233959Z + 15 min.)")]
    public void Clocks_may_be_fifteen_minutes_apart_also_over_midnight(int seconds, string? refusal) =>
        Assert.Equal(refusal, Record.Exception(() => Claim().CheckScope(SignedAt.AddSeconds(seconds)))?.Message);

    [Theory]
    [InlineData("20261225T235500Z")]
    [InlineData("Fri, 25 Dec 2026 23:55:00 GMT")]
    [InlineData("Fri, 25 Dec 2026 23:55:00 -0000")]
    public void The_signing_time_may_come_from_the_date_header(string date)
    {
        _headers.Remove("x-amz-date");
        _headers["date"] = date;
        Assert.Equal(SignedAt, Claim().SignedAt);
    }

    private void Change(string name, string from, string to) => _headers[name] = _headers[name].Replace(from, to, StringComparison.Ordinal);

    private SignatureClaim Claim() => SignatureClaim.Read(_headers.GetValueOrDefault);

    private bool Holds(string secret = "a-secret", string path = "/", string query = "", string body = Body) =>
        new SigningKey(secret, Claim().Scope).HasSigned(Claim(), CanonicalRequest.Of(Claim(), "POST", path, query, _headers.GetValueOrDefault, Encoding.UTF8.GetBytes(body)));
}
