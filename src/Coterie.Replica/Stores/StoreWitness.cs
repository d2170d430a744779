using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;
using Coterie.Model.Wire;
using Coterie.Replica.Local;

namespace Coterie.Replica.Stores;

/// <summary>
/// This node's role as a witness: it remembers the positions of other members' stores, and tells each member its own on request. A new
/// start is stored before it is confirmed, and counts are stored in the background. Register it for <see cref="Verb.StorePosition"/>.
/// </summary>
/// <param name="own">Supplies the state of this node's own store, which each answer includes.</param>
public sealed class StoreWitness(LocalState state, IMetadataView metadata, OldStoreWatch own) : BackgroundLoop, IRequestHandler
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(15);

    private readonly TrackedLock _lock = new();
    private RememberedStores _stores = new();
    private Task _savingStart = Task.CompletedTask;
    private volatile ImmutableHashSet<NodeId> _standIns = [];

    /// <summary>The members whose store is a <see cref="StandIn"/>.</summary>
    public ImmutableHashSet<NodeId> StandIns => _standIns;

    /// <summary>Reads the stored positions. Call it before the node listens.</summary>
    /// <exception cref="MalformedDataException">They are corrupt.</exception>
    public void Load(OwnStore store)
    {
        _stores = store.ReadPeers();
        _standIns = [.. _stores.StandIns];
    }

    /// <summary>Takes the count from a member's heartbeat.</summary>
    public void Hear(NodeId member, StoreProgress progress)
    {
        using (_lock.Enter())
        {
            _stores.Hear(member, progress);
        }
    }

    public void Handle(in Request request)
    {
        var asked = PositionRequest.Read(request.Body);
        if (own.Hold is { Kind: not StoreHoldKind.Disputed })
        {
            // The testimony of an old or abandoned store does not count, so the asking node must see it as one that is down.
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        var current = metadata.Current;
        var mayRecord = current.FormatLevel >= StorePosition.Since && current.Nodes.ContainsKey(request.From);
        PositionAnswer answer;
        Task saved;
        using (_lock.Enter())
        {
            if (mayRecord && _stores.TryRecord(request.From, asked))
            {
                _savingStart = SaveAsync();
            }

            answer = _stores.Of(request.From);
            saved = asked.Position == StorePosition.None ? Task.CompletedTask : _savingStart;
        }

        var isSound = asked.FoundOldBy != default && own.IsSoundFor(asked.FoundOldBy);
        _ = ReplyAsync(request.Reply, saved, own.AddOwnState(answer, request.From) with { IsSound = isSound });
    }

    protected override async Task RunAsync()
    {
        while (!Stopping.IsCancellationRequested)
        {
            await WaitAsync(SaveInterval);
            Task saved;
            using (_lock.Enter())
            {
                saved = _stores.HasChanged ? SaveAsync() : Task.CompletedTask;
            }

            await saved;
        }
    }

    private static async Task ReplyAsync(ReplyTo reply, Task saved, PositionAnswer answer)
    {
        await saved;
        reply.Send(ReplyStatus.Ok, answer.ToBytes());
    }

    /// <summary>Stores all positions. Call it under the lock, so that the writes are queued in order.</summary>
    private async Task SaveAsync()
    {
        _stores.KeepOnly(metadata.Current.Nodes.ContainsKey);
        _stores.HasChanged = false;
        _standIns = [.. _stores.StandIns];
        try
        {
            await state.SetRememberedStoresAsync(_stores.ToBytes());
        }
        catch (IOException)
        {
            // The positions are still in memory, and the next count that is heard causes another attempt.
        }
    }
}
