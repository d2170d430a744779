using Amazon.S3;
using Amazon.S3.Model;
using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;

namespace Coterie.S3;

/// <summary>An object store under a prefix in a bucket. The bucket must exist.</summary>
internal sealed class S3Store(S3Connection connection, S3Address address) : IObjectStore
{
    private const int DeletesAtOnce = 8;

    public string Address { get; } = address.ToString();

    public async Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken) =>
        await new S3Upload(connection, address, key, content, sent).PutAsync(cancellationToken);

    public async Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken)
    {
        try
        {
            using var source = new MemoryStream(content, writable: false);
            await new S3Upload(connection, address, key, source, sent: null).PutWholeAsync(overwrite: false, cancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Code == "PreconditionFailed")
        {
            return false;
        }
    }

    public async Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            var path = address.KeyOf(key);
            var response = await CallAsync(key, (s3, token) => s3.GetObjectAsync(address.Bucket, path, token), cancellationToken);
            return new S3Download(connection, address, key, response);
        }
        catch (S3Exception failure) when (failure.Code == "NoSuchKey")
        {
            return null;
        }
    }

    /// <remarks>Leaves out the keys that end with '/', with which consoles mark folders.</remarks>
    public Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken) => ListAsync(
        folder,
        delimiter: null,
        page => page.S3Objects?.Where(static item => !item.Key.EndsWith('/')).Select(item =>
            new StoredObject(item.Key[address.Prefix.Length..], item.Size ?? 0, item.LastModified.GetValueOrDefault().ToUniversalTime())),
        cancellationToken);

    public Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken) => ListAsync(
        folder,
        delimiter: "/",
        page => page.CommonPrefixes?.Select(prefix => prefix[address.PrefixOf(folder).Length..^1]).Where(static name => name.Length > 0),
        cancellationToken);

    /// <remarks>Sends a request for each key: servers disagree about the checksum that DeleteObjects needs.</remarks>
    public Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken) => Parallel.ForEachAsync(
        keys,
        new ParallelOptions { MaxDegreeOfParallelism = DeletesAtOnce, CancellationToken = cancellationToken },
        async (key, stopping) =>
        {
            var path = address.KeyOf(key);
            await RemoveAsync(key, (s3, token) => s3.DeleteObjectAsync(address.Bucket, path, token), stopping);
        });

    public async Task AbortUploadsAsync(string folder, CancellationToken cancellationToken)
    {
        var request = new ListMultipartUploadsRequest { BucketName = address.Bucket, Prefix = address.PrefixOf(folder) };
        while (true)
        {
            var page = await CallAsync(folder, (s3, token) => s3.ListMultipartUploadsAsync(request, token), cancellationToken);
            foreach (var upload in page.MultipartUploads ?? [])
            {
                var abort = new AbortMultipartUploadRequest { BucketName = address.Bucket, Key = upload.Key, UploadId = upload.UploadId };
                await RemoveAsync(folder, (s3, token) => s3.AbortMultipartUploadAsync(abort, token), cancellationToken);
            }

            if (page.IsTruncated != true)
            {
                return;
            }

            var next = (page.NextKeyMarker, page.NextUploadIdMarker);
            (request.KeyMarker, request.UploadIdMarker) = next != (request.KeyMarker, request.UploadIdMarker) ? next : throw CutListing();
        }
    }

    private async Task<IReadOnlyList<T>> ListAsync<T>(
        string folder, string? delimiter, Func<ListObjectsV2Response, IEnumerable<T>?> itemsOf, CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = address.Bucket, Prefix = address.PrefixOf(folder), Delimiter = delimiter };
        var items = new List<T>();
        while (true)
        {
            var page = await CallAsync(folder, (s3, token) => s3.ListObjectsV2Async(request, token), cancellationToken);
            items.AddRange(itemsOf(page) ?? []);

            // The listing is complete only if the answer says so explicitly. After a partial listing, a purge would delete files that the
            // unlisted backups need.
            if (page.IsTruncated == false)
            {
                return items;
            }

            var next = page.NextContinuationToken;
            request.ContinuationToken = next is { Length: > 0 } && next != request.ContinuationToken ? next : throw CutListing();
        }
    }

    private IOException CutListing() => new($"{Address}: the server's listing is incomplete, and does not say where it continues");

    private async Task RemoveAsync<T>(string key, Func<IAmazonS3, CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        try
        {
            await CallAsync(key, request, cancellationToken);
        }
        catch (S3Exception failure) when (failure.Code is "NoSuchKey" or "NoSuchUpload")
        {
            // It is gone already.
        }
    }

    private Task<T> CallAsync<T>(string key, Func<IAmazonS3, CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        connection.CallAsync(key.Length == 0 ? Address : $"{Address}/{key}", request, sent: null, cancellationToken);
}
