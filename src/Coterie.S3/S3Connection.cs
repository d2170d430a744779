using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Coterie.Host.ObjectStores;
using Coterie.Model.Time;

namespace Coterie.S3;

/// <summary>A node's client of one bucket. It retries requests, and turns every failure into an <see cref="S3Exception"/>.</summary>
internal sealed class S3Connection(S3Options options, S3Http http)
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(4));

    private AmazonS3Client? _client;

    /// <summary>The region that the server has named as the bucket's. It replaces the configured one.</summary>
    private volatile string? _bucketRegion;

    /// <summary>The KMS key with which the server is to encrypt new objects, or null.</summary>
    public string? KmsKey => options.KmsKey;

    private string? Region => _bucketRegion ?? options.Region ?? Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");

    /// <param name="subject">The address that an error names.</param>
    /// <param name="sent">See <see cref="S3Attempt.Sent"/>.</param>
    public Task<T> CallAsync<T>(
        string subject, Func<IAmazonS3, CancellationToken, Task<T>> request, Action<long>? sent, CancellationToken cancellationToken) =>
        RetryAsync(subject, token => SendAsync(request, token), sent, cancellationToken);

    /// <summary>
    /// Sends a request once. On cancellation the call is abandoned, because the SDK ignores cancellation while it looks for credentials.
    /// </summary>
    public Task<T> SendAsync<T>(Func<IAmazonS3, CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        Task.Run(() => request(LazyInitializer.EnsureInitialized(ref _client, NewClient), cancellationToken), cancellationToken)
            .WaitAsync(cancellationToken);

    public async Task<T> RetryAsync<T>(
        string subject, Func<CancellationToken, Task<T>> work, Action<long>? sent, CancellationToken cancellationToken)
    {
        long? firstFailure = null;
        for (var pauses = 0; ; pauses++)
        {
            var (region, attempt) = (Region, new S3Attempt(options, cancellationToken) { Sent = sent });
            try
            {
                return await work(attempt.Token);
            }
            catch (Exception exception) when (exception is not (S3Exception or OutOfMemoryException))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var failure = S3Exception.From(subject, exception);
                firstFailure ??= options.Time.GetTimestamp();
                var isElsewhere = attempt.BucketRegion is not null && attempt.BucketRegion != region;
                if (isElsewhere)
                {
                    _bucketRegion = attempt.BucketRegion;
                    Volatile.Write(ref _client, null);
                }

                if (!(failure.IsTransient || isElsewhere) || options.Time.GetElapsedTime(firstFailure.Value) >= options.RetryFor)
                {
                    throw failure;
                }
            }
            finally
            {
                attempt.Dispose();
            }

            var backoff = (int)Backoff.After(pauses).TotalMilliseconds;
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Shared.Next(backoff / 2, backoff)), options.Time, cancellationToken);
        }
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private AmazonS3Client NewClient()
    {
        var config = new AmazonS3Config
        {
            HttpClientFactory = http,
            HttpClientCacheSize = 1,

            // Allow the SDK one retry, because it corrects for a wrong clock only in its own retries.
            MaxErrorRetry = 1,
            ThrottleRetries = false,

            // Many other servers refuse the SDK's trailing checksums. S3Upload sends Content-MD5 instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        var region = Region;
        if ((options.Endpoint?.AbsoluteUri ?? config.ServiceURL) is { Length: > 0 } endpoint)
        {
            config.ServiceURL = endpoint;
            config.ForcePathStyle = !options.IsVirtualHosted;
            config.AuthenticationRegion = region ?? "us-east-1";
        }
        else
        {
            config.RegionEndpoint = (region is null ? config.RegionEndpoint : RegionEndpoint.GetBySystemName(region))
                ?? throw new S3Exception("this node has no region for S3: set S3:Region or AWS_REGION, or S3:Endpoint for another server");
        }

        return new AmazonS3Client(config);
    }
}
