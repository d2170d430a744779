using Coterie.Cluster.Transport;
using Coterie.Model.Messages;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about the write intents of logged batches.</summary>
public static class IntentMistakes
{
    /// <summary>The size of the request prefix: the Raft group id and the write's deduplication header.</summary>
    private const int HeadBytes = sizeof(ulong) + RetryableWrite.Bytes;

    /// <summary>A compare-and-set reaches its leader as a plain write.</summary>
    public static FrameTampering NothingIsCompared() => new(static (verb, header, body) => verb == Verb.LeaderCompareAndSetOnce && header.Kind == PeerFrameKind.Request
        ? (header with { Code = (byte)Verb.LeaderWriteOnce }, [.. body.AsSpan(0, HeadBytes), .. CompareAndSet.Read(body.AsSpan(HeadBytes)).Mutation])
        : (header, body));
}
