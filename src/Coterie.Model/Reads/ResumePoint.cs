using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>The position after which a read resumes. An empty entry key means after the whole partition.</summary>
public readonly record struct ResumePoint(Token Token, ReadOnlyMemory<byte> PartitionKey, ReadOnlyMemory<byte> EntryKey)
{
    internal void Encode(IBufferWriter<byte> destination) => Encode(Token, PartitionKey.Span, EntryKey.Span, destination);

    internal static void Encode(Token token, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, IBufferWriter<byte> destination)
    {
        destination.WriteInt64(token.Value);
        ReadCommand.WritePartitionKey(partitionKey, destination);
        destination.WriteBlock(entryKey);
    }
}
