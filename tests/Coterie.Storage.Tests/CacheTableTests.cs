using Coterie.Storage.Cache;

namespace Coterie.Storage.Tests;

public sealed class CacheTableTests
{
    private const int Keys = 200;

    /// <param name="hashes">The number of distinct hashes. They belong to the last slots, so that probes wrap around.</param>
    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    [InlineData(1_000)]
    public void Colliding_keys_are_found_until_they_are_removed(int hashes)
    {
        var (table, random, positions) = (new CacheTable(1 << 20), new Random(hashes), Enumerable.Repeat(-1, Keys).ToArray());
        var hashOf = Array.ConvertAll(positions, _ => ulong.MaxValue - (ulong)random.Next(hashes));
        for (var step = 0; step < 1_000; step++)
        {
            var key = (byte)random.Next(Keys);
            if (positions[key] >= 0)
            {
                table.Unlink(positions[key]);
                positions[key] = -1;
            }
            else
            {
                table.Allocate(hashOf[key], [key], CacheEntry.BytesFor(keyLength: 1, valueLength: 0));
                positions[key] = table.Find(hashOf[key], [key]);
                Assert.Equal([key], table[positions[key]].Key.ToArray());
            }

            Assert.Equal(positions, hashOf.Select((hash, other) => table.Find(hash, [(byte)other])));
        }
    }
}
