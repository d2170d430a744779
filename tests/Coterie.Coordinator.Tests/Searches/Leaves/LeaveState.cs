namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>The next step of a node's replay or handover of a hint or a batch.</summary>
internal enum JobStage : byte
{
    /// <summary>Store the copies of a hint, or send the row of a batch to each replica.</summary>
    Spreading,

    /// <summary>Send a hint to its target.</summary>
    Delivering,

    /// <summary>Delete the replayed item, unless the gate is closed.</summary>
    Finishing,
    HandingOver,

    /// <summary>Delete the item that was handed over.</summary>
    Deleting,
}

/// <summary>How far <c>Departure</c> has come in one pass of its loop.</summary>
internal enum DepartureStage : byte
{
    Idle,
    Batches,
    Hints,
    Proposing,
}

/// <summary>Numbers what a node can hold: a hint has the number of its target, and two kinds of batch records follow.</summary>
internal static class Items
{
    public const int Nodes = 3;

    /// <summary>The client's batch, under the id that its coordinator gave it.</summary>
    public const int Batch = Nodes;

    /// <summary>A batch with any other id: the client's batch or a hint, after a handover.</summary>
    public const int HandedBatch = Batch + 1;

    public static bool IsHint(int item) => item < Nodes;

    public static string NameOf(int item) => IsHint(item) ? $"a hint for {item}" : "a batch";
}

/// <summary>A loop's work on one item.</summary>
internal sealed record Job(int Item, JobStage Stage)
{
    /// <summary>The metadata by which the item is routed. Null if the row never moves, so that all versions are alike.</summary>
    public RingVersion? Placed { get; init; }

    /// <summary>The replicas that are yet to get a copy of a hint, or the row of a batch.</summary>
    public Bits Left { get; init; }

    /// <summary>The replicas that have applied the row of a batch.</summary>
    public Bits Applied { get; init; }

    /// <summary>The replicas for which a hint was stored instead.</summary>
    public Bits Hinted { get; init; }

    /// <summary>Whether the item has been stored again, under another key, since it was read. That copy survives the deletion.</summary>
    public bool IsRenewed { get; init; }
}

/// <param name="View">The metadata that the node has applied.</param>
internal sealed record LeaveNode(RingVersion View)
{
    public bool HasRow { get; init; }

    /// <summary>The durable <see cref="Items"/>. Several with the same content count as one.</summary>
    public Bits Held { get; init; }

    public bool IsClosed { get; init; }

    public DepartureStage Departure { get; init; }

    /// <summary>The targets that had hints when the handover listed them, and are not done.</summary>
    public Bits Targets { get; init; }

    /// <summary>The jobs of the hint replay, the batch replay and the departure.</summary>
    public Slots<Job?> Jobs { get; init; }
}

/// <summary>The client's request while its coordinator waits for replicas.</summary>
/// <param name="Applied">The replicas that have acknowledged the row.</param>
internal sealed record RunningRequest(RingVersion Placed, Bits Applied = default);

/// <param name="Ring">The latest decided metadata.</param>
internal sealed record LeaveState(RingVersion Ring, Slots<LeaveNode?> Nodes)
{
    /// <summary>How many of the scene's commands have been given.</summary>
    public int Commands { get; init; }

    /// <summary>Whether the new replica has compared with the outgoing one in the joint step.</summary>
    public bool HasCompared { get; init; }

    /// <summary>The node whose removal is proposed as the next entry, and may be decided even if the node no longer waits.</summary>
    public int? Proposed { get; init; }

    public bool HasRequested { get; init; }

    public RunningRequest? Request { get; init; }

    /// <summary>Whether the row must not be lost, because its write was acknowledged or its batch was stored.</summary>
    public bool IsPromised { get; init; }

    /// <summary>Whether the holders of <see cref="Items.Batch"/> have been told to delete it.</summary>
    public bool IsBatchFinished { get; init; }

    /// <summary>A node that is still a member.</summary>
    public LeaveNode this[int node] => Nodes[node]!;

    public LeaveState With(int node, LeaveNode? value) => this with { Nodes = Nodes.With(node, value) };

    public LeaveState With(int node, int loop, Job? job) => With(node, this[node] with { Jobs = this[node].Jobs.With(loop, job) });
}
