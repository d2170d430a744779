using System.Buffers;
using Coterie.Clients;
using Coterie.Clients.Blocking;
using Microsoft.Extensions.Caching.Distributed;

namespace Coterie.AspNetCore;

/// <summary>The distributed cache. Its blocking methods use a client of their own, because they may occupy all pool threads.</summary>
/// <param name="tableOf">Opens the cache's table through a client.</param>
internal sealed class CoterieCache(CoterieClient client, Func<CoterieClient, CacheTable> tableOf) : IBufferDistributedCache, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CacheTable _table = tableOf(client);

    // Both are created by the first blocking call.
    private BlockingClient? _blocking;
    private CacheTable? _blockingTable;
    private bool _isDisposed;

    public byte[]? Get(string key) => Run(table => table.GetAsync(key, default));

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) => _table.GetAsync(key, token);

    public bool TryGet(string key, IBufferWriter<byte> destination) => TryCopy(Get(key), destination);

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default) =>
        TryCopy(await GetAsync(key, token).ConfigureAwait(false), destination);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        Run(table => table.SetAsync(key, value, options, default));

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        _table.SetAsync(key, value, options, token);

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) => Set(key, value.ToArray(), options);

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        new(SetAsync(key, value.ToArray(), options, token));

    public void Refresh(string key) => Get(key);

    public Task RefreshAsync(string key, CancellationToken token = default) => GetAsync(key, token);

    public void Remove(string key) => Run(table => table.RemoveAsync(key, default));

    public Task RemoveAsync(string key, CancellationToken token = default) => _table.RemoveAsync(key, token);

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _blocking?.Dispose();
        }
    }

    private static bool TryCopy(byte[]? value, IBufferWriter<byte> destination)
    {
        destination.Write(value);
        return value is not null;
    }

    private T Run<T>(Func<CacheTable, Task<T>> request)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _blocking ??= new BlockingClient(client);
            _blockingTable ??= tableOf(_blocking.Client);
        }

        return _blocking.Run(() => request(_blockingTable));
    }
}
