using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>The answer to a <see cref="PositionRequest"/>.</summary>
/// <param name="Remembered">The last known position of the asking node's store; none if there is no such memory.</param>
/// <param name="HasRunSince">Whether the witness has received that position since its own last restart.</param>
internal readonly record struct PositionAnswer(StorePosition Remembered, bool HasRunSince) : IWritable
{
    private const byte HasRunSinceFlag = 1;
    private const byte IsCheckingFlag = 2;
    private const byte IsSoundFlag = 4;
    private const byte IsInDoubtFlag = 8;
    private const byte ServesFlag = 16;

    /// <summary>Whether the witness has not finished checking its own store with the asking node.</summary>
    public bool IsChecking { get; init; }

    /// <summary>
    /// Whether an old store may be refilled from the answering node. Set only if the request comes from a node with an old store.
    /// </summary>
    public bool IsSound { get; init; }

    /// <summary>Whether the witness's own store is held, accused, or not checked with the asking node yet.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>Whether the witness has passed the check at its start, and is not held.</summary>
    public bool Serves { get; init; }

    /// <summary>
    /// Null unless the remembered store is a <see cref="StandIn"/>. Then it is the last position of the store that it stands in for, or
    /// none if the witness has not met that store.
    /// </summary>
    public StorePosition? Awaited { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        Remembered.Write(destination);
        var flags = (HasRunSince ? HasRunSinceFlag : 0) | (IsChecking ? IsCheckingFlag : 0) | (IsSound ? IsSoundFlag : 0)
            | (IsInDoubt ? IsInDoubtFlag : 0) | (Serves ? ServesFlag : 0);
        destination.WriteByte((byte)flags);
        Awaited?.Write(destination);
    }

    /// <summary>Returns the answer in a reply; null if the request failed or the answer is invalid.</summary>
    public static PositionAnswer? In(ReplyStatus status, ReadOnlySpan<byte> body)
    {
        try
        {
            return status == ReplyStatus.Ok ? Read(body) : null;
        }
        catch (MalformedDataException)
        {
            return null;
        }
    }

    private static PositionAnswer Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var (remembered, flags) = (StorePosition.Read(ref reader), reader.ReadByte());
        StorePosition? awaited = reader.Remaining == 0 ? null : StorePosition.Read(ref reader);
        reader.ExpectEnd("the answer with a store's position");
        return new PositionAnswer(remembered, (flags & HasRunSinceFlag) != 0)
        {
            IsChecking = (flags & IsCheckingFlag) != 0,
            IsSound = (flags & IsSoundFlag) != 0,
            IsInDoubt = (flags & IsInDoubtFlag) != 0,
            Serves = (flags & ServesFlag) != 0,
            Awaited = awaited,
        };
    }
}
