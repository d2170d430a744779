using Coterie.Storage;
using Xunit;

namespace Coterie.Contracts;

/// <summary>Extends the engine contract with tests of which commits, synced and unsynced, survive a killed process or a power loss.</summary>
public abstract class DurableEngineContract : EngineContract
{
    [Fact]
    public async Task Unsynced_writes_are_readable_and_survive_a_process_kill()
    {
        await CommitAsync(batch => Put(batch, "a"));
        await CommitAsync(batch => Put(batch, "b"), isSynced: false);
        await CommitAsync(batch => batch.Merge(StorageArea.Data, "b"u8, "a"u8), isSynced: false);
        Assert.Equal(["a=a", "b=ab"], Scan(StorageArea.Data, "", "z"));
        await OpenAsync(Home.AfterKill());
        Assert.Equal(["a=a", "b=ab"], Scan(StorageArea.Data, "", "z"));
    }

    [Fact]
    public async Task A_power_loss_loses_only_a_suffix_of_the_unsynced_writes()
    {
        const int Synced = 20;
        const int Unsynced = 30;
        const int ValueBytes = 3_000;
        for (var seed = 0; seed < 12; seed++)
        {
            await OpenAsync(MakeHome());
            for (var i = 0; i < Synced + Unsynced; i++)
            {
                // A synced commit also syncs all earlier ones.
                await CommitAsync(batch => batch.Put(StorageArea.Data, [(byte)i], new byte[ValueBytes]), isSynced: i == Synced - 1);
                if (i == Synced - 1)
                {
                    Home.NoteSynced();
                }
            }

            await OpenAsync(Home.AfterPowerLoss(new Random(seed)));
            var kept = KeysOf(StorageArea.Data);
            Assert.InRange(kept.Count, Synced, Synced + Unsynced);
            Assert.Equal(Enumerable.Range(0, kept.Count), kept.Select(static key => (int)key));

            // The engine stays usable, and new commits are durable.
            await CommitAsync(batch => batch.Put(StorageArea.Data, [0xF0], [1]));
            await ReopenAsync();
            Assert.Equal(kept.Count + 1, KeysOf(StorageArea.Data).Count);
        }
    }

    [Fact]
    public async Task An_empty_batch_syncs_earlier_commits()
    {
        for (var seed = 0; seed < 5; seed++)
        {
            await OpenAsync(MakeHome());
            await CommitAsync(batch => Put(batch, "a", "b"), isSynced: false);
            await CommitAsync(static _ => { });
            Home.NoteSynced();
            await CommitAsync(batch => Put(batch, "c"), isSynced: false);
            await OpenAsync(Home.AfterPowerLoss(new Random(seed)));
            Assert.Equal(["a=a", "b=b"], Scan(StorageArea.Data, "", "bz"));
        }
    }

    private List<byte> KeysOf(StorageArea area)
    {
        using var cursor = Engine.Scan(area, [], [0xFF], reverse: false);
        var keys = new List<byte>();
        while (cursor.MoveNext())
        {
            keys.Add(cursor.Key[0]);
        }

        return keys;
    }
}
