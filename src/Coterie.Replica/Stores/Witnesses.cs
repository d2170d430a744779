using Coterie.Cluster.Membership;

namespace Coterie.Replica.Stores;

/// <summary>
/// Tracks which witnesses this node has asked about its store, and which have recorded its start. Pure, and not thread-safe.
/// </summary>
/// <param name="isStoreNew">If true, the witnesses are asked too, but nothing waits for their answers.</param>
internal sealed class Witnesses(bool isStoreNew)
{
    private readonly Dictionary<NodeId, Witness> _all = [];

    /// <summary>
    /// True during the first round of requests, which lasts until each initial witness has answered or its request has failed.
    /// </summary>
    public bool IsInFirstRound { get; private set; } = !isStoreNew;

    /// <summary>Whether witnesses are to record this start.</summary>
    public bool Records { get; set; }

    /// <summary>Whether the store is held until the witnesses' answers change. All of them are then asked again and again.</summary>
    public bool IsDisputed { get; set; }

    /// <summary>The witnesses that remember a later state of this store, although that has not proved it old.</summary>
    public IEnumerable<NodeId> Accusers => _all.Where(static pair => pair.Value.Accuses).Select(static pair => pair.Key);

    public Testimony Testimony => new(
        Accusers.Cast<NodeId?>().FirstOrDefault(),
        Accusers.Where(node => _all[node].Last is not { Serves: false, IsInDoubt: true, IsChecking: false })
            .Cast<NodeId?>().FirstOrDefault(),
        _all.Values.Any(static witness => witness is { Accuses: false, HasFailed: false, Last.Serves: true }));

    /// <summary>The witnesses with which no data and no votes may be exchanged yet.</summary>
    public HashSet<NodeId> Closed => [.. _all.Where(static pair => pair.Value.IsClosed).Select(static pair => pair.Key)];

    /// <summary>Whether this node and each witness that answers have finished checking each other.</summary>
    public bool AreAllSettled =>
        !IsInFirstRound && _all.Values.All(witness => witness.HasFailed || (IsSettled(witness) && !witness.Last.IsChecking));

    /// <summary>Sets the witnesses.</summary>
    /// <param name="hasWorkedWith">
    /// Whether a member was already known. If such a member becomes a witness only now, traffic with it continues
    /// without waiting for its answer.
    /// </param>
    public void Follow(IReadOnlySet<NodeId> watched, Func<NodeId, bool> hasWorkedWith)
    {
        foreach (var former in _all.Keys.Where(node => !watched.Contains(node)).ToList())
        {
            _all.Remove(former);
        }

        foreach (var node in watched)
        {
            _all.TryAdd(node, new Witness { IsClosed = !isStoreNew && !hasWorkedWith(node) });
        }

        EndFirstRound();
    }

    public bool HasAnswered(NodeId node) => _all.GetValueOrDefault(node) is { HasAnswered: true };

    public bool IsClosedTo(NodeId node) => IsInFirstRound || _all.GetValueOrDefault(node) is { IsClosed: true };

    /// <summary>Whether this node has yet to finish checking its store with the given node.</summary>
    public bool IsChecking(NodeId node) => IsInFirstRound || (_all.GetValueOrDefault(node) is { } witness && !IsSettled(witness));

    /// <summary>Whether the given node may yet turn out to be an accuser.</summary>
    public bool AwaitsAnswerOf(NodeId node) =>
        IsInFirstRound || _all.GetValueOrDefault(node) is { HasAnswered: false } or { IsOutdated: true };

    /// <summary>Makes the next request to a witness due at once, because it is known to be up.</summary>
    /// <param name="mayHaveForgotten">Whether it may have restarted, and so have lost its store.</param>
    public void Hurry(NodeId node, bool mayHaveForgotten)
    {
        if (_all.GetValueOrDefault(node) is { } witness)
        {
            witness.RetryAt = TimeSpan.Zero;
            witness.IsOutdated |= mayHaveForgotten;
        }
    }

