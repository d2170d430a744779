using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Threading;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// The entries that this node knows to be decided, and the metadata that they add up to. An entry is durable before it is applied, so
/// what this node has shown to anyone it still knows after a crash.
/// </summary>
/// <remarks>
/// Invariants: the store holds the entries from <see cref="_firstKept"/> to <c>Current.Epoch</c> without a gap, and a snapshot of an epoch before or among them if
/// that is not the first; <see cref="Current"/> is what they give when applied in order. One entry is learned at a time.
/// </remarks>
internal sealed class MetadataLog : IMetadataView, IDisposable
{
    private readonly NodeId _self;
    private readonly IMetadataStore _store;
    private readonly MetadataLogOptions _options;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly SemaphoreSlim _preparing = new(1, 1);
    private volatile ClusterMetadata _current;
    private volatile AwaitedEntry? _awaited;

    /// <summary>Changed by who has the turn.</summary>
    private Epoch _firstKept = Epoch.Zero.Next;

    /// <summary>The entry for which the store was last made to have a later format level. Changed by who prepares.</summary>
    private Epoch _prepared;

    /// <param name="self">This node: a cluster that is formed without it is none of its business.</param>
    /// <param name="beforeFormation">The value at epoch 0: nothing but the voters of the first entry.</param>
    /// <exception cref="MalformedDataException">An entry in the store is damaged; the message names it.</exception>
    public MetadataLog(NodeId self, IMetadataStore store, ClusterMetadata beforeFormation, MetadataLogOptions options)
    {
        _self = self;
        _store = store;
        _options = options;
        _current = beforeFormation;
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

        _prepared = HasAcceptedLaterLevel(_current.Epoch.Next) ? _current.Epoch.Next : Epoch.Zero;
    }

    public ClusterMetadata Current => _current;

    public event Action<ClusterMetadata, ClusterMetadata>? Changed;

    /// <summary>This node must stop: two different entries for one epoch, so that agreement is broken, or a format that its program cannot read.</summary>
    public event Action<Exception>? Broken;

    /// <summary>The decided entry of an epoch, or null: not known here, or not kept any more.</summary>
    public byte[]? Entry(Epoch epoch) => _store.Get($"log/{epoch}");

    /// <summary>From now on looks out for the entry with this id, whoever brings it. One at a time.</summary>
    public AwaitedEntry Await(Guid id) => _awaited = new AwaitedEntry(id);

    public void Forget(AwaitedEntry awaited) => Interlocked.CompareExchange(ref _awaited, null, awaited);

    /// <summary>
    /// Takes a decided entry: makes it durable, applies it, tells who listens. An epoch that is applied already is left alone; false if
    /// the entries between are missing, or form a cluster without this node.
    /// </summary>
    /// <exception cref="MalformedDataException">Not an entry; nothing was done.</exception>
    /// <exception cref="IOException">It could not be made durable; nothing was applied.</exception>
    public async Task<bool> LearnAsync(Epoch epoch, ReadOnlyMemory<byte> encoded)
    {
        var entry = LogEntry.Read(encoded.Span);
        await _turn.WaitAsync();
        try
        {
            if (epoch <= _current.Epoch)
            {
                CheckAgreement(epoch, encoded.Span);
                return true;
            }

            if (entry.Change is TakeOver taking && !taking.Gone.Contains(_self) && (epoch == TakeOver.VotedAfter(_current.Epoch) || epoch == taking.EpochAfter(_current.Epoch.Next)))
            {
                // Nobody has the entries between, so what it gives is kept in its place.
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
            Apply(entry);
            await TryShortenAsync();
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Takes the metadata of a later epoch whose entries nobody keeps any more. False: it is not later, or of a cluster without this node.
    /// </summary>
    /// <exception cref="IOException">It could not be made durable; nothing was applied.</exception>
    public async Task<bool> JumpAsync(ClusterMetadata metadata)
    {
        await _turn.WaitAsync();
        try
        {
            var before = _current;
            if (metadata.Epoch > before.Epoch && before.Nodes.ContainsKey(_self) && metadata.ClusterId == before.ClusterId && HasGone(metadata, before.Epoch))
            {
                Broken?.Invoke(new LeftClusterException());
                return false;
            }

            if (metadata.Epoch <= before.Epoch || !metadata.Nodes.ContainsKey(_self) || (before.IsFormed && before.ClusterId != metadata.ClusterId))
            {
                return false;
            }

            await PrepareAsync(metadata.FormatLevel);
            await ReplaceAsync(new MetadataSnapshot(metadata.Epoch.Next, metadata), before.Epoch.Next);
            _awaited?.PassOver();
            _current = metadata;
            LockOrder.CheckNoneHeld();
            Changed?.Invoke(before, metadata);
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Called before an entry is stored, decided or not: the store must be of the level that the entry belongs to.</summary>
    /// <exception cref="IOException">The store could not be made so.</exception>
    public Task PrepareFor(MetadataChange change) => change switch
    {
        RaiseFormatLevel raise => PrepareAsync(raise.Level),
        FormCluster form => PrepareAsync(form.FormatLevel),
        _ => Task.CompletedTask,
    };

    public void Dispose()
    {
        _turn.Dispose();
        _preparing.Dispose();
    }

    /// <summary>Before a restart this node has accepted an entry that belongs to a later level, and nobody knows yet whether it is decided.</summary>
    private bool HasAcceptedLaterLevel(Epoch epoch) =>
        DurableAcceptor.Load(_store, InstanceKey.Of(epoch)) is { Value.IsEmpty: false } state
        && LogEntry.Read(state.Value.Span).Change is RaiseFormatLevel or FormCluster;

    /// <summary>Who was left behind when others took over goes at once: it may know of changes that they have never heard of.</summary>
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

    /// <summary>Once in a while: a program of before level 1 would look for the first entry, so the log stays whole until then.</summary>
    private async Task TryShortenAsync()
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
            // Nothing is lost by a log that is longer: the next entry tries again.
        }
    }

    /// <summary>The snapshot takes the place of the entries before the first that it keeps, and of what was voted on them, as one write.</summary>
    /// <param name="snapshot">To be kept.</param>
    /// <param name="last">Behind this epoch there is nothing.</param>
    private async Task ReplaceAsync(MetadataSnapshot snapshot, Epoch last)
    {
        var dropped = new List<string>();
        for (var epoch = _firstKept; epoch < snapshot.FirstKept && epoch <= last; epoch = epoch.Next)
        {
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

    /// <summary>An entry that this node has proposed. Its outcome is there as soon as it has been applied, whoever had it decided.</summary>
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

        /// <summary>
        /// It may have been among entries that this node has jumped over. It must not be proposed again: a TRUNCATE would run twice.
        /// </summary>
        public bool IsUnknown => _isUnknown;

        /// <summary>A voter may accept it from now on, and someone else have it decided.</summary>
        public void Offer() => _wasOffered = true;

        public void PassOver() => _isUnknown |= _wasOffered;
    }
}
