using Coterie.Model.Pooling;

namespace Coterie.Storage.Cache;

/// <summary>Extracts the part of a cached row that a reader needs, in place, so that a large row need not be copied.</summary>
public interface IRowSelector
{
    /// <summary>Appends the needed part, under the shard's lock. Returns false, appending nothing, if the whole row is needed.</summary>
    /// <param name="since">Small writes to the row that are not merged into it yet; empty if there are none.</param>
    bool TrySelect(ReadOnlySpan<byte> row, ReadOnlySpan<byte> since, PooledBuffer destination);
}
