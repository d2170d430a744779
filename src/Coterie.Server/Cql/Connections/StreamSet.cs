namespace Coterie.Server.Cql.Connections;

/// <summary>
/// A bit set of a connection's stream ids in flight. It grows only to the largest id used, so an idle connection costs nothing. Not
/// thread-safe: the connection synchronizes access.
/// </summary>
internal sealed class StreamSet
{
    private ulong[] _words = [];

    /// <summary>Returns false if the stream id is already in use.</summary>
    public bool TryAdd(short stream)
    {
        var word = stream >> 6;
        if (word >= _words.Length)
        {
            Array.Resize(ref _words, Math.Min((short.MaxValue + 1) >> 6, Math.Max(word + 1, 2 * _words.Length)));
        }

        var bit = 1UL << (stream & 63);
        if ((_words[word] & bit) != 0)
        {
            return false;
        }

        _words[word] |= bit;
        return true;
    }

    public void Remove(short stream) => _words[stream >> 6] &= ~(1UL << (stream & 63));
}
