using Coterie.Clients.Cql;

namespace Coterie.Host.ObjectStores;

/// <summary>How a node reaches buckets. The AWS SDK finds the credentials, and the endpoint and region if they are null here.</summary>
internal sealed record S3Options
{
    public Uri? Endpoint { get; init; }

    public string? Region { get; init; }

    /// <summary>Whether the bucket is named in the host of <see cref="Endpoint"/>, instead of the path.</summary>
    public bool IsVirtualHosted { get; init; }

    /// <summary>The id, alias or ARN of the KMS key with which the server encrypts new objects. Null leaves that to the bucket.</summary>
    public string? KmsKey { get; init; }

    /// <summary>The authorities that are trusted instead of the system's, or null.</summary>
    public CertificateTrust? Trust { get; init; }

    /// <summary>The limit for all uploads of the node together.</summary>
    public long UploadBytesPerSecond { get; init; } = 32L << 20;

    /// <summary>An attempt fails after this time without progress.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a request is retried after its first failure.</summary>
    public TimeSpan RetryFor { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The clock for timeouts, backoff and the upload rate.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
