using System.Collections.Concurrent;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// The metadata log entries known to be decided, and the metadata that results from them. An entry is durable before it is applied, so
/// visible metadata survives a crash.
/// </summary>
/// <remarks>
/// Invariants: the store holds every entry from <see cref="_firstKept"/> to <c>Current.Epoch</c>. If earlier entries were dropped, it also
/// holds a snapshot from just before or within that span. <see cref="Current"/> is the result of applying them in order. Entries are
/// learned one at a time.
/// </remarks>
internal sealed class MetadataLog : IMetadataView, IDisposable
{
    private readonly NodeId _self;
    private readonly IMetadataStore _store;
    private readonly MetadataLogOptions _options;
    private readonly SemaphoreSlim _mutex = new(1, 1);
    private readonly SemaphoreSlim _preparing = new(1, 1);

    /// <summary>The ids of the stored entries. Handshakes compare them, and must not wait for the disk.</summary>
    private readonly ConcurrentDictionary<Epoch, Guid> _ids = new();
    private volatile ClusterMetadata _current;
    private volatile AwaitedEntry? _awaited;

    /// <summary>The oldest entry still stored. Written only under <c>_turn</c>.</summary>
    private Epoch _firstKept = Epoch.Zero.Next;

    /// <summary>The epoch for which the store was last prepared for a higher format level. Written only under <c>_preparing</c>.</summary>
    private Epoch _prepared;

    /// <param name="self">This node's id. A bootstrap entry that does not include it is ignored.</param>
    /// <param name="beforeBootstrap">The metadata at epoch 0, which contains only the voters of the first entry.</param>
    /// <exception cref="MalformedDataException">An entry in the store is damaged; the message names it.</exception>
    public MetadataLog(NodeId self, IMetadataStore store, ClusterMetadata beforeBootstrap, MetadataLogOptions options)
    {
        _self = self;
        _store = store;
        _options = options;
        _current = beforeBootstrap;
        if (store.Get(MetadataSnapshot.Key) is { } encoded)
        {
            (_firstKept, _current) = MetadataSnapshot.Read(encoded);
        }

        while (Entry(_current.Epoch.Next) is { } entry)
        {
            var epoch = _current.Epoch.Next;
            try
            {
                _current = MetadataTransition.Apply(_current, LogEntry.Read(entry).Change).Metadata;
            }
            catch (MalformedDataException problem)
            {
                throw new MalformedDataException($"entry {epoch} of the metadata log in this node's store: {problem.Message}");
            }
        }

        for (var epoch = _firstKept; epoch <= _current.Epoch; epoch = epoch.Next)
        {
            _ids[epoch] = Entry(epoch) is { } kept ? LogEntry.IdOf(kept) : Guid.Empty;
        }

        _prepared = HasAcceptedLaterLevel(_current.Epoch.Next) ? _current.Epoch.Next : Epoch.Zero;
    }

    public ClusterMetadata Current => _current;

    public event Action<ClusterMetadata, ClusterMetadata>? Changed;

    /// <summary>Raised when the node must stop, for example if an epoch has two different entries or the format level is too new.</summary>
    public event Action<Exception>? Broken;

    /// <summary>The decided entry of an epoch; null if it is unknown here or has been truncated.</summary>
    public byte[]? Entry(Epoch epoch) => _store.Get($"log/{epoch}");

    /// <inheritdoc cref="IEpochGate.EntryAt"/>
    public Guid IdAt(Epoch epoch) => _ids.GetValueOrDefault(epoch);

    /// <summary>Starts watching for the entry with this id, whichever node delivers it. Only one entry is watched at a time.</summary>
    public AwaitedEntry Await(Guid id) => _awaited = new AwaitedEntry(id);

    public void Forget(AwaitedEntry awaited) => Interlocked.CompareExchange(ref _awaited, null, awaited);

