using Coterie.Clients;
using Coterie.Clients.Connections;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Microsoft.Extensions.Caching.Distributed;

namespace Coterie.AspNetCore;

/// <summary>One row for each cache entry. The column <c>expires</c> decides when an entry is gone; TTLs only free the space.</summary>
/// <remarks>
/// A sliding entry is refreshed with the write timestamp that it already has. Among equal timestamps the later expiry wins, whereas any
/// later Set or Remove beats the refresh. So a refresh cannot bring back a removed entry or an old value, and needs no conditional write.
/// The value's TTL is twice the sliding time, so that most refreshes need not write the value again.
/// A leader assigns its own timestamps, so in a leader-based keyspace the refresh is conditional instead.
/// </remarks>
/// <param name="keyspace">Null for the client's default keyspace.</param>
internal sealed class CacheTable(CoterieClient client, string? keyspace, string name, TimeProvider time)
{
    /// <summary>The longest TTL that is set. Entries that live longer get no TTL, because TTLs cannot reach beyond the year 2038.</summary>
    private static readonly TimeSpan TtlMax = TimeSpan.FromDays(2 * 365);

    private readonly Lock _lock = new();

    /// <summary>
    /// The attempt to open the table, which all requests share. It creates the table if it is missing, and its result is whether the table
    /// is leader-based.
    /// </summary>
    private Task<bool>? _opening;

    private string Keyspace => keyspace ?? client.Runner.Topology.Keyspace
        ?? throw new InvalidRequestException("The cache needs a keyspace: give AddCoterieCache one, or the client a default");

    private CqlName Table => field ??= new CqlName(Keyspace, name);

    private string Select => field ??=
        $"SELECT value, expires, deadline, sliding_ms, writetime(value) AS written, ttl(value) AS seconds_left FROM {Table} WHERE id = ?";

    private string Update => field ??= $"UPDATE {Table} USING TTL ? SET value = ?, deadline = ?, sliding_ms = ?, expires = ? WHERE id = ?";

    /// <summary>
    /// Reads an entry, and refreshes its sliding expiry. If an outage makes only the refresh fail, the value is still returned, and the
    /// entry keeps its old expiry until the next read.
    /// </summary>
    public Task<byte[]?> GetAsync(string key, CancellationToken token) =>
        WithTableAsync(isLeaderBased => ReadAsync(key, isLeaderBased, mustRefresh: false, token), token);

    public Task<byte[]?> RefreshAsync(string key, CancellationToken token) =>
        WithTableAsync(isLeaderBased => ReadAsync(key, isLeaderBased, mustRefresh: true, token), token);

    public Task<ExecuteResult> RemoveAsync(string key, CancellationToken token) =>
        WithTableAsync(_ => client.ExecuteAsync($"DELETE FROM {Table} WHERE id = {Checked(key)}", token), token);

    public Task<ExecuteResult> SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(value);
        var now = time.GetUtcNow();
        var deadline = ExpiryOf(now, options.AbsoluteExpirationRelativeToNow, options.AbsoluteExpiration);
        if (deadline <= now)
        {
            throw new ArgumentOutOfRangeException(nameof(options), deadline, "The absolute expiration must be in the future.");
        }

        var sliding = options.SlidingExpiration;
        var (ttl, slidingMs) = (TtlOf(sliding ?? ((deadline - now) / 2)), sliding?.Ticks / TimeSpan.TicksPerMillisecond);
        var set = CqlStatement.FromText(Update, ttl, value, deadline, slidingMs, ExpiryOf(now, sliding, deadline), Checked(key));
        return WithTableAsync(_ => client.ExecuteAsync(set, token), token);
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

    private async Task<byte[]?> ReadAsync(string key, bool isLeaderBased, bool mustRefresh, CancellationToken token)
    {
        var entry = await client.QueryFirstOrDefaultAsync<Entry>(CqlStatement.FromText(Select, Checked(key)), token);
        var now = time.GetUtcNow();
        if (entry is not { Value: { } value, Expires: { } expires } || expires <= now)
        {
            return null;
        }

        var sliding = new TimeSpan((entry.SlidingMs ?? 0) * TimeSpan.TicksPerMillisecond);
        var later = ExpiryOf(now, sliding, entry.Deadline);
        if (later - expires < TimeSpan.FromMilliseconds(1))
        {
            return value;
        }

        var isValueKept = entry.SecondsLeft is not { } left || left > (later - now).TotalSeconds + 1;
        var unset = CqlStatement.Unset;
        object?[] cells = isValueKept ? [unset, unset, unset] : [value, entry.Deadline, entry.SlidingMs];
        var refresh = CqlStatement.FromText(Update, [TtlOf(sliding), .. cells, later, key]);
        if (isLeaderBased)
        {
            CqlStatement isSame = $"value = {value} AND deadline = {entry.Deadline} AND sliding_ms = {entry.SlidingMs}";
            refresh = $"{refresh} IF expires < {later} AND {isSame}";
        }

        try
        {
            await client.ExecuteAsync(refresh, new RequestOptions { Timestamp = entry.Written, SafeToRepeat = true }, token);
        }
        catch (CoterieException e) when (!mustRefresh && e.IsOutage())
        {
            client.Runner.Topology.Log.NotRefreshed(e.Message);
        }

        return value;
    }

    /// <summary>Runs a request once the table is open. If the table has been dropped, creates it again and repeats the request.</summary>
    /// <param name="request">The request. Its argument is whether the table is leader-based.</param>
    private async Task<T> WithTableAsync<T>(Func<bool, Task<T>> request, CancellationToken token)
    {
        await Scheduling.LeaveContext();
        var opening = OpenOnceAsync(outdated: null);
        var isLeaderBased = await opening.WaitAsync(token);
        try
        {
            return await request(isLeaderBased);
        }
        catch (InvalidRequestException e) when (e.IsMissingTable())
        {
            return await request(await OpenOnceAsync(outdated: opening).WaitAsync(token));
        }
    }

    private Task<bool> OpenOnceAsync(Task<bool>? outdated)
    {
        lock (_lock)
        {
            return _opening is { IsFaulted: false } && _opening != outdated ? _opening : _opening = OpenAsync();
        }
    }

    private async Task<bool> OpenAsync()
    {
        // Look for the table before creating it, so that a role that may not create tables can still use an existing one.
        if (await ExtensionsAsync() is not { } extensions)
        {
            await client.ExecuteAsync($"""
                CREATE TABLE IF NOT EXISTS {Table} (
                    id text PRIMARY KEY, value blob, expires timestamp, deadline timestamp, sliding_ms bigint)
                """);
            extensions = [];
        }

        var isLeaderBased = await client.IsLeaderBasedAsync(Keyspace, CancellationToken.None);
        return isLeaderBased || !extensions.ContainsKey("timestamps")
            ? isLeaderBased
            : throw new InvalidOperationException($"The table {Table} has timestamps = 'server', so removed entries could come back");
    }

    private Task<Dictionary<string, byte[]>?> ExtensionsAsync() => client.QueryFirstOrDefaultAsync<Dictionary<string, byte[]>>(
        $"SELECT extensions FROM system_schema.tables WHERE keyspace_name = {Keyspace} AND table_name = {name}", RequestOptions.LocalOne);

    private sealed record Entry(
        byte[]? Value, DateTimeOffset? Expires, DateTimeOffset? Deadline, long? SlidingMs, long? Written, int? SecondsLeft);
}