    /// <summary>Returns the requests that are due, and counts them as sent.</summary>
    /// <param name="isStarting">Whether to ask again while a witness is still checking its own store.</param>
    public List<(NodeId Witness, PositionRequest Request)> TakeDue(TimeSpan now, StorePosition own, bool isStarting)
    {
        var due = new List<(NodeId, PositionRequest)>();
        foreach (var (node, witness) in _all.Where(pair => IsToBeAsked(pair.Value, isStarting) && DueAt(pair.Value) <= now))
        {
            var mayRecord = MayRecord(witness);
            due.Add((node, new PositionRequest(mayRecord ? own : StorePosition.None, witness.CheckedStart, default)));
            (witness.IsAwaited, witness.WasToRecord, witness.RetryAt) = (true, mayRecord, TimeSpan.MaxValue);
        }

        return due;
    }

    /// <summary>When the next request is due; null if none is needed.</summary>
    public TimeSpan? NextDue(bool isStarting) =>
        _all.Values.Where(witness => IsToBeAsked(witness, isStarting)).Min(witness => (TimeSpan?)DueAt(witness));

    /// <summary>Takes the outcome of a request.</summary>
    /// <param name="answer">An answer that does not prove the store old; null if the request failed.</param>
    /// <param name="accuses">Whether the answer has a later state of the store.</param>
    /// <param name="retryAt">When to repeat the request, if it has not settled everything.</param>
    public void Complete(NodeId node, PositionAnswer? answer, bool accuses, StoreProgress own, TimeSpan retryAt)
    {
        if (_all.GetValueOrDefault(node) is not { } witness)
        {
            return;
        }

        (witness.IsAwaited, witness.HasFailed) = (false, answer is null);
        witness.RetryAt = retryAt < witness.RetryAt ? retryAt : witness.RetryAt;
        if (answer is { } given)
        {
            (witness.HasAnswered, witness.IsOutdated, witness.Last) = (true, false, given);
            (witness.Accuses, witness.IsClosed) = (accuses, accuses);
            witness.HasRecorded = witness.CheckedStart == own.Start;
        }

        EndFirstRound();
    }

    private bool IsSettled(Witness witness) =>
        witness is { HasAnswered: true, IsOutdated: false } && (witness.HasRecorded || witness.Accuses || !Records);

    private bool IsToBeAsked(Witness witness, bool isStarting) =>
        !witness.IsAwaited && !(IsInFirstRound && witness is { HasAnswered: true, Accuses: false })
        && (!IsSettled(witness) || witness.Accuses || IsDisputed || (isStarting && witness.Last.IsChecking));

    /// <summary>A record would replace an accuser's evidence, so it gets none.</summary>
    private bool MayRecord(Witness witness) => Records && witness is { HasAnswered: true, Accuses: false };

    /// <summary>
    /// Returns when the next request to the witness is due. The first request to record this start is due at
    /// once, because it is not a retry.
    /// </summary>
    private TimeSpan DueAt(Witness witness) => MayRecord(witness) && !witness.WasToRecord ? TimeSpan.Zero : witness.RetryAt;

    private void EndFirstRound() => IsInFirstRound &= !_all.Values.All(static witness => witness.HasAnswered || witness.HasFailed);

    private sealed class Witness
    {
        public bool IsClosed { get; set; }

        /// <summary>Whether a request is on its way.</summary>
        public bool IsAwaited { get; set; }

        /// <summary>Whether the last request asked this witness to record the store's position.</summary>
        public bool WasToRecord { get; set; }

        /// <summary>Whether the last request got no answer.</summary>
        public bool HasFailed { get; set; }

        public bool HasAnswered { get; set; }

        public bool HasRecorded { get; set; }

        /// <summary>Whether the witness may have restarted since its last answer, perhaps with another store.</summary>
        public bool IsOutdated { get; set; }

        public bool Accuses { get; set; }

        public PositionAnswer Last { get; set; }

        public long CheckedStart => Last.Remembered.Progress.Start;

        public TimeSpan RetryAt { get; set; }
    }
}
