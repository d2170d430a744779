using System.Runtime.InteropServices;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Quorums;
using Coterie.Model.Consistency;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>
/// The state machine of one read round: which replicas are asked for data or a digest, which replace a failed or slow one, and when enough
/// replies match. Pure and reusable. Call Begin, any AddKnownResponse, Start, and then the event methods; after each, take the requests to
/// send and check the verdict.
/// </summary>
/// <remarks>
/// Invariants: until data arrives, at most one data request is outstanding, unless the read is slow. A replica counts once, however often
/// it is asked. Complete means that every digest received so far matched the data.
/// </remarks>
internal sealed class ReadCore
{
    private readonly ResponseTally _tally = new();
    private readonly List<SlotState> _slots = [];
    private readonly List<int> _ranked = [];
    private readonly List<ReplicaQuery> _asks = [];
    private ReadMode _mode;
    private int _dataOutstanding;
    private bool _slow;
    private bool _hasMoved;

    public ReadVerdict Verdict { get; private set; }

    /// <summary>The outcome, valid once the verdict is no longer Pending.</summary>
    public RequestOutcome Outcome { get; private set; }

    /// <summary>The slot of the first replica that returned data; -1 if none has.</summary>
    public int DataSlot { get; private set; }

    /// <summary>Whether replies are compared. If not, the data need not be hashed.</summary>
    public bool ComparesAnswers => _mode == ReadMode.DigestsOfAll || (_mode == ReadMode.Digests && _tally.Required > 1);

    /// <summary>Whether any two replies differ, including those that arrived after the verdict.</summary>
    public bool AnyDifference { get; private set; }

    /// <summary>Resets the state for a new round. Returns false if too few replicas are alive; nothing may be sent then.</summary>
    /// <param name="ranked">The slots of the live replicas, best first.</param>
    public bool Begin(
        ReplicaSet replicas,
        ReplicaRequirement requirement,
        ReadOnlySpan<bool> alive,
        ReadOnlySpan<int> ranked,
        ReadMode mode)
    {
        _tally.Begin(replicas, requirement, alive);
        _mode = mode;
        _dataOutstanding = 0;
        _slow = _hasMoved = AnyDifference = false;
        DataSlot = -1;
        _asks.Clear();
        _ranked.Clear();
        _ranked.AddRange(ranked);
        CollectionsMarshal.SetCount(_slots, replicas.Count);
        CollectionsMarshal.AsSpan(_slots).Clear();
        var unavailable = _tally.IsUnavailable(out var required, out var aliveCount);
        Verdict = unavailable ? ReadVerdict.Failed : ReadVerdict.Pending;
        Outcome = new RequestOutcome(RequestResult.Unavailable, required, aliveCount, 0, DataPresent: false);
        return !unavailable;
    }

    /// <summary>Counts a replica whose rows are known from an earlier round. Call it between Begin and Start.</summary>
    public void AddKnownResponse(int slot)
    {
        ref var state = ref Slot(slot);
        state.Answered = true;
        DataSlot = DataSlot < 0 ? slot : DataSlot;
        _tally.Acknowledge(slot);
    }

    /// <param name="oneMore">Whether to query one extra replica from the start (speculative_retry = ALWAYS).</param>
    public void Start(bool oneMore)
    {
        Span<int> chosen = stackalloc int[_tally.GroupCount];
        foreach (var slot in _ranked)
        {
            if ((_tally.TrySelect(slot, chosen) || _mode is ReadMode.DigestsOfAll or ReadMode.RowsOfAll) && !Slot(slot).Answered)
            {
                AskNow(slot);
            }
        }

        if (oneMore)
        {
            OnSlow();
        }

        Decide();
    }

    public bool TryTake(out ReplicaQuery ask)
    {
        if (_asks.Count == 0)
        {
            ask = default;
            return false;
        }

        ask = _asks[0];
        _asks.RemoveAt(0);
        return true;
    }

    public void OnAnswer(int slot, bool isData, UInt128 hash)
    {
        ref var state = ref Slot(slot);
        if (isData)
        {
            _dataOutstanding--;
            DataSlot = DataSlot < 0 ? slot : DataSlot;
        }

        if (!state.Answered)
        {
            state.Answered = true;
            state.Hash = hash;
            _tally.Acknowledge(slot);
        }
        else
        {
            // The replica was queried twice, and its data may have changed in between.
            AnyDifference |= state.Hash != hash;
            state.Hash = hash;
        }

        AnyDifference |= Differs();
        Decide();
    }

