using System.IO.Compression;
using Coterie.Dynamo;
using Coterie.Host.Dynamo;
using Coterie.Server.Cql.Connections;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Tests.Dynamo;

/// <summary>source of DynamoDB's behaviour: Alternator's test_compressed_request.py and test_compressed_response.py.</summary>
public sealed class ContentCodingTests
{
    private const int Megabyte = 1024 * 1024;

    private static readonly byte[] Json = """{"TableName": "orders"}"""u8.ToArray();

    [Theory]
    [InlineData(null, null)]
    [InlineData("", null)]
    [InlineData("identity, br", null)]
    [InlineData("gzip, deflate, br", "gzip")]
    [InlineData("zstd,, Deflate , gzip", "deflate")]
    [InlineData("gzip;q=0.3, deflate ; q = 0.4", "deflate")]
    [InlineData("gzip;q=7, deflate;q=8", "gzip")]
    [InlineData("deflate;q=0.9, gzip;q=high", "gzip")]
    [InlineData("gzip;q=0", null)]
    [InlineData("*", "gzip")]
    [InlineData("*, deflate", "deflate")]
    [InlineData("gzip;q=0, *", "deflate")]
    [InlineData("*;q=0", null)]
    public void A_response_gets_the_coding_with_the_highest_weight(string? accepted, string? coding) =>
        Assert.Equal(coding, ContentCoding.ForResponse(accepted, 4096)?.Name);

    [Fact]
    public void A_small_response_is_not_compressed() => Assert.Null(ContentCoding.ForResponse("gzip", 4095));

    [Fact]
    public void Text_without_repetitions_shrinks_too()
    {
        var digits = new Random(1).GetItems("0123456789abcdef"u8, 100_000);

        Assert.InRange(ContentCoding.Named("gzip")!.Compress(digits).Length, 1, digits.Length * 2 / 3);
    }

    [Fact]
    public async Task A_gzip_body_may_have_several_members() =>
        Assert.Equal(Json, (await InflateAsync([.. Compressed("gzip", Json[..5]), .. Compressed("gzip", Json[5..])], "gzip", new RequestBudget())).Bytes.ToArray());

    [Fact]
    public async Task A_damaged_body_is_refused()
    {
        var (whole, deflated) = (Compressed("gzip", Json), Compressed("deflate", Json));
        (string Coding, byte[] Body)[] damaged =
        [
            .. Enumerable.Range(0, whole.Length).Select(length => ("gzip", whole[..length])),
            .. Enumerable.Range(0, deflated.Length).Select(length => ("deflate", deflated[..length])),
            ("deflate", [.. deflated, .. "more"u8]),
            ("gzip", [.. whole, .. "more"u8]), ("gzip", Json), ("deflate", Json), ("deflate", whole), ("deflate", []),

            // This zlib header asks for a preset dictionary.
            ("deflate", [0x78, 0xBB, 0, 0, 0, 1, 3, 0]),
        ];

        foreach (var (coding, body) in damaged)
        {
            var refusal = await Assert.ThrowsAsync<DynamoException>(() => InflateAsync(body, coding, new RequestBudget()));
            Assert.Equal((500, $"The body of the request is not valid {coding}"), (refusal.Status, refusal.Message));
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public async Task A_body_is_charged_by_its_inflated_size(string coding)
    {
        var (budget, plain) = (new RequestBudget(), new Random(1).GetItems("ab"u8, Megabyte));
        var body = await InflateAsync(Compressed(coding, plain), coding, budget);

        Assert.Equal(plain, body.Bytes.ToArray());
        Assert.InRange(budget.Bytes, Megabyte - (16 * 1024), Megabyte);
        body.Release();
        Assert.Equal(0, budget.Bytes);
    }

    [Theory]
    [InlineData(Megabyte, DynamoException.ThrottlingType)]
    [InlineData(DynamoLimits.RequestBytesMax + Megabyte, "RequestEntityTooLarge")]
    public async Task Inflating_stops_at_the_memory_budget_and_at_the_size_limit(int budgetBytes, string error)
    {
        var (budget, member) = (new RequestBudget(budgetBytes), Compressed("gzip", new byte[Megabyte]));
        var hundredMegabytes = Enumerable.Repeat(member, 100).SelectMany(static bytes => bytes).ToArray();

        Assert.Equal(error, (await Assert.ThrowsAsync<DynamoException>(() => InflateAsync(hundredMegabytes, "gzip", budget))).Type);
        Assert.Equal(0, budget.Bytes);
    }

    internal static byte[] Compressed(string coding, byte[] plain)
    {
        var output = new MemoryStream();
        using (Stream stream = coding == "gzip" ? new GZipStream(output, CompressionLevel.Optimal) : new ZLibStream(output, CompressionLevel.Optimal))
        {
            stream.Write(plain);
        }

        return output.ToArray();
    }

    private static async Task<RequestBody> InflateAsync(byte[] sent, string coding, RequestBudget budget)
    {
        var body = new RequestBody(budget);
        try
        {
            await body.ReadAsync(new DefaultHttpContext { Request = { Body = new MemoryStream(sent) } }.Request);
            body.Inflate(ContentCoding.Named(coding)!);
            return body;
        }
        catch (DynamoException)
        {
            body.Release();
            throw;
        }
    }
}
