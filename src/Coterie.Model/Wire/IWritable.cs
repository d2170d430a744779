using System.Buffers;

namespace Coterie.Model.Wire;

/// <summary>A message body or record that serializes itself. By convention, its type has a matching <c>Read</c> method.</summary>
public interface IWritable
{
    void Write(IBufferWriter<byte> destination);
}
