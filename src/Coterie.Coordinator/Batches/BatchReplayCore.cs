namespace Coterie.Coordinator.Batches;

/// <summary>The result of replaying one mutation of a batch to one replica.</summary>
internal enum ReplicaReplayResult : byte
{
    Applied,

    /// <summary>A joining or leaving replica applied the mutation. It may drop the range before repair has spread the mutation.</summary>
    AppliedWhileMoving,

    /// <summary>The mutation is obsolete: its table is gone, or it is so old that it could resurrect deleted data.</summary>
    Gone,

    /// <summary>A hint for the replica is durable.</summary>
    Hinted,

    /// <summary>The replica did not reply or was overloaded, and no hint was stored.</summary>
    Missed,

    /// <summary>The replica replied with a failure, and no hint was stored.</summary>
    Refused,
}

/// <summary>The outcome of replaying one or more mutations of a batch.</summary>
/// <param name="IsSettled">Whether every mutation is delivered or obsolete.</param>
/// <param name="IsOver">Whether retrying is pointless.</param>
/// <param name="TooLate">The number of mutations that were obsolete and that no replica applied.</param>
internal readonly record struct BatchReplayOutcome(bool IsSettled, bool IsOver, int TooLate)
{
    public static BatchReplayOutcome Empty => new(IsSettled: true, IsOver: true, 0);

    public bool IsHopeless => IsOver && !IsSettled;

    public BatchReplayOutcome And(BatchReplayOutcome other) => new(IsSettled && other.IsSettled, IsOver && other.IsOver, TooLate + other.TooLate);
}

/// <summary>Decides whether a replayed batch may be deleted from the batch log. Pure.</summary>
internal static class BatchReplayCore
{
    /// <param name="isOld">Whether the mutation is so old that a refusal is permanent.</param>
    public static BatchReplayOutcome EndOf(ReadOnlySpan<ReplicaReplayResult> replicas, bool isOld)
    {
        var isSettled = IsSettled(replicas);
        return new BatchReplayOutcome(isSettled, isSettled || IsHopeless(replicas, isOld), isSettled && IsTooLate(replicas) ? 1 : 0);
    }

    /// <summary>
    /// Whether the mutation will reach all replicas without the batch record. That holds if every replica has the mutation or a hint for
    /// it. If the hint limits left some without, repair spreads the mutation from a replica that has it. A second copy is then needed too:
    /// the batch record is on two disks, and deleting it must not leave the mutation on only one.
    /// </summary>
    public static bool IsSettled(ReadOnlySpan<ReplicaReplayResult> replicas)
    {
        var everywhere = true;
        var copies = 0;
        foreach (var replica in replicas)
        {
            everywhere &= replica is not (ReplicaReplayResult.Missed or ReplicaReplayResult.Refused);
            copies += replica is ReplicaReplayResult.Applied or ReplicaReplayResult.Hinted ? 1 : 0;
        }

        return everywhere || (copies >= 2 && replicas.Contains(ReplicaReplayResult.Applied));
    }

    /// <summary>
    /// Whether the replay came too late: no replica applied the mutation, and at least one found it obsolete. It is unknown whether the
    /// original coordinator wrote it before failing.
    /// </summary>
    public static bool IsTooLate(ReadOnlySpan<ReplicaReplayResult> replicas) => replicas.Contains(ReplicaReplayResult.Gone) && !replicas.Contains(ReplicaReplayResult.Applied);

    /// <summary>Whether no replica will ever accept the mutation: all have refused it, and it is so old that the refusals are permanent.</summary>
    public static bool IsHopeless(ReadOnlySpan<ReplicaReplayResult> replicas, bool isTooOld)
    {
        foreach (var replica in replicas)
        {
            if (replica != ReplicaReplayResult.Refused)
            {
                return false;
            }
        }

        return isTooOld;
    }
}
