using System.Text;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: never persists node-local keys with this prefix, such as the clock ceiling or Paxos promises.</summary>
public sealed class ForgetfulEngine(IStorageEngine inner, string prefix) : WrappedEngine(inner)
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);

    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, item => item.Area != StorageArea.Local || !item.Key.StartsWith(_prefix));
}
