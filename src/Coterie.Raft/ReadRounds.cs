namespace Coterie.Raft;

/// <summary>A read that may be answered once entries up to <see cref="Index"/> have been applied.</summary>
public readonly record struct ConfirmedRead(long Id, long Index);

/// <summary>Linearizable reads by read index (Ongaro's thesis §6.4). A read waits until a majority has answered a round of heartbeats sent after the read
/// arrived. This proves that no newer leader existed when the read arrived, so the read need only see the entries committed by then. Reads that arrive during a
/// round share the next round.</summary>
internal sealed class ReadRounds(int self, RaftLog log, RaftRules rules)
{
    private List<long> _waiting = [];
    private List<long> _asked = [];

    /// <summary>Invariant: it is at least the commit index at the arrival of each read in the running round.</summary>
    private long _index;

    private ulong _answered;

    /// <summary>The number of the latest round of heartbeats that confirms reads; 0 before the first round.</summary>
    public long Round { get; private set; }

    public int Count => _waiting.Count + _asked.Count;

    private bool IsUnderWay => _asked.Count > 0;

    public void Add(long id) => _waiting.Add(id);

    /// <summary>Begins a heartbeat round if reads are waiting and no round is running. If it returns true, the caller sends the heartbeats.</summary>
    /// <param name="committed">The commit index that this round's reads must see.</param>
    public bool TryBegin(long committed)
    {
        if (IsUnderWay || _waiting.Count == 0)
        {
            return false;
        }

        (_asked, _waiting) = (_waiting, _asked);
        _index = committed;
        _answered = 1UL << self;
        Round++;
        return true;
    }

    /// <summary>Records a member's heartbeat reply. Replies from earlier rounds are ignored.</summary>
    public void Answered(int member, long round)
    {
        if (round == Round || !rules.ReadsCountTheirRoundOnly)
        {
            _answered |= 1UL << member;
        }
    }

    public void TakeConfirmed(List<ConfirmedRead> confirmed)
    {
        if (IsUnderWay && (log.Membership.IsMajority(_answered) || !rules.ReadsAskMajority))
        {
            foreach (var id in _asked)
            {
                confirmed.Add(new ConfirmedRead(id, _index));
            }

            _asked.Clear();
        }
    }

    /// <summary>Returns the ids of all unconfirmed reads, to be refused when leadership is lost.</summary>
    public IEnumerable<long> All() => _asked.Concat(_waiting);
}
