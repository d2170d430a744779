using Amazon.S3.Model;
using Coterie.Backups.Stores;
using Coterie.Clients.Cql;
using Coterie.Host.Certificates;
using Coterie.Host.ObjectStores;
using Coterie.S3;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.ObjectStores;

public sealed class S3StoreTests : ObjectStoreContract, IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly FakeS3 _server = new();
    private readonly FakeTimeProvider _time = new();
    private int _requests;

    private protected override IObjectStore Store => field ??= Open(Options);

    private protected override IObjectStore Missing => Open(Options, "s3://missing");

    private S3Options Options => new() { Endpoint = _server.Endpoint, StallTimeout = Patience, RetryFor = Patience };

    public async ValueTask InitializeAsync() => await _server.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Listings_continue_after_a_thousand_keys()
    {
        for (var n = 0; n < 1_001; n++)
        {
            _server.Objects[$"prefix/{n}/key"] = [];
        }

        _server.Objects["prefix-of-another/key"] = _server.Objects["prefix/"] = [];

        Assert.Equal(1_001, (await Store.ListAsync("", default)).Count);
        Assert.Equal(1_001, (await Store.ListFoldersAsync("", default)).Count);
    }

    [Theory]
    [InlineData("<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")]
    [InlineData("<html><body>It works</body></html>")]
    [InlineData("<ListBucketResult><IsTruncated>false</IsTruncated><Contents>")]
    public async Task A_partial_listing_is_an_error(string answer)
    {
        _server.Intercept = context => context.Response.WriteAsync(answer);

        await Assert.ThrowsAnyAsync<IOException>(() => Open(Options with { RetryFor = TimeSpan.Zero }).ListAsync("", default));
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(S3Upload.PartBytes + 1_000)]
    public async Task An_upload_survives_503_and_damage_in_transit(int length)
    {
        _server.Intercept = context => context.Request.ContentLength != 1_000 ? null : ++_requests switch
        {
            <= 2 => FakeS3.RefuseAsync(context, 503, "SlowDown"),
            3 => _server.ServeAsync(context, damages: true),
            _ => null,
        };
        var sent = 0L;

        await Store.PutAsync("key", new MemoryStream(Bytes(length)), bytes => sent += bytes, default);

        AssertSame(Bytes(length), _server.Objects["prefix/key"]);
        Assert.Equal((4, length), (_requests, sent));
    }

    [Theory]
    [InlineData(403, "InvalidAccessKeyId")]
    [InlineData(503, "SlowDown")]
    [InlineData(400, "KMS.NotFoundException")]
    public async Task An_error_has_the_code_but_no_key(int status, string code)
    {
        _server.Intercept = context => FakeS3.RefuseAsync(context, status, code);

        var error = await Assert.ThrowsAnyAsync<IOException>(() => Open(Options with { RetryFor = TimeSpan.Zero }).OpenAsync("k", default));

        Assert.StartsWith($"s3://bucket/prefix/k: the server answered {status} {code}", error.Message);
        Assert.DoesNotContain(FakeS3.KeyId, error.ToString());
        Assert.DoesNotContain(FakeS3.Secret, error.ToString());
    }

    [Theory]
    [InlineData("ThrottlingException")]
    [InlineData("KMS.ThrottlingException")]
    public async Task A_write_outlasts_the_throttling_of_KMS(string code)
    {
        var refusals = 0;
        _server.Intercept = context => Interlocked.Increment(ref refusals) <= 3 ? FakeS3.RefuseAsync(context, 400, code) : null;

        Assert.True(await Open(Options).TryCreateAsync("key", [1], default));
    }

    [Theory]
    [InlineData("read")]
    [InlineData("write")]
    [InlineData("list")]
    public async Task A_call_to_a_server_that_hangs_fails(string call)
    {
        _server.Intercept = async context =>
        {
            if (call != "write")
            {
                await context.Response.WriteAsync("<ListBucketResult>");
            }

            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        };
        var store = Open(Options with { StallTimeout = TimeSpan.FromMilliseconds(300), RetryFor = TimeSpan.Zero });
        var hung = call switch
        {
            "read" => store.ReadAsync("key", default),
            "write" => store.WriteAsync("key", [1], default),
            _ => store.ListAsync("", default),
        };

        Assert.Contains("did not answer in time", (await Assert.ThrowsAnyAsync<IOException>(() => hung.WaitAsync(Patience))).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cut_download_resumes_unless_the_object_was_replaced(bool isReplaced)
    {
        var content = _server.Objects["prefix/key"] = Bytes(10_000);
        var cut = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _server.Intercept = async context =>
        {
            _server.Intercept = null;
            (context.Response.ContentLength, context.Response.Headers.ETag) = (content.Length, FakeS3.TagOf(content));
            await context.Response.Body.WriteAsync(content.AsMemory(0, 4_000));
            await cut.Task;
        };
        var read = new byte[content.Length];
        await using var download = await Store.OpenAsync("key", default);
        await download!.ReadExactlyAsync(read.AsMemory(0, 4_000));
        _server.Objects["prefix/key"] = isReplaced ? new byte[content.Length] : content;
        cut.SetResult();

        var error = await Record.ExceptionAsync(async () => await download.ReadExactlyAsync(read.AsMemory(4_000)));

        Assert.Equal(isReplaced ? "s3://bucket/prefix/key was replaced while it was read" : null, error?.Message);
        Assert.Equal(!isReplaced, content.SequenceEqual(read));
    }

    [Fact]
    public async Task An_ETag_need_not_be_an_MD5()
    {
        _server.Intercept = context =>
        {
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers.ETag = FakeS3.TagOf([9])));
            return null;
        };
        var store = Open(Options with { RetryFor = TimeSpan.Zero });

        await store.WriteAsync("key", [1, 2], default);

        Assert.Equal([1, 2], await store.ReadAsync("key", default));
    }

    [Theory]
    [InlineData(301, "PermanentRedirect")]
    [InlineData(400, "AuthorizationHeaderMalformed")]
    public async Task A_bucket_in_another_region_is_asked_there(int status, string code)
    {
        _server.Objects["prefix/key"] = [1];
        _server.Intercept = context =>
        {
            context.Response.Headers["x-amz-bucket-region"] = "eu-north-1";
            var isRight = $"{context.Request.Headers.Authorization}".Contains("/eu-north-1/s3/", StringComparison.Ordinal);
            return isRight ? null : FakeS3.RefuseAsync(context, status, code);
        };

        Assert.Equal([1], await Open(Options with { Region = "eu-west-1" }).ReadAsync("key", default));
    }

    [Fact]
    public async Task A_request_that_was_refused_for_its_time_is_repeated()
    {
        _server.Intercept = context => ++_requests <= 3 ? FakeS3.RefuseAsync(context, 403, "RequestTimeTooSkewed") : null;

        await Store.WriteAsync("key", [1], default);

        Assert.Equal([1], _server.Objects["prefix/key"]);
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(S3Upload.PartBytes + 1_000)]
    public async Task A_new_object_names_the_KMS_key(int length)
    {
        _server.Intercept = context => context.Request is var request && (request.Query.ContainsKey("uploadId")
            || (request.Headers["x-amz-server-side-encryption"] == "aws:kms"
                && request.Headers["x-amz-server-side-encryption-aws-kms-key-id"] == "alias/backups"))
                ? null
                : FakeS3.RefuseAsync(context, 403, "AccessDenied");

        await Open(Options with { KmsKey = "alias/backups" }).WriteAsync("key", Bytes(length), default);

        AssertSame(Bytes(length), _server.Objects["prefix/key"]);
    }

    /// <summary>Signing an address sends no request, so the test needs no name lookup.</summary>
    [Theory]
    [InlineData(false, "https://s3.example/bucket/key?")]
    [InlineData(true, "https://bucket.s3.example/key?")]
    public async Task A_virtual_hosted_address_has_the_bucket_in_its_host(bool isVirtualHosted, string address)
    {
        var options = new S3Options { Endpoint = new Uri("https://s3.example"), IsVirtualHosted = isVirtualHosted };
        var request = new GetPreSignedUrlRequest { BucketName = "bucket", Key = "key", Expires = DateTime.UtcNow.AddHours(1) };

        var signed = await new S3Connection(options, new S3Http(options)).SendAsync((s3, _) => s3.GetPreSignedURLAsync(request), default);

        Assert.StartsWith(address, signed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task White_space_during_the_completion_of_an_upload_counts_as_progress()
    {
        using var attempt = new S3Attempt(Options with { Time = _time }, default);
        using var client = new HttpMessageInvoker(new S3Responses(new SlowCompletion(_time)));
        using var request = new HttpRequestMessage(HttpMethod.Post, _server.Endpoint);

        using var response = await client.SendAsync(request, attempt.Token);

        Assert.Equal(SlowCompletion.Answer, await response.Content.ReadAsByteArrayAsync(attempt.Token));
    }

    [Fact]
    public async Task A_cancelled_upload_leaves_nothing()
    {
        using var cancellation = new CancellationTokenSource();
        using var source = new MemoryStream(new byte[S3Upload.PartBytes + 1]);

        var upload = Store.PutAsync("key", source, _ => cancellation.Cancel(), cancellation.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upload);
        Assert.Empty(_server.Objects);
        Assert.Empty(_server.Uploads);
    }

    [Fact]
    public async Task Only_the_uploads_below_a_folder_are_aborted()
    {
        foreach (var key in new[] { "prefix/a/1", "prefix/a/2", "prefix/ab/3" })
        {
            _server.Uploads[key] = (key, new());
        }

        await Store.AbortUploadsAsync("a", default);

        Assert.Equal(["prefix/ab/3"], _server.Uploads.Keys);
    }

    [Fact]
    public async Task The_stores_of_a_node_share_one_rate()
    {
        var factory = new ObjectStoreFactory(Options with { UploadBytesPerSecond = 1_000_000 });
        var started = TimeProvider.System.GetTimestamp();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(n => factory.Open($"s3://bucket/{n}").WriteAsync("k", Bytes(130_000), default)));

        Assert.True(TimeProvider.System.GetElapsedTime(started) >= TimeSpan.FromMilliseconds(450));
    }

    [Fact]
    public void Idle_time_allows_no_burst_and_a_small_upload_waits_for_one_piece()
    {
        var rate = new UploadRate(UploadRate.PieceBytes, _time);
        _time.Advance(TimeSpan.FromHours(1));
        var waits = new[] { UploadRate.PieceBytes, 100, UploadRate.PieceBytes }.Select(bytes => rate.WaitAsync(bytes, default)).ToArray();

        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal([true, true, false], waits.Select(static wait => wait.IsCompleted));
    }

    [Fact]
    public async Task Waiting_for_the_rate_is_not_a_stall()
    {
        using var attempt = new S3Attempt(Options with { Time = _time }, default);
        var turn = new TaskCompletionSource();
        var wait = attempt.SuspendAsync(turn.Task);
        _time.Advance(2 * Patience);
        turn.SetResult();
        await wait;
        Assert.False(attempt.Token.IsCancellationRequested);

        _time.Advance(Patience);

        Assert.True(attempt.Token.IsCancellationRequested);
    }

    [Theory]
    [InlineData("127.0.0.1", true, true)]
    [InlineData("127.0.0.1", false, false)]
    [InlineData("another.example", true, false)]
    public async Task Https_needs_a_trusted_authority_and_the_right_name(string name, bool isTrusted, bool works)
    {
        var maker = new CertificateMaker(TimeProvider.System);
        using var authority = maker.MakeAuthority("private", TimeSpan.FromDays(2));
        using var certificate = maker.MakeNode(authority, [name], TimeSpan.FromDays(1));
        await using var server = new FakeS3(certificate);
        await server.StartAsync();
        var store = Open(Options with { Endpoint = server.Endpoint, Trust = isTrusted ? new CertificateTrust([authority]) : null });

        var error = await Record.ExceptionAsync(() => store.WriteAsync("key", [1], default));

        Assert.Equal(works, server.Objects.ContainsKey("prefix/key"));
        Assert.Matches(works ? "^$" : "TLS failed", error?.Message ?? "");
    }

    [Theory]
    [InlineData("s3://")]
    [InlineData("s3://id:hidden@bucket/prefix")]
    [InlineData("s3://hidden/more@bucket")]
    [InlineData("s3://hidden:9000/prefix")]
    [InlineData("s3://bucket/prefix?secret=hidden")]
    [InlineData("s3://arn:aws:s3:eu-west-1:1:accesspoint/hidden")]
    [InlineData("s3://hidden--usw2-az1--x-s3")]
    [InlineData("s3://Bucket/hidden")]
    [InlineData("s3://bucket/../hidden")]
    [InlineData("s3://bucket//hidden")]
    [InlineData("https://id:hidden@s3.example/bucket")]
    public void A_bad_address_is_refused_and_not_quoted(string address) =>
        Assert.DoesNotContain("hidden", Assert.Throws<IOException>(() => Open(Options, address)).Message);

    private static IObjectStore Open(S3Options options, string address = "s3://bucket/prefix/") =>
        new ObjectStoreFactory(options).Open(address);

    /// <summary>Sends one byte in each half of the stall timeout.</summary>
    private sealed class SlowCompletion(FakeTimeProvider time) : HttpMessageHandler
    {
        public static byte[] Answer => [.. "     <Result/>"u8];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StreamContent(new Body(time)) });

        private sealed class Body(FakeTimeProvider time) : MemoryStream(Answer)
        {
            public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            {
                time.Advance(Patience / 2);
                return base.ReadAsync(buffer[..1], cancellationToken);
            }
        }
    }
}
