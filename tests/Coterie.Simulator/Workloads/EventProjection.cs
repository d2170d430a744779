using Coterie.Clients.Events;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Workloads;

/// <summary>The copy of all streams that the subscription of <see cref="EventWorkload"/> keeps. Some events fail for a while.</summary>
internal sealed class EventProjection(SimulatedCluster cluster, List<string> violations)
{
    private const int FailingEvery = 23;
    private const int Marker = 0;

    private static readonly TimeSpan FailingSpan = TimeSpan.FromSeconds(2);

    /// <summary>For each stream, the event or marker of each version; null once it is erased.</summary>
    private readonly Dictionary<string, List<int>?> _streams = [];
    private readonly Dictionary<int, TimeSpan> _firstFailed = [];

    /// <param name="stored">Null if the stream is erased.</param>
    public bool Matches(string stream, List<StoredEvent<int>>? stored) => VersionsOf(stream) is { } versions
        ? stored?.Select(static one => one.Data).SequenceEqual(versions.Where(static data => data != Marker)) == true
        : stored is null;

    public Task ResetAsync(CancellationToken stop)
    {
        _streams.Clear();
        return Task.CompletedTask;
    }

    public Task HandleAsync(StoredEvent<int> stored, CancellationToken stop)
    {
        var now = cluster.Simulation.Now;
        if (stored.Data % FailingEvery == 0 && (_firstFailed.TryAdd(stored.Data, now) || now - _firstFailed[stored.Data] < FailingSpan))
        {
            throw new PassingException();
        }

        TryAdd(stored.Stream, stored.Version, stored.Data);
        return Task.CompletedTask;
    }

    public Task HandleAsync(StreamMarker marker, CancellationToken stop)
    {
        if (marker.Kind == MarkerKind.Erased)
        {
            _streams[marker.Stream] = null;
        }
        else if (TryAdd(marker.Stream, marker.Version, Marker) is { } versions)
        {
            foreach (var index in marker.MaskedVersions.Select(static version => (int)version - 1))
            {
                versions[index] = -Math.Abs(versions[index]);
            }
        }

        return Task.CompletedTask;
    }

    private List<int>? VersionsOf(string stream) => _streams.TryGetValue(stream, out var versions) ? versions : _streams[stream] = [];

    /// <returns>The stream's versions, if this one was the next.</returns>
    private List<int>? TryAdd(string stream, long version, int data)
    {
        var versions = VersionsOf(stream);
        if (version > versions?.Count + 1)
        {
            violations.Add($"version {version} of {stream} was handled after version {versions!.Count}");
        }

        if (version != versions?.Count + 1)
        {
            return null;
        }

        versions!.Add(data);
        return versions;
    }

    /// <summary>Has no stack trace in its text. A parked stream stores that text, and its line numbers vary with the JIT's tiers.</summary>
    private sealed class PassingException() : Exception("This event fails for a while")
    {
        public override string ToString() => Message;
    }
}
