namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>An operator's command: <c>coterie leave</c>, or its cancellation.</summary>
internal readonly record struct LeaveCommand(int Node, bool IsCancel)
{
    public static LeaveCommand Leave(int node) => new(node, IsCancel: false);

    public static LeaveCommand Keep(int node) => new(node, IsCancel: true);
}

/// <summary>The scenario of one search: a client's request and the operator's commands, each of which can come at any time.</summary>
/// <param name="Coordinator">The node that gets the request.</param>
/// <param name="Owner">The row's only replica at the start. If it leaves, the next node gets the row.</param>
/// <param name="Commands">The commands, in their order.</param>
internal sealed record LeaveScene(string Name, int Coordinator, int Owner, params LeaveCommand[] Commands)
{
    /// <summary>Whether the row is written in a logged batch at ONE. Otherwise it is written at ANY.</summary>
    public bool IsBatch { get; init; }

    /// <summary>Whether the replay of a batch stores no hints, as when they are switched off.</summary>
    public bool HasHintsOff { get; init; }

    /// <summary>The nodes that apply metadata entries late, as after an absence. The others apply them at once.</summary>
    public Bits Lagging { get; init; }

    /// <summary>
    /// Whether the search goes on after a handover to a node that stays. That multiplies the states, so most scenes leave what such a node
    /// does to those in which it is the coordinator.
    /// </summary>
    public bool FollowsHeir { get; init; }

    /// <summary>Whether a node that is kept after it has given up its ranges gets them back.</summary>
    public bool FillsKeptNodes { get; init; }

    /// <summary>Whether the batch may get its second copy. Without one, the coordinator sees no other node alive at that moment.</summary>
    public bool HasSecondHolder { get; init; }
}
