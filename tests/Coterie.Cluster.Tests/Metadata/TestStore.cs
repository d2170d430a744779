using Coterie.Cluster.Metadata;
using Coterie.Model.Formats;

namespace Coterie.Cluster.Tests.Metadata;

internal sealed class TestStore : IMetadataStore
{
    private readonly Dictionary<string, byte[]> _values = [];

    public IEnumerable<string> Keys => _values.Keys;

    public FormatLevel Level { get; private set; }

    /// <summary>How many rollback copies of the store were made.</summary>
    public int Kept { get; private set; }

    public bool Refuses { get; set; }

    public bool IsFull { get; set; }

    public byte[]? Get(string key) => _values.GetValueOrDefault(key);

    public Task PutAsync(string key, ReadOnlyMemory<byte> value)
    {
        if (IsFull)
        {
            throw new IOException("no space");
        }

        _values[key] = value.ToArray();
        return Task.CompletedTask;
    }

    public Task ReplaceAsync(string key, ReadOnlyMemory<byte> value, IReadOnlyList<string> deleted)
    {
        foreach (var one in deleted)
        {
            _values.Remove(one);
        }

        return PutAsync(key, value);
    }

    public Task PrepareAsync(FormatLevel level, FormatLevel? from)
    {
        if (Refuses)
        {
            throw new IOException("no space");
        }

        Level = level;
        Kept += from is null ? 0 : 1;
        return Task.CompletedTask;
    }
}
