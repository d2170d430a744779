namespace Coterie.Model.Keys;

/// <summary>Compares byte arrays in the storage engine's key order.</summary>
public static class ByteOrder
{
    public static Comparer<byte[]> Instance { get; } = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));
}
