using Coterie.Model.Time;
using Coterie.Replica.Merkle;
using Coterie.Storage;

namespace Coterie.Replica.Tests;

internal static class LeafReadings
{
    extension(LeafReading)
    {
        /// <summary>Hashes the rows of a key range.</summary>
        public static LeafReading Of(IStorageReader store, byte[] start, byte[] end, CreationTime now, long costMax)
        {
            using var rows = StoredRows.Scan(store, start, end);
            return LeafReading.Of(rows, start, now, costMax);
        }
    }
}