    /// <summary>
    /// Makes a decided entry durable, applies it and notifies listeners. Does nothing for an epoch already applied. Returns false if
    /// earlier entries are missing, or if the entry bootstraps a cluster without this node.
    /// </summary>
    /// <exception cref="MalformedDataException">The entry is malformed; nothing was changed.</exception>
    /// <exception cref="IOException">The entry could not be made durable; nothing was applied.</exception>
    public async Task<bool> LearnAsync(Epoch epoch, ReadOnlyMemory<byte> encoded)
    {
        var entry = LogEntry.Read(encoded.Span);
        await _mutex.WaitAsync();
        try
        {
            if (epoch <= _current.Epoch)
            {
                CheckAgreement(epoch, encoded.Span);
                return true;
            }

            if (entry.Change is TakeOver taking && !taking.Gone.Contains(_self) && (epoch == TakeOver.VotedAfter(_current.Epoch) || epoch == taking.EpochAfter(_current.Epoch.Next)))
            {
                // A takeover skips epochs that have no entries, so store a snapshot of its result instead.
                var after = MetadataTransition.Apply(_current, entry.Change).Metadata;
                await ReplaceAsync(new MetadataSnapshot(after.Epoch.Next, after), _current.Epoch.Next);
                Apply(entry);
                return true;
            }

            if (epoch > _current.Epoch.Next || (entry.Change is FormCluster form && !form.Nodes.Any(node => node.Id == _self)))
            {
                return false;
            }

            await PrepareFor(entry.Change);
            await _store.PutAsync($"log/{epoch}", encoded);
            _ids[epoch] = entry.Id;
            Apply(entry);
            await TryTruncateAsync();
            return true;
        }
        finally
        {
            _mutex.Release();
        }
    }

    /// <summary>
    /// Installs a snapshot of a later epoch whose entries are unavailable. Returns false if it is not later, or its cluster does not
    /// include this node.
    /// </summary>
    /// <exception cref="IOException">The snapshot could not be made durable; nothing was applied.</exception>
    public async Task<bool> JumpAsync(ClusterMetadata metadata)
    {
        await _mutex.WaitAsync();
        try
        {
            var before = _current;
            if (metadata.Epoch > before.Epoch && before.Nodes.ContainsKey(_self) && metadata.ClusterId == before.ClusterId && HasGone(metadata, before.Epoch))
            {
                Broken?.Invoke(new LeftClusterException());
                return false;
            }

            if (metadata.Epoch <= before.Epoch || !metadata.Nodes.ContainsKey(_self) || (before.IsBootstrapped && before.ClusterId != metadata.ClusterId))
            {
                return false;
            }

            await PrepareAsync(metadata.FormatLevel);
            await ReplaceAsync(new MetadataSnapshot(metadata.Epoch.Next, metadata), before.Epoch.Next);
            _awaited?.MarkSkipped();
            _current = metadata;
            LockOrder.CheckNoneHeld();
            Changed?.Invoke(before, metadata);
            return true;
        }
        finally
        {
            _mutex.Release();
        }
    }

    /// <summary>Raises the store to the format level that a change needs. Call before storing the entry, decided or not.</summary>
    /// <exception cref="IOException">The store could not be prepared.</exception>
    public Task PrepareFor(MetadataChange change) => change switch
    {
        RaiseFormatLevel raise => PrepareAsync(raise.Level),
        FormCluster form => PrepareAsync(form.FormatLevel),
        _ => Task.CompletedTask,
    };

    public void Dispose()
    {
        _mutex.Dispose();
        _preparing.Dispose();
    }

    /// <summary>Whether this node restarted with an accepted, still undecided entry that raises the format level.</summary>
    private bool HasAcceptedLaterLevel(Epoch epoch) =>
        DurableAcceptor.Load(_store, InstanceKey.Of(epoch)) is { Value.IsEmpty: false } state
        && LogEntry.Read(state.Value.Span).Change is RaiseFormatLevel or FormCluster;

