using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;

namespace Coterie.Host.Tests.ObjectStores;

public sealed class DirectoryStoreTests : ObjectStoreContract, IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("coterie-objects-");

    private protected override IObjectStore Store => new DirectoryStore(_root.FullName);

    private protected override IObjectStore Missing => new DirectoryStore(Path.Join(_root.FullName, "missing"));

    public void Dispose() => _root.Delete(recursive: true);
}
