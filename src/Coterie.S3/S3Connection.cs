using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>A node's client of S3. It retries requests, and turns every failure into an <see cref="S3Exception"/>.</summary>
internal sealed class S3Connection(S3Options options) : IBuckets
{
    private const int BackoffMillisecondsMin = 50;
    private const int BackoffMillisecondsMax = 4_000;

    private AmazonS3Client? _client;

    public IObjectStore Open(S3Address address) => new S3Store(this, address);

    /// <param name="subject">The address that an error names.</param>
    /// <param name="sent">See <see cref="S3Attempt.Sent"/>.</param>
    public Task<T> CallAsync<T>(
        string subject, Func<IAmazonS3, CancellationToken, Task<T>> request, Action<long>? sent, CancellationToken cancellationToken) =>
        RetryAsync(subject, token => SendAsync(request, token), sent, cancellationToken);

    /// <summary>Makes one attempt. It is abandoned on cancellation, which the SDK ignores while it looks for credentials.</summary>
    public Task<T> SendAsync<T>(Func<IAmazonS3, CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        Task.Run(() => request(LazyInitializer.EnsureInitialized(ref _client, NewClient), cancellationToken), cancellationToken)
            .WaitAsync(cancellationToken);

    public async Task<T> RetryAsync<T>(
        string subject, Func<CancellationToken, Task<T>> work, Action<long>? sent, CancellationToken cancellationToken)
    {
        long? firstFailure = null;
        for (var backoff = BackoffMillisecondsMin; ; backoff = Math.Min(2 * backoff, BackoffMillisecondsMax))
        {
            try
            {
                using var attempt = new S3Attempt(options, cancellationToken) { Sent = sent };
                return await work(attempt.Token);
            }
            catch (Exception exception) when (exception is not (S3Exception or OutOfMemoryException))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var failure = S3Exception.From(subject, exception);
                firstFailure ??= options.Time.GetTimestamp();
                if (!failure.IsTransient || options.Time.GetElapsedTime(firstFailure.Value) >= options.RetryFor)
                {
                    throw failure;
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(Random.Shared.Next(backoff / 2, backoff)), options.Time, cancellationToken);
        }
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private AmazonS3Client NewClient()
    {
        var config = new AmazonS3Config
        {
            HttpClientFactory = new S3Http(options),
            HttpClientCacheSize = 1,

            // The SDK corrects for a wrong clock only in a retry of its own.
            MaxErrorRetry = 1,
            ThrottleRetries = false,

            // Many other servers refuse the SDK's trailing checksums. S3Upload sends Content-MD5 instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        var region = options.Region ?? Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");
        if ((options.Endpoint?.AbsoluteUri ?? config.ServiceURL) is { Length: > 0 } endpoint)
        {
            config.ServiceURL = endpoint;
            config.ForcePathStyle = true;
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
