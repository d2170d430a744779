using System.Collections.Concurrent;
using System.Net;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Transport;

/// <summary>Looks a name up in DNS. Returns null if that fails, and never throws.</summary>
public delegate Task<IPEndPoint?> NameLookup(MemberName name);

/// <summary>
/// Resolves peers' names in the background, so that a slow name server delays no caller. A result is only a hint: the handshake verifies
/// the node's id.
/// </summary>
public sealed class NameResolver(NameLookup lookUp, TimeProvider time)
{
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<MemberName, Entry> _entries = new();

    /// <summary>Returns the name's last known address, or null, and starts a new lookup unless one is running or has just ended.</summary>
    public IPEndPoint? Resolve(MemberName name)
    {
        var entry = _entries.GetOrAdd(name, static _ => new Entry(Address: null, EndedAt: null, IsRunning: false));
        var isDue = !entry.IsRunning && (entry.EndedAt is not { } ended || time.GetElapsedTime(ended) >= RefreshAfter);
        if (isDue && _entries.TryUpdate(name, entry with { IsRunning = true }, entry))
        {
            // Nothing waits for the task, not even a stop: a system lookup cannot be cancelled.
            _ = RefreshAsync(name, entry.Address);
        }

        return entry.Address;
    }

    /// <summary>Whether the last lookup of the name has failed.</summary>
    public bool IsUnresolved(MemberName name) => _entries.TryGetValue(name, out var entry) && entry.HasFailed;

    private async Task RefreshAsync(MemberName name, IPEndPoint? previous)
    {
        var found = await lookUp(name);
        _entries[name] = new Entry(found ?? previous, time.GetTimestamp(), IsRunning: false, HasFailed: found is null);
    }

    private sealed record Entry(IPEndPoint? Address, long? EndedAt, bool IsRunning, bool HasFailed = false);
}
