using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Coterie.Server.Cql.Prepared;

/// <summary>
/// A prepared statement's id: the first 16 bytes of the SHA-256 of the session's keyspace, if needed, and the text. It is deterministic, so
/// every node returns the same id, also when a driver prepares again. The hash is cryptographic because a collision would let one client
/// make another run a statement that it did not write.
/// </summary>
public readonly record struct PreparedId(ulong High, ulong Low)
{
    public const int Size = 16;

    public static PreparedId Of(string? keyspace, string text)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(keyspace ?? ""));
        hash.AppendData([0]);
        hash.AppendData(Encoding.UTF8.GetBytes(text));
        return Read(hash.GetHashAndReset().AsSpan(0, Size));
    }

    /// <param name="source">Exactly <see cref="Size"/> bytes.</param>
    public static PreparedId Read(ReadOnlySpan<byte> source) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(source), BinaryPrimitives.ReadUInt64BigEndian(source[8..]));

    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, High);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], Low);
    }
}
