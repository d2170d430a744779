using System.Runtime.CompilerServices;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Coterie.Replica.Local;

namespace Coterie.Replica.Stores;

/// <summary>
/// The timeline of this node's store. It is usually the one that the metadata records. But a store is ahead of its metadata from its start
/// on a snapshot until that rollback is recorded, and while an empty store fetches the log. So those timelines are stored separately.
/// </summary>
public sealed class OwnTimeline(LocalState state)
{
    private volatile StrongBox<Timeline>? _stored;

    /// <exception cref="MalformedDataException">The stored timeline is corrupt.</exception>
    public void Load()
    {
        if (state.Timeline() is { } stored)
        {
            var reader = new ByteReader(stored);
            _stored = new StrongBox<Timeline>(Timeline.Read(ref reader));
            reader.ExpectEnd("the timeline of the store");
        }
    }

    /// <summary>The timeline, given the store's metadata; null if the store is empty.</summary>
    public Timeline? With(ClusterMetadata metadata) =>
        _stored is { Value: var stored } && stored.Last.Time >= metadata.Rollback.Time ? stored
        : metadata.IsBootstrapped ? new Timeline(metadata.Rollback)
        : null;

    /// <exception cref="IOException">The timeline could not be made durable.</exception>
    public async Task SetAsync(Timeline timeline)
    {
        await state.SetTimelineAsync(timeline.ToBytes());
        _stored = new StrongBox<Timeline>(timeline);
    }
}
