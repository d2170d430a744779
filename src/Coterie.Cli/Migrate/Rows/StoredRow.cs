using System.Security.Cryptography;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>A row as read from one cluster, or a partition's static row, which sorts before its other rows.</summary>
/// <param name="Key">The values of the primary key columns; for a static row, only those of the partition key.</param>
/// <param name="Place">The row's position in table order.</param>
/// <param name="Cells">One per <see cref="TableShape.Values"/>. Null for null values, and for the static columns of a regular row.</param>
internal sealed record StoredRow(IReadOnlyList<ReadOnlyMemory<byte>> Key, RowPosition Place, bool IsStatic, IReadOnlyList<StoredCell?> Cells)
{
    public long? NewestTime => Cells.Max(static cell => cell?.Stamp.Time);
}

/// <param name="Time">The write time in microseconds, or null if the server does not report it.</param>
/// <param name="TimeToLive">The remaining seconds, or 0 if the value never expires.</param>
internal readonly record struct Stamp(long? Time, int TimeToLive);

/// <param name="Stamp">The write time and TTL; for a multi-cell column, the maximum of each.</param>
/// <param name="Elements">The elements of a set or a map, or null if they are not compared individually.</param>
/// <param name="IsWhole">See <see cref="CellKind.Whole"/>.</param>
internal sealed record StoredCell(ReadOnlyMemory<byte> Value, Stamp Stamp, IReadOnlyList<StoredElement>? Elements = null, bool IsWhole = false);

/// <param name="Key">The set element or map key, with its length prefix.</param>
/// <param name="Entry">The key, followed by its value if the collection is a map.</param>
internal readonly record struct StoredElement(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Entry, Stamp Stamp);

/// <param name="Partition">The serialized partition key. It orders keys that have the same token.</param>
/// <param name="Clustering">A byte-comparable encoding of the clustering key; empty for a static row.</param>
internal readonly record struct RowPosition(long Token, ReadOnlyMemory<byte> Partition, ReadOnlyMemory<byte> Clustering) : IComparable<RowPosition>
{
    public int CompareTo(RowPosition other)
    {
        var order = Token.CompareTo(other.Token);
        order = order != 0 ? order : Partition.Span.SequenceCompareTo(other.Partition.Span);
        return order != 0 ? order : Clustering.Span.SequenceCompareTo(other.Clustering.Span);
    }

    /// <summary>Returns a 128-bit hash of the primary key, which identifies the row in the record of copied rows.</summary>
    public UInt128 Fingerprint()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(BitConverter.GetBytes(Partition.Length));
        hash.AppendData(Partition.Span);
        hash.AppendData(Clustering.Span);
        Span<byte> result = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(result);
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(result);
    }
}
