using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;

namespace Coterie.Node.Limit;

/// <summary>A fixed list of members, identified by index. Benchmark nodes store nothing, so they have no cluster metadata.</summary>
internal sealed class StaticMembers(ImmutableArray<IPEndPoint> peers) : IEpochGate, IAddressBook
{
    public Epoch Current => Epoch.Zero;

    public ClusterId ClusterId => ClusterId.None;

    public FormatLevel FormatLevel => FormatLevel.Zero;

    public static NodeId IdOf(int index) => new(new Guid(index + 1, 0, 0, [0, 0, 0, 0, 0, 0, 0, 0]));

    /// <summary>All members, starting with the given one, because a coordinator prefers itself.</summary>
    public ImmutableArray<NodeId> FromSelf(int index) =>
        [.. Enumerable.Range(0, peers.Length).Select(i => IdOf((index + i) % peers.Length))];

    public IPEndPoint? Find(NodeId node)
    {
        for (var i = 0; i < peers.Length; i++)
        {
            if (IdOf(i) == node)
            {
                return peers[i];
            }
        }

        return null;
    }

    public ValueTask CatchUpAsync(NodeId from, Epoch target) => ValueTask.CompletedTask;
}
