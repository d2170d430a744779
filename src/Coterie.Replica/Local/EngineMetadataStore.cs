using Coterie.Cluster.Metadata;
using Coterie.Model.Formats;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Local;

/// <summary>Stores the metadata log and its Paxos promises and accepted values in the storage engine, through the shared writer.</summary>
public sealed class EngineMetadataStore(IStorageEngine engine, IStorageWriter writer, Func<FormatLevel, FormatLevel?, Task> raiseFormat) : IMetadataStore
{
    private readonly LocalArea _area = new(engine, writer, "metadata/");

    public byte[]? Get(string key) => _area.Get(key);

    public Task PutAsync(string key, ReadOnlyMemory<byte> value) => _area.PutAsync(key, value);

    public Task ReplaceAsync(string key, ReadOnlyMemory<byte> value, IReadOnlyList<string> deleted) => _area.ReplaceAsync(key, value, deleted);

    public async Task PrepareAsync(FormatLevel level, FormatLevel? from)
    {
        try
        {
            await raiseFormat(level, from);
        }
        catch (Exception problem) when (problem is StorageFullException or StorageFailedException)
        {
            throw new IOException($"The store cannot be raised to format level {level}: {problem.Message}", problem);
        }
    }
}
