using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Adds persistence to <see cref="Acceptor"/>: loads an instance's state, runs one step, and makes the new state durable before replying.
/// Steps run one at a time. If the store fails, no reply is sent, so either the old or the new state is safe.
/// </summary>
internal sealed class DurableAcceptor(IMetadataStore store) : IDisposable
{
    private readonly SemaphoreSlim _mutex = new(1, 1);

    /// <exception cref="IOException">The promise could not be made durable; the caller must not reply.</exception>
    public async Task<PrepareReply> PrepareAsync(InstanceKey instance, Ballot ballot)
    {
        await _mutex.WaitAsync();
        try
        {
            var before = Load(store, instance);
            var (after, reply) = Acceptor.Prepare(before, ballot);
            await SaveAsync(instance, before, after);
            return reply;
        }
        finally
        {
            _mutex.Release();
        }
    }

    /// <exception cref="IOException">The value could not be made durable; the caller must not reply.</exception>
    public async Task<AcceptReply> AcceptAsync(InstanceKey instance, Ballot ballot, ReadOnlyMemory<byte> value)
    {
        await _mutex.WaitAsync();
        try
        {
            var before = Load(store, instance);
            var (after, reply) = Acceptor.Accept(before, ballot, value);
            await SaveAsync(instance, before, after);
            return reply;
        }
        finally
        {
            _mutex.Release();
        }
    }

    public void Dispose() => _mutex.Dispose();

    /// <summary>Loads an instance's durable promise and accepted value.</summary>
    internal static AcceptorState Load(IMetadataStore store, InstanceKey instance) => store.Get(StoreKey(instance)) is { } bytes ? AcceptorState.Read(bytes) : AcceptorState.Initial;

    private Task SaveAsync(InstanceKey instance, AcceptorState before, AcceptorState after)
    {
        // A duplicate message changes nothing, and unchanged state is already durable. Comparing ballots is enough: each has one value.
        var unchanged = before.Promised == after.Promised && before.Accepted == after.Accepted;
        return unchanged ? Task.CompletedTask : store.PutAsync(StoreKey(instance), after.ToBytes());
    }

    internal static string StoreKey(InstanceKey instance) => $"paxos/{instance.Name}";
}

/// <summary>Identifies one Paxos instance, such as an epoch of the metadata log. Instances are independent.</summary>
internal readonly record struct InstanceKey(string Name)
{
    /// <summary>The instance that decides the metadata log entry for this epoch.</summary>
    public static InstanceKey Of(Epoch epoch) => new(epoch.ToString());

    public override string ToString() => Name;
}
