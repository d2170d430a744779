using Coterie.Cluster.Transport;

namespace Coterie.Coordinator.Hints;

/// <summary>
/// The state machine of hint replay to one replica: which hint is sent next, how many at a time, and which may be deleted. Reused for each
/// chunk. Pure and not thread-safe.
/// </summary>
/// <remarks>
/// Hints are sent in order, and only a prefix is ever deleted. The send window doubles after a fully accepted chunk. It halves, with a
/// pause, when the replica is overloaded or does not reply. A hint that is refused repeatedly while others are accepted is dropped, or it
/// would block all later ones.
/// </remarks>
internal sealed class ReplayCore(int inFlightMax)
{
    /// <summary>A hint is dropped after this many refusals in chunks where other hints were accepted.</summary>
    private const int RefusalsMax = 3;

    private readonly SortedDictionary<ulong, int> _refusals = [];
    private IReadOnlyList<ReplayHint> _hints = [];
    private bool[] _done = [];
    private bool[] _refused = [];
    private int _next;
    private int _overlap = 1;
    private bool _anyTaken;

    /// <summary>The maximum number of hints in flight to a near replica.</summary>
    public int Window { get; private set; } = Math.Max(1, inFlightMax / 4);

    public int InFlight { get; private set; }

    /// <summary>Whether the replica was overloaded or did not reply. The rest of the chunk is not sent, and the next one waits.</summary>
    public bool MustBackOff { get; private set; }

    /// <summary>Whether the replica cannot judge some hint until it is complete. Replay goes on, but the chunk must be kept.</summary>
    public bool AnyDeferred { get; private set; }

    public bool IsEnded => InFlight == 0 && (MustBackOff || _next == _hints.Count);

    /// <param name="overlap">The factor by which the replica's distance widens the window. The chunk's size limits the bytes.</param>
    public void Begin(IReadOnlyList<ReplayHint> hints, int overlap = 1)
    {
        _overlap = overlap;
        _hints = hints;
        _done = new bool[hints.Count];
        _refused = new bool[hints.Count];
        _next = 0;
        InFlight = 0;
        MustBackOff = false;
        AnyDeferred = false;
        _anyTaken = false;
    }

    /// <summary>Gets the next hint to send. Hints marked to be dropped count as done without being sent.</summary>
    public bool TryNext(out int index)
    {
        while (!MustBackOff && _next < _hints.Count && _hints[_next].Drop is not null)
        {
            _done[_next++] = true;
        }

        var may = !MustBackOff && _next < _hints.Count && InFlight < Window * _overlap;
        index = may ? _next++ : -1;
        InFlight += may ? 1 : 0;
        return may;
    }

    public void OnReply(int index, ReplyStatus status)
    {
        InFlight--;
        switch (status)
        {
            case ReplyStatus.Ok:
                _anyTaken = true;
                _done[index] = true;
                break;
            case ReplyStatus.Stale:
                _done[index] = true;
                break;
            case ReplyStatus.Incomplete:
                AnyDeferred = true;
                break;
            case ReplyStatus.Failed:
                _refused[index] = true;
                break;
            default:
                MustBackOff = true;
                break;
        }
    }

    /// <summary>Ends the chunk, adjusts the send window, and returns the prefix of hints that may be deleted.</summary>
    /// <param name="dropped">The number of hints dropped because they were refused too often.</param>
    public ReplayEnd End(out int dropped)
    {
        dropped = 0;
        var anyRefused = false;
        for (var i = 0; i < _hints.Count; i++)
        {
            if (_refused[i])
            {
                anyRefused = true;
                dropped += GiveUp(i) ? 1 : 0;
            }
        }

        MustBackOff |= anyRefused && !_anyTaken;
        Window = MustBackOff ? Math.Max(1, Window / 2) : Math.Min(inFlightMax, Window * 2);
        return Forgettable();
    }

    private bool GiveUp(int index)
    {
        var sequence = _hints[index].Sequence;
        if (!_anyTaken)
        {
            return false;
        }

        var refusals = _refusals.GetValueOrDefault(sequence) + 1;
        _refusals[sequence] = refusals;
        _done[index] = refusals >= RefusalsMax;
        return _done[index];
    }

    private ReplayEnd Forgettable()
    {
        var count = 0;
        long bytes = 0;
        while (count < _hints.Count && _done[count])
        {
            bytes += _hints[count].StoredBytes;
            _refusals.Remove(_hints[count].Sequence);
            count++;
        }

        return new ReplayEnd(
            count, bytes, count == 0 ? 0 : _hints[count - 1].Sequence, count < _hints.Count ? _hints[count].Created : null);
    }
}

/// <summary>A hint about to be replayed.</summary>
/// <param name="StoredBytes">Its size in the store, including the key.</param>
/// <param name="Created">The mutation's creation time, in Unix milliseconds.</param>
/// <param name="Drop">Why the hint is dropped instead of sent; null to send it.</param>
internal readonly record struct ReplayHint(ulong Sequence, int StoredBytes, long Created, HintDrop? Drop);

/// <summary>The result of replaying a chunk of hints.</summary>
/// <param name="Count">The length of the chunk's prefix that is done and may be deleted.</param>
/// <param name="UpTo">The sequence number of that prefix's last hint.</param>
/// <param name="OldestLeft">The creation time of the first remaining hint; null if the whole chunk is done.</param>
internal readonly record struct ReplayEnd(int Count, long Bytes, ulong UpTo, long? OldestLeft);
