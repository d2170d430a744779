using System.Buffers;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A reusable buffer for one statement's writes to the elements of one collection. The writes are sorted by key and deduplicated. They share one
/// timestamp, so among writes to one key a deletion wins, or else the greatest value (<see cref="Model.Rows.CellOrder"/>).</summary>
internal sealed class ElementBuffer : IComparer<ElementBuffer.Element>
{
    private ArrayBufferWriter<byte> _bytes = new(512);
    private Element[] _elements = new Element[16];
    private CqlType? _keyType;

    public int Count { get; private set; }

    public int Capacity => _bytes.Capacity + (_elements.Length * 32);

    /// <param name="keyType">The type by which the next keys are converted to <see cref="ElementKeys"/>; null if they need not be.</param>
    public void Clear(CqlType? keyType = null)
    {
        _keyType = keyType;
        _bytes.ResetWrittenCount();
        Count = 0;
    }

    /// <exception cref="CqlInvalidException">The key is over the limit.</exception>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeletion)
    {
        key = _keyType is null ? key : ElementKeys.Of(_keyType, key);
        if (key.Length > Limits.ElementKeyBytesMax)
        {
            throw new CqlInvalidException($"A set's element or a map's key of {key.Length} bytes is over the limit of {Limits.ElementKeyBytesMax}");
        }

        if (Count == _elements.Length)
        {
            Array.Resize(ref _elements, Count * 2);
        }

        var keyStart = _bytes.WrittenCount;
        _bytes.Write(key);
        _bytes.Write(value);
        _elements[Count] = new Element(keyStart, key.Length, value.Length, isDeletion);
        Count++;
    }

    public ReadOnlySpan<byte> Key(int index) => _bytes.WrittenSpan.Slice(_elements[index].Start, _elements[index].KeyLength);

    public ReadOnlySpan<byte> Value(int index) =>
        _bytes.WrittenSpan.Slice(_elements[index].Start + _elements[index].KeyLength, _elements[index].ValueLength);

    public bool IsDeletion(int index) => _elements[index].IsDeletion;

    /// <summary>Sorts by key bytes and drops all but one of equal keys.</summary>
    public void Normalize()
    {
        if (IsNormal())
        {
            return;
        }

        Array.Sort(_elements, 0, Count, this);
        var kept = 0;
        for (var i = 0; i < Count; i++)
        {
            if (i + 1 == Count || !Key(i).SequenceEqual(Key(i + 1)))
            {
                _elements[kept++] = _elements[i];
            }
        }

        Count = kept;
    }

    /// <summary>Whether the keys are already sorted and distinct. They usually are, which avoids the allocation in Array.Sort.</summary>
    private bool IsNormal()
    {
        for (var i = 1; i < Count; i++)
        {
            if (Key(i - 1).SequenceCompareTo(Key(i)) >= 0)
            {
                return false;
            }
        }

        return true;
    }

    int IComparer<Element>.Compare(Element x, Element y)
    {
        var bytes = _bytes.WrittenSpan;
        var byKey = bytes.Slice(x.Start, x.KeyLength).SequenceCompareTo(bytes.Slice(y.Start, y.KeyLength));
        return byKey != 0 ? byKey
            : x.IsDeletion != y.IsDeletion ? x.IsDeletion.CompareTo(y.IsDeletion)
            : bytes.Slice(x.Start + x.KeyLength, x.ValueLength).SequenceCompareTo(bytes.Slice(y.Start + y.KeyLength, y.ValueLength));
    }

    internal readonly record struct Element(int Start, int KeyLength, int ValueLength, bool IsDeletion);
}
