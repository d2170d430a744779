using System.Collections.Concurrent;
using Coterie.Backups.Stores;

namespace Coterie.Host.Tests.Backups;

/// <summary>A bucket in memory, whose operations can be failed, delayed and interleaved.</summary>
internal sealed class MemoryBucket(TimeProvider time) : IObjectStore
{
    public ConcurrentDictionary<string, (byte[] Content, DateTimeOffset Modified)> Objects { get; } = [];

    /// <summary>Called before each operation, with its name and key.</summary>
    public Func<string, string, Task> Before { get; set; } = static (_, _) => Task.CompletedTask;

    public string Address => "s3://memory";

    public async Task PutAsync(string key, Stream content, Action<long>? sent, CancellationToken cancellationToken)
    {
        await Before("put", key);
        var bytes = new byte[content.Length];
        await content.ReadExactlyAsync(bytes, cancellationToken);
        Objects[key] = (bytes, time.GetUtcNow());
        sent?.Invoke(bytes.Length);
    }

    public async Task<bool> TryCreateAsync(string key, byte[] content, CancellationToken cancellationToken)
    {
        await Before("create", key);
        return Objects.TryAdd(key, (content, time.GetUtcNow()));
    }

    public async Task<Stream?> OpenAsync(string key, CancellationToken cancellationToken)
    {
        await Before("get", key);
        return Objects.TryGetValue(key, out var found) ? new MemoryStream(found.Content) : null;
    }

    public async Task<IReadOnlyList<StoredObject>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        await Before("list", folder);
        return [.. Objects.Where(one => folder.Length == 0 || one.Key.StartsWith(folder + "/", StringComparison.Ordinal))
            .Select(static one => new StoredObject(one.Key, one.Value.Content.Length, one.Value.Modified))];
    }

    public async Task<IReadOnlyList<string>> ListFoldersAsync(string folder, CancellationToken cancellationToken) =>
    [
        .. (await ListAsync(folder, cancellationToken)).Select(one => one.Key[folder.Length..].TrimStart('/').Split('/'))
            .Where(static segments => segments.Length > 1).Select(static segments => segments[0]).Distinct(),
    ];

    public async Task DeleteAsync(IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
    {
        foreach (var key in keys)
        {
            await Before("delete", key);
            Objects.TryRemove(key, out _);
        }
    }

    public Task AbortUploadsAsync(string folder, CancellationToken cancellationToken) => Before("abort", folder);
}
