using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Reconciliation;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Repair;

/// <summary>
/// One running read repair: sends each replica of the read its missing entries, and completes when <see cref="RepairCore"/> decides. It is
/// not pooled, because digest mismatches are rare.
/// </summary>
internal sealed class RepairOperation : IReplySink
{
    /// <summary>The share of the read's timeout after which the reserves are repaired too.</summary>
    private const double SlowShare = 0.02;

    private readonly ReadRoundSender _rounds;
    private readonly ReplicaSet _replicas;
    private readonly ReadContext _context;
    private readonly ReadCommand _command;
    private readonly ReconciledRows _rows;
    private readonly List<byte[]>?[] _mutations;
    private readonly TrackedLock _lock = new();
    private readonly TaskCompletionSource<RequestOutcome> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RepairCore _core;
    private List<byte[]>? _all;

    /// <param name="slots">The slot of each response that was reconciled.</param>
    public RepairOperation(
        ReadRoundSender rounds, ReadCommand command, ReplicaSet replicas, in ReadContext context, ReconciledRows rows, IReadOnlyList<int> slots)
    {
        _rounds = rounds;
        _replicas = replicas;
        _context = context;
        _command = command;
        _rows = rows;
        Created = rounds.BeganAt(context);
        _mutations = new List<byte[]>?[replicas.Count];
        Span<bool> alive = stackalloc bool[replicas.Count];
        Span<bool> takesPart = stackalloc bool[replicas.Count];
        Span<int> counts = stackalloc int[replicas.Count];
        for (var slot = 0; slot < replicas.Count; slot++)
        {
            alive[slot] = rounds.Liveness.IsAlive(replicas.Nodes[slot]);
        }

        for (var i = 0; i < slots.Count; i++)
        {
            var slot = slots[i];
            alive[slot] = takesPart[slot] = true;
            _mutations[slot] = RepairMutations.Of(rows.Missing[i], command.Table, Created, rows.Horizon);
            counts[slot] = _mutations[slot]!.Count;
            Count(rows.Missing[i], replicas.Nodes[slot]);
        }

        _core = new RepairCore(replicas, context.Requirement, alive, takesPart, counts);
    }

    /// <summary>Whether a replica refused the repair because it has swept or lost writes since the read, which must be repeated.</summary>
    public bool WasRefused { get; private set; }

    private CreationTime Created { get; }

    /// <summary>Sends the repairs. Completes when enough replicas have the result, or no longer can; other repairs continue.</summary>
    public async Task<RequestOutcome> RunAsync()
    {
        for (var slot = 0; slot < _mutations.Length; slot++)
        {
            foreach (var mutation in _mutations[slot] ?? [])
            {
                Send(slot, mutation);
            }
        }

        CompleteIfDecided();
        using var slow = _rounds.Time.CreateTimer(
            static state => ((RepairOperation)state!).OnSlow(), this, _context.Timeout * SlowShare, Timeout.InfiniteTimeSpan);
        return await _done.Task;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (status != ReplyStatus.Ok)
        {
            WasRefused |= status == ReplyStatus.Stale;
            _rounds.Counters.RepairsFailed.Increment();
        }

        int instead;
        using (_lock.Enter())
        {
            instead = _core.OnReply(slot, status, reserveMutations: _core.IsDecided || status == ReplyStatus.Ok ? 0 : All().Count);
        }

        if (instead >= 0)
        {
            SendAll(instead);
        }

        CompleteIfDecided();
    }

    private void OnSlow()
    {
        List<int> reserves;
        using (_lock.Enter())
        {
            reserves = _core.IsDecided ? [] : _core.OnSlow(All().Count);
        }

        reserves.ForEach(SendAll);
    }

    private void SendAll(int slot)
    {
        foreach (var mutation in All())
        {
            Send(slot, mutation);
        }
    }

    private List<byte[]> All() => _all ??= RepairMutations.OfAll(_rows.Missing, _command.Table, Created, _rows.Horizon);

    private void Count(List<PartitionRepair> repairs, Model.Ids.NodeId node)
    {
        var entries = 0;
        foreach (var repair in repairs)
        {
            entries += repair.Entries.Count;
        }

        if (entries > 0)
        {
            _rounds.Counters.RepairSent(entries);
            _context.Report?.Stale(node, repaired: true);
        }
    }

    private void CompleteIfDecided()
    {
        using (_lock.Enter())
        {
            if (!_core.IsDecided)
            {
                return;
            }
        }

        _done.TrySetResult(_core.Outcome);
    }

    private void Send(int slot, byte[] mutation)
    {
        var timeout = _rounds.Time.GetElapsedTime(_rounds.Time.GetTimestamp(), _context.Deadline);
        if (timeout <= TimeSpan.Zero)
        {
            OnReply(slot, ReplyStatus.Timeout, []);
        }
        else
        {
            _rounds.Messenger.Send(_replicas.Nodes[slot], Verb.ReadRepair, mutation, timeout, this, slot, _context.Placed);
        }
    }
}
