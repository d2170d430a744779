using Coterie.Contracts;
using Coterie.Model.Formats;
using Coterie.Storage.Memory;

namespace Coterie.Storage.Tests;

public sealed class MemoryEngineContract : FormatContract
{
    protected override IEngineHome MakeHome() => new Store();

    private sealed class Store : IEngineHome
    {
        private readonly MemoryDisk _disk = new();

        public IStorageEngine Open(RowMergeFunction merge, FormatLevel? newestFormat) =>
            new MemoryEngine(_disk, TimeProvider.System, () => TimeSpan.Zero, merge, newestFormat);

        public void NoteSynced()
        {
            // The memory disk tracks syncs itself.
        }

        public IEngineHome AfterKill()
        {
            _disk.Crash(new Random(1), isMachineDown: false);
            return this;
        }

        public IEngineHome AfterPowerLoss(Random random)
        {
            _disk.Crash(random);
            return this;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
