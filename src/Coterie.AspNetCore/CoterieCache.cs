using System.Buffers;
using Coterie.Clients;
using Coterie.Clients.Blocking;
using Microsoft.Extensions.Caching.Distributed;

namespace Coterie.AspNetCore;

/// <summary>The distributed cache. Its blocking methods use a client of their own, because they may occupy all pool threads.</summary>
/// <remarks>
/// After the first blocking call, the asynchronous ones use that client too. ASP.NET Core stores a session asynchronously, and only logs it
/// if that times out on a starved pool.
/// </remarks>
/// <param name="tableOf">Opens the cache's table through a client.</param>
internal sealed class CoterieCache(CoterieClient client, Func<CoterieClient, CacheTable> tableOf) : IBufferDistributedCache, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CacheTable _table = tableOf(client);

    private volatile Blocking? _blocking;
    private bool _isDisposed;

    public byte[]? Get(string key) => Run(table => table.GetAsync(key, default));

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        RunAsync(table => table.GetAsync(key, token), token);

    public bool TryGet(string key, IBufferWriter<byte> destination) => TryCopy(Get(key), destination);

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default) =>
        TryCopy(await GetAsync(key, token).ConfigureAwait(false), destination);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        Run(table => table.SetAsync(key, value, options, default));

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        RunAsync(table => table.SetAsync(key, value, options, token), token);

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) => Set(key, value.ToArray(), options);

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        new(SetAsync(key, value.ToArray(), options, token));

    public void Refresh(string key) => Run(table => table.RefreshAsync(key, default));

    public Task RefreshAsync(string key, CancellationToken token = default) =>
        RunAsync(table => table.RefreshAsync(key, token), token);

    public void Remove(string key) => Run(table => table.RemoveAsync(key, default));

    public Task RemoveAsync(string key, CancellationToken token = default) =>
        RunAsync(table => table.RemoveAsync(key, token), token);

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _blocking?.Client.Dispose();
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
            _blocking ??= new Blocking(new BlockingClient(client), tableOf);
        }

        return RunAsync(request, default).GetAwaiter().GetResult();
    }

    private Task<T> RunAsync<T>(Func<CacheTable, Task<T>> request, CancellationToken token) =>
        _blocking is { } blocking ? blocking.Client.RunAsync(() => request(blocking.Table), token) : request(_table);

    private sealed class Blocking(BlockingClient client, Func<CoterieClient, CacheTable> tableOf)
    {
        public BlockingClient Client => client;

        public CacheTable Table { get; } = tableOf(client.Client);
    }
}
