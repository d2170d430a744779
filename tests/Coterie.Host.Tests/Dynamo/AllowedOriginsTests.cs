using Coterie.Host.Dynamo;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Tests.Dynamo;

public sealed class AllowedOriginsTests
{
    private const string Shop = "https://shop.example";

    [Theory]
    [InlineData(Shop, Shop, Shop)]
    [InlineData("*", Shop, "*")]
    [InlineData("*", "null", "*")]
    [InlineData("*", null, null)]
    [InlineData(Shop, "http://shop.example", null)]
    [InlineData(Shop, "https://shop.example:8443", null)]
    [InlineData(Shop, "https://shop.example.other.example", null)]
    [InlineData(Shop, "https://shop.example@other.example", null)]
    [InlineData(Shop, "http://localhost:3000", null)]
    [InlineData(Shop, "null", null)]
    public void Only_a_listed_origin_gets_CORS_headers(string listed, string? origin, string? allowed)
    {
        var (preflight, post) = (Request("OPTIONS", origin), Request("POST", origin));
        var origins = new AllowedOrigins([listed]);

        Assert.Equal(allowed is not null, origins.Admit(preflight.Request, preflight.Response.Headers));
        Assert.False(origins.Admit(post.Request, post.Response.Headers));
        Assert.Equal(allowed, preflight.Response.Headers.AccessControlAllowOrigin);
        Assert.Equal(allowed, post.Response.Headers.AccessControlAllowOrigin);
        Assert.Equal(allowed is null, preflight.Response.Headers.Count == 0);
        Assert.False(post.Response.Headers.ContainsKey("Access-Control-Max-Age"));
    }

    [Theory]
    [InlineData("authorization, x-amz-target", "authorization, x-amz-target")]
    [InlineData("größe", null)]
    public void A_preflight_allows_the_headers_that_it_asks_for_if_they_can_be_sent(string asked, string? allowed)
    {
        var preflight = Request("OPTIONS", Shop);
        preflight.Request.Headers.AccessControlRequestHeaders = asked;
        new AllowedOrigins([Shop]).Admit(preflight.Request, preflight.Response.Headers);

        Assert.Equal(allowed, preflight.Response.Headers.AccessControlAllowHeaders);
    }

    private static DefaultHttpContext Request(string method, string? origin) => new() { Request = { Method = method, Headers = { Origin = origin } } };
}
