using System.IO.Hashing;

namespace Coterie.Replica.Indexes;

/// <summary>Records the index entries written during a sweep step, since a stale entry may become live again. Writer loop only.</summary>
internal sealed class EntryWatch
{
    private const int EntriesMax = 100_000;

    private readonly HashSet<ulong> _written = [];

    public void Add(ReadOnlySpan<byte> entry)
    {
        if (_written.Count <= EntriesMax)
        {
            _written.Add(XxHash3.HashToUInt64(entry));
        }
    }

    /// <summary>Whether the entry may have been written. Always true once the set has overflowed.</summary>
    public bool MayContain(ReadOnlySpan<byte> entry) => _written.Count > EntriesMax || _written.Contains(XxHash3.HashToUInt64(entry));
}
