using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Tests.ObjectStores;

/// <summary>An S3 server on loopback with one bucket, named "bucket", whose answers a test can replace.</summary>
internal sealed class FakeS3 : IAsyncDisposable
{
    public const string KeyId = "AKIDOFTHETESTS";
    public const string Secret = "secret-of-the-tests";

    private const int PageSize = 1_000;

    private readonly WebApplication _server;

    public FakeS3(X509Certificate2? certificate = null)
    {
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", KeyId);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", Secret);
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Listen(IPAddress.Loopback, 0, listen => _ = certificate is null ? listen : listen.UseHttps(certificate));
        });
        _server = builder.Build();
        _server.Run(context => Intercept?.Invoke(context) ?? ServeAsync(context));
    }

    public Uri Endpoint => new(_server.Urls.Single());

    public ConcurrentDictionary<string, byte[]> Objects { get; } = new();

    /// <summary>The unfinished uploads, by id.</summary>
    public ConcurrentDictionary<string, (string Key, ConcurrentDictionary<string, byte[]> Parts)> Uploads { get; } = new();

    /// <summary>Answers a request, or returns null for the usual answer.</summary>
    public Func<HttpContext, Task?>? Intercept { get; set; }

    public static string TagOf(byte[] content) => $"\"{Convert.ToHexString(Md5(content))}\"";

    public static Task RefuseAsync(HttpContext context, int status, string code)
    {
        context.Response.StatusCode = status;
        return AnswerAsync(context, "Error", Xml("Code", code), Xml("Message", $"refused {KeyId} with {Secret}"));
    }

    public Task StartAsync() => _server.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <param name="damages">True to change a bit of the request's body, as a bad network would.</param>
    public async Task ServeAsync(HttpContext context, bool damages = false)
    {
        var request = context.Request;
        using var received = new MemoryStream();
        await request.Body.CopyToAsync(received);
        var body = received.ToArray();
        if (damages)
        {
            body[0] ^= 1;
        }

        var path = request.Path.Value!.Split('/', 3);
        var key = path.ElementAtOrDefault(2) ?? "";
        await (request.Method switch
        {
            _ when path[1] != "bucket" => RefuseAsync(context, 404, "NoSuchBucket"),
            _ when request.Headers.ContentMD5 is [var sum] && sum != Convert.ToBase64String(Md5(body)) =>
                RefuseAsync(context, 400, "BadDigest"),
            _ when request.Query["uploadId"] is [{ } id] => ContinueUploadAsync(context, id, body),
            "POST" => BeginUploadAsync(context, key),
            "PUT" => PutAsync(context, key, body),
            "DELETE" => Task.FromResult(Objects.TryRemove(key, out _)),
            _ when request.Query.ContainsKey("uploads") => ListUploadsAsync(context),
            _ => key.Length == 0 ? ListAsync(context) : GetAsync(context, key),
        });
    }

#pragma warning disable CA5351 // S3's protocol uses it.
    private static byte[] Md5(byte[] content) => MD5.HashData(content);
#pragma warning restore CA5351

    private static XElement Xml(string name, params object?[] content) => new(name, content);

    private static Task AnswerAsync(HttpContext context, string name, params object?[] content)
    {
        var bytes = System.Text.Encoding.UTF8.GetBytes(Xml(name, content).ToString(SaveOptions.DisableFormatting));
        context.Response.ContentLength = bytes.Length;
        return context.Response.Body.WriteAsync(bytes).AsTask();
    }

    private Task PutAsync(HttpContext context, string key, byte[] body)
    {
        if (!Objects.TryAdd(key, body) && context.Request.Headers.IfNoneMatch == "*")
        {
            return RefuseAsync(context, 412, "PreconditionFailed");
        }

        context.Response.Headers.ETag = TagOf(Objects[key] = body);
        return Task.CompletedTask;
    }

    private Task GetAsync(HttpContext context, string key)
    {
        if (!Objects.TryGetValue(key, out var content))
        {
            return RefuseAsync(context, 404, "NoSuchKey");
        }

        var from = (int?)context.Request.GetTypedHeaders().Range?.Ranges.Single().From ?? 0;
        context.Response.StatusCode = from > 0 ? 206 : 200;
        context.Response.Headers.ETag = TagOf(content);
        context.Response.ContentLength = content.Length - from;
        return context.Response.Body.WriteAsync(content.AsMemory(from)).AsTask();
    }

    private Task ListAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var (prefix, byFolder) = (query["prefix"].ToString(), query.ContainsKey("delimiter"));
        var rest = Objects.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(key => byFolder && key.IndexOf('/', prefix.Length) is >= 0 and var slash ? key[..(slash + 1)] : key)
            .Where(key => string.CompareOrdinal(key, query["continuation-token"]) > 0)
            .Distinct().Order(StringComparer.Ordinal).ToArray();
        var now = DateTime.UtcNow.ToString("O", CultureInfo.InvariantCulture);
        return AnswerAsync(
            context,
            "ListBucketResult",
            Xml("IsTruncated", rest.Length > PageSize),
            rest.Length > PageSize ? Xml("NextContinuationToken", rest[PageSize - 1]) : null,
            rest.Take(PageSize).Select(key => Objects.TryGetValue(key, out var content)
                ? Xml("Contents", Xml("Key", key), Xml("Size", content.Length), Xml("LastModified", now))
                : Xml("CommonPrefixes", Xml("Prefix", key))));
    }

    /// <summary>Lists the unfinished uploads, one on each page.</summary>
    private Task ListUploadsAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var rest = Uploads.Where(upload => upload.Value.Key.StartsWith(query["prefix"].ToString(), StringComparison.Ordinal))
            .Where(upload => string.CompareOrdinal(upload.Key, query["upload-id-marker"]) > 0)
            .OrderBy(static upload => upload.Key, StringComparer.Ordinal).ToArray();
        var page = rest.Take(1).Select(static upload =>
            new[] { Xml("NextUploadIdMarker", upload.Key), Xml("Upload", Xml("Key", upload.Value.Key), Xml("UploadId", upload.Key)) });
        return AnswerAsync(context, "ListMultipartUploadsResult", Xml("IsTruncated", rest.Length > 1), page);
    }

    private Task BeginUploadAsync(HttpContext context, string key)
    {
        var id = Guid.NewGuid().ToString("N");
        Uploads[id] = (key, new());
        return AnswerAsync(context, "InitiateMultipartUploadResult", Xml("UploadId", id));
    }

    private async Task ContinueUploadAsync(HttpContext context, string id, byte[] body)
    {
        if (context.Request.Method == "PUT")
        {
            var tag = TagOf(body);
            Uploads[id].Parts[tag] = body;
            context.Response.Headers.ETag = tag;
        }
        else if (Uploads.TryRemove(id, out var upload) && context.Request.Method == "POST")
        {
            var tags = XElement.Load(new MemoryStream(body)).Descendants().Where(static element => element.Name.LocalName == "ETag");
            Objects[upload.Key] = tags.SelectMany(tag => upload.Parts[tag.Value]).ToArray();
            await AnswerAsync(context, "CompleteMultipartUploadResult", Xml("Key", upload.Key));
        }
    }
}
