using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>Writes one object, in parts if it is large. Parts are streamed from the source, each with a checksum.</summary>
internal sealed class S3Upload(S3Connection connection, S3Address address, string key, Stream content, Action<long>? sent)
{
    public const int PartBytes = 8 * 1024 * 1024;

    private const int PartsMax = 10_000;

    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(5);

    private readonly string _key = address.KeyOf(key);
    private readonly string _subject = $"{address}/{key}";
    private long _reported;

    private ServerSideEncryptionMethod? Encryption => connection.KmsKey is null ? null : ServerSideEncryptionMethod.AWSKMS;

    public Task PutAsync(CancellationToken cancellationToken) =>
        content.Length <= PartBytes ? PutWholeAsync(overwrite: true, cancellationToken) : PutPartsAsync(cancellationToken);

    public Task PutWholeAsync(bool overwrite, CancellationToken cancellationToken) => connection.CallAsync(
        _subject,
        (s3, token) => s3.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = address.Bucket,
                Key = _key,
                InputStream = new StreamSlice(content, 0, content.Length),
                MD5Digest = Checksum(0, content.Length),
                UseChunkEncoding = false,
                DisableDefaultChecksumValidation = true,
                IfNoneMatch = overwrite ? null : "*",
                ServerSideEncryptionMethod = Encryption,
                ServerSideEncryptionKeyManagementServiceKeyId = connection.KmsKey,
            },
            token),
        Report,
        cancellationToken);

    private async Task PutPartsAsync(CancellationToken cancellationToken)
    {
        var begin = new InitiateMultipartUploadRequest
        {
            BucketName = address.Bucket,
            Key = _key,
            ServerSideEncryptionMethod = Encryption,
            ServerSideEncryptionKeyManagementServiceKeyId = connection.KmsKey,
        };
        var upload = await CallAsync((s3, token) => s3.InitiateMultipartUploadAsync(begin, token), cancellationToken);
        try
        {
            var whole = new CompleteMultipartUploadRequest { BucketName = address.Bucket, Key = _key, UploadId = upload.UploadId };
            whole.PartETags = [];
            var partBytes = Math.Max(PartBytes, (content.Length / PartsMax) + 1);
            for (var (number, start) = (1, 0L); start < content.Length; number++, start += partBytes)
            {
                var length = Math.Min(partBytes, content.Length - start);
                var part = await PutPartAsync(upload.UploadId, number, start, length, cancellationToken);
                whole.PartETags.Add(new PartETag(number, part.ETag));
            }

            await CallAsync((s3, token) => s3.CompleteMultipartUploadAsync(whole, token), cancellationToken);
        }
        catch
        {
            // Abort the upload. If that fails too, its parts stay until AbortUploadsAsync is called.
            using var timeout = new CancellationTokenSource(AbortTimeout);
            Task abort = CallAsync(
                (s3, token) => s3.AbortMultipartUploadAsync(address.Bucket, _key, upload.UploadId, token), timeout.Token);
            await abort.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private Task<UploadPartResponse> PutPartAsync(string id, int number, long start, long length, CancellationToken cancellationToken) =>
        connection.CallAsync(
            _subject,
            (s3, token) => s3.UploadPartAsync(
                new UploadPartRequest
                {
                    BucketName = address.Bucket,
                    Key = _key,
                    UploadId = id,
                    PartNumber = number,
                    PartSize = length,
                    InputStream = new StreamSlice(content, start, length),
                    MD5Digest = Checksum(start, length),
                    UseChunkEncoding = false,
                    DisableDefaultChecksumValidation = true,
                },
                token),
            bytes => Report(start + bytes),
            cancellationToken);

    private Task<T> CallAsync<T>(Func<IAmazonS3, CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        connection.CallAsync(_subject, request, sent: null, cancellationToken);

    /// <summary>Reports the upload's progress up to a position. Bytes that a retry sends again are reported only once.</summary>
    private void Report(long position)
    {
        if (position > _reported)
        {
            sent?.Invoke(position - _reported);
            _reported = position;
        }
    }

    private string Checksum(long start, long length)
    {
        using var slice = new BufferedStream(new StreamSlice(content, start, length), UploadRate.PieceBytes);
#pragma warning disable CA5351 // Content-MD5 detects damage in transit. The request's signature covers a SHA-256 of the same bytes.
        return Convert.ToBase64String(MD5.HashData(slice));
#pragma warning restore CA5351
    }
}
