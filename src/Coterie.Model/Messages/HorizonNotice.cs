using System.Buffers;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>Tells a replica of a token which tombstone GC horizon another replica has reached.</summary>
public readonly record struct HorizonNotice(StorageId Table, Token Token, CreationTime Horizon) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt32(Table.Value);
        destination.WriteInt64(Token.Value);
        destination.WriteInt64(Horizon.Milliseconds);
    }

    /// <exception cref="MalformedDataException">The notice is invalid.</exception>
    public static HorizonNotice Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var notice = new HorizonNotice(new StorageId(reader.ReadUInt32()), new Token(reader.ReadInt64()), new CreationTime(reader.ReadInt64()));
        reader.ExpectEnd("the notice of a horizon");
        return notice;
    }
}