    /// <summary>Handles a failed request to a replica, and queries another one if possible.</summary>
    public void OnLost(int slot, bool wasForData, ReplyStatus status)
    {
        ref var state = ref Slot(slot);
        state.Lost = true;
        _dataOutstanding -= wasForData ? 1 : 0;
        _hasMoved |= status == ReplyStatus.Moved;
        if (!state.Answered)
        {
            if (status is ReplyStatus.Timeout or ReplyStatus.Unreachable or ReplyStatus.Lost)
            {
                _tally.Lose(slot);
            }
            else
            {
                _tally.Fail(slot, status == ReplyStatus.Overloaded);
            }
        }

        if (Verdict == ReadVerdict.Pending && !_tally.IsMet)
        {
            AskNext(slot);
        }

        Decide();
    }

    /// <summary>Speculative retry: queries one more replica, at most once per round. Returns false if it did not.</summary>
    public bool OnSlow()
    {
        if (_slow || Verdict != ReadVerdict.Pending)
        {
            return false;
        }

        _slow = true;
        return _tally.IsMet ? AskForDataAnywhere() : AskNext(-1) || (DataSlot < 0 && AskForDataAnywhere());
    }

    public bool HasAnswered(int slot) => Slot(slot).Answered && _tally.Counts(slot);

    private ref SlotState Slot(int slot) => ref CollectionsMarshal.AsSpan(_slots)[slot];

    private void AskNow(int slot)
    {
        // Request data only from a replica that counts toward the level: a LOCAL read must not wait for a remote replica.
        var forData = _mode is ReadMode.Rows or ReadMode.RowsOfAll || (DataSlot < 0 && _tally.Counts(slot) && (_dataOutstanding == 0 || _slow));
        _dataOutstanding += forData ? 1 : 0;
        ref var state = ref Slot(slot);
        state.Asked = true;
        state.AskedForData |= forData;
        _asks.Add(new ReplicaQuery(slot, forData));
    }

    /// <summary>Queries the best unused replica in place of slot <paramref name="instead"/> or, if that is -1, for any group short of replies.</summary>
    private bool AskNext(int instead)
    {
        foreach (var slot in _ranked)
        {
            if (!Slot(slot).Asked && !Slot(slot).Answered && _tally.Needs(slot) && (instead < 0 || _tally.SameGroup(slot, instead)))
            {
                AskNow(slot);
                return true;
            }
        }

        return false;
    }

    /// <summary>Requests data when only digests have arrived: from an unused replica, or else from one that sent a digest.</summary>
    private bool AskForDataAnywhere()
    {
        var found = -1;
        foreach (var slot in _ranked)
        {
            ref var state = ref Slot(slot);
            if (!_tally.Counts(slot) || state.Lost || state.AskedForData)
            {
                continue;
            }

            if (!state.Asked)
            {
                found = slot;
                break;
            }

            found = found < 0 && state.Answered ? slot : found;
        }

        if (found < 0)
        {
            return false;
        }

        ref var chosen = ref Slot(found);
        chosen.Asked = chosen.AskedForData = true;
        _dataOutstanding++;
        _asks.Add(new ReplicaQuery(found, true));
        return true;
    }

    private bool Differs()
    {
        if (!ComparesAnswers)
        {
            return false;
        }

        var first = -1;
        for (var slot = 0; slot < _slots.Count; slot++)
        {
            if (!Slot(slot).Answered)
            {
                continue;
            }

            if (first >= 0 && Slot(slot).Hash != Slot(first).Hash)
            {
                return true;
            }

            first = slot;
        }

        return false;
    }

    private RequestResult Refusal => _tally.Overloaded == _tally.Failed ? RequestResult.Overloaded : RequestResult.Failure;

    private void Decide()
    {
        if (Verdict != ReadVerdict.Pending)
        {
            return;
        }

        var met = _tally.IsMet;
        if (met && DataSlot < 0 && _dataOutstanding == 0 && !AskForDataAnywhere())
        {
            Fail(_tally.Failed > 0 ? Refusal : RequestResult.Timeout);
        }
        else if (met && DataSlot >= 0)
        {
            Verdict = AnyDifference ? ReadVerdict.DigestMismatch : ReadVerdict.Complete;
            Outcome = _tally.Outcome(RequestResult.Success, dataPresent: true);
        }
        else if (!met && _tally.FailuresForbid)
        {
            Fail(Refusal);
        }
        else if (!met && !_tally.CanBeMet)
        {
            Fail(RequestResult.Timeout);
        }
    }

    private void Fail(RequestResult result)
    {
        Verdict = ReadVerdict.Failed;
        Outcome = _tally.Outcome(_hasMoved ? RequestResult.Moved : result, DataSlot >= 0);
    }

    private struct SlotState
    {
        public bool Asked;
        public bool AskedForData;
        public bool Answered;
        public bool Lost;
        public UInt128 Hash;
    }
}