    /// <summary>Whether the later metadata excludes this node. A node that a takeover declared gone must leave at once, because it may have applied changes
    /// that the other nodes never saw.</summary>
    private bool HasGone(ClusterMetadata later, Epoch before) =>
        !later.Nodes.ContainsKey(_self) || (later.Ring.Gone.Contains(_self) && TakeOver.IsBetween(before, later.Epoch));

    private async Task PrepareAsync(FormatLevel level)
    {
        if (level > _options.Program)
        {
            var unreadable = new UnreadableFormatException(level, _options.Program);
            Broken?.Invoke(unreadable);
            throw new IOException(unreadable.Message);
        }

        if (level <= _current.FormatLevel)
        {
            return;
        }

        await _preparing.WaitAsync();
        try
        {
            var metadata = _current;
            await _store.PrepareAsync(level, _prepared == metadata.Epoch.Next ? null : metadata.FormatLevel);
            _prepared = metadata.Epoch.Next;
        }
        finally
        {
            _preparing.Release();
        }
    }

    private void Apply(LogEntry entry)
    {
        var before = _current;
        var outcome = MetadataTransition.Apply(before, entry.Change);
        _current = outcome.Metadata;
        if (_awaited is { } awaited && awaited.Id == entry.Id)
        {
            awaited.Outcome = outcome;
        }

        LockOrder.CheckNoneHeld();
        Changed?.Invoke(before, outcome.Metadata);
    }

    /// <summary>Truncates the log from time to time. Does nothing at format level 0, whose programs expect the log's first entry to exist.</summary>
    private async Task TryTruncateAsync()
    {
        var current = _current;
        if (current.FormatLevel == FormatLevel.Zero || current.Epoch.Value - _firstKept.Value < 2L * _options.EntriesKept)
        {
            return;
        }

        try
        {
            await ReplaceAsync(new MetadataSnapshot(new Epoch(current.Epoch.Value - _options.EntriesKept + 1), current), current.Epoch);
        }
        catch (IOException)
        {
            // A failed truncation is harmless, and is retried after the next entry.
        }
    }

    /// <summary>Atomically stores the snapshot and deletes the entries that it replaces, along with their acceptor state.</summary>
    /// <param name="snapshot">The snapshot to store.</param>
    /// <param name="last">The last epoch for which anything may be stored.</param>
    private async Task ReplaceAsync(MetadataSnapshot snapshot, Epoch last)
    {
        var dropped = new List<string>();
        for (var epoch = _firstKept; epoch < snapshot.FirstKept && epoch <= last; epoch = epoch.Next)
        {
            _ids.TryRemove(epoch, out _);
            dropped.Add($"log/{epoch}");
            dropped.Add(DurableAcceptor.StoreKey(InstanceKey.Of(epoch)));
        }

        await _store.ReplaceAsync(MetadataSnapshot.Key, snapshot.ToBytes(), dropped);
        _firstKept = snapshot.FirstKept;
    }

    private void CheckAgreement(Epoch epoch, ReadOnlySpan<byte> encoded)
    {
        if (epoch >= _firstKept && !encoded.SequenceEqual(Entry(epoch)))
        {
            var broken = new BrokenInvariantException($"epoch {epoch} of the metadata log has one entry");
            Broken?.Invoke(broken);
            throw broken;
        }
    }

    /// <summary>An entry that this node proposed. Its outcome is set when it is applied, whichever node completed the decision.</summary>
    public sealed class AwaitedEntry(Guid id)
    {
        private volatile ChangeOutcome? _outcome;
        private volatile bool _wasOffered;
        private volatile bool _isUnknown;

        public Guid Id { get; } = id;

        public ChangeOutcome? Outcome
        {
            get => _outcome;
            set => _outcome = value;
        }

        /// <summary>Whether a snapshot may have skipped the entry. If so, do not propose it again: a TRUNCATE would run twice.</summary>
        public bool IsUnknown => _isUnknown;

        /// <summary>Records that a voter may have accepted the entry, so that another proposer could get it decided.</summary>
        public void Offer() => _wasOffered = true;

        public void MarkSkipped() => _isUnknown |= _wasOffered;
    }
}
