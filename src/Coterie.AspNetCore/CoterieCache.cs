using System.Buffers;
using Coterie.Clients;
using Microsoft.Extensions.Caching.Distributed;

namespace Coterie.AspNetCore;

/// <summary>A distributed cache with one row for each entry. The column <c>expires</c> decides when an entry is gone; TTLs only free the space.</summary>
/// <remarks>
/// A sliding entry is refreshed with the write timestamp that it already has. Among equal timestamps the later expiry wins, whereas any later Set
/// or Remove beats the refresh. So a refresh cannot bring back a removed entry or an old value, and needs no conditional write.
/// The value's TTL is twice the sliding time, so that most refreshes need not write the value again.
/// </remarks>
/// <param name="table">The quoted name of the table.</param>
internal sealed class CoterieCache(CoterieClient client, string table, TimeProvider time) : IBufferDistributedCache
{
    /// <summary>Longer lifetimes get no TTL, because TTLs cannot reach beyond the year 2038.</summary>
    private static readonly TimeSpan TtlMax = TimeSpan.FromDays(2 * 365);

    private readonly string _create = $"CREATE TABLE IF NOT EXISTS {table} (id text PRIMARY KEY, value blob, expires timestamp, deadline timestamp, sliding_ms bigint)";
    private readonly string _select = $"SELECT value, expires, deadline, sliding_ms, writetime(value) AS written, ttl(value) AS seconds_left FROM {table} WHERE id = ?";
    private readonly string _set = $"UPDATE {table} USING TTL ? SET value = ?, deadline = ?, sliding_ms = ?, expires = ? WHERE id = ?";
    private readonly string _remove = $"DELETE FROM {table} WHERE id = ?";

    public byte[]? Get(string key) => GetAsync(key).GetAwaiter().GetResult();

    public bool TryGet(string key, IBufferWriter<byte> destination) => TryGetAsync(key, destination).AsTask().GetAwaiter().GetResult();

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => SetAsync(key, value, options).GetAwaiter().GetResult();

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) => Set(key, value.ToArray(), options);

    public void Refresh(string key) => Get(key);

    public void Remove(string key) => RemoveAsync(key).GetAwaiter().GetResult();

    public Task RefreshAsync(string key, CancellationToken token = default) => GetAsync(key, token);

    public Task RemoveAsync(string key, CancellationToken token = default) => WithTableAsync(() => client.ExecuteAsync(CqlStatement.FromText(_remove, Checked(key)), token), token);

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        var value = await GetAsync(key, token).ConfigureAwait(false);
        destination.Write(value);
        return value is not null;
    }

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        var entry = await WithTableAsync(() => client.QueryFirstOrDefaultAsync<Entry>(CqlStatement.FromText(_select, Checked(key)), token), token).ConfigureAwait(false);
        var now = time.GetUtcNow();
        if (entry is not { Value: { } value } || entry.Expires is not { } expires || expires <= now)
        {
            return null;
        }

        if (entry.SlidingMs is { } milliseconds && new TimeSpan(milliseconds * TimeSpan.TicksPerMillisecond) is var sliding && ExpiryOf(now, sliding, entry.Deadline) is var later
            && later - expires >= TimeSpan.FromMilliseconds(1))
        {
            var isValueKept = entry.SecondsLeft is not { } left || left > (later - now).TotalSeconds + 1;
            object?[] cells = isValueKept ? [CqlStatement.Unset, CqlStatement.Unset, CqlStatement.Unset] : [value, entry.Deadline, milliseconds];
            var refresh = CqlStatement.FromText(_set, [TtlOf(sliding), .. cells, later, key]);
            await client.ExecuteAsync(refresh, new RequestOptions { Timestamp = entry.Written }, token).ConfigureAwait(false);
        }

        return value;
    }

    public ValueTask SetAsync(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        new(SetAsync(key, value.ToArray(), options, token));

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        var now = time.GetUtcNow();
        var deadline = ExpiryOf(now, options.AbsoluteExpirationRelativeToNow, options.AbsoluteExpiration);
        if (deadline <= now)
        {
            throw new ArgumentOutOfRangeException(nameof(options), deadline, "The absolute expiration must be in the future.");
        }

        var sliding = options.SlidingExpiration;
        var set = CqlStatement.FromText(
            _set, TtlOf(sliding ?? ((deadline - now) / 2)), value, deadline, sliding?.Ticks / TimeSpan.TicksPerMillisecond, ExpiryOf(now, sliding, deadline), Checked(key));
        return WithTableAsync(() => client.ExecuteAsync(set, token), token);
    }

    private static string Checked(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return key;
    }

    /// <summary>The earlier of the end of the span and the deadline. The largest time stands for never.</summary>
    private static DateTimeOffset ExpiryOf(DateTimeOffset now, TimeSpan? span, DateTimeOffset? deadline) =>
        (deadline ?? DateTimeOffset.MaxValue) is var latest && span < latest - now ? now + span.Value : latest;

    /// <summary>Returns a TTL in seconds of twice the given time, or 0 (no TTL) if that would exceed <see cref="TtlMax"/>.</summary>
    private static int TtlOf(TimeSpan half) => half > TtlMax / 2 ? 0 : (int)(2 * half.TotalSeconds) + 2;

    private async Task<T> WithTableAsync<T>(Func<Task<T>> request, CancellationToken token)
    {
        try
        {
            return await request().ConfigureAwait(false);
        }
        catch (InvalidRequestException e) when (e.Message.Contains("unconfigured table", StringComparison.Ordinal) || e.Message.Contains("does not exist", StringComparison.Ordinal))
        {
            await client.ExecuteAsync(CqlStatement.FromText(_create), new RequestOptions { SafeToRepeat = true }, token).ConfigureAwait(false);
            return await request().ConfigureAwait(false);
        }
    }

    private sealed record Entry(byte[]? Value, DateTimeOffset? Expires, DateTimeOffset? Deadline, long? SlidingMs, long? Written, int? SecondsLeft);
}
