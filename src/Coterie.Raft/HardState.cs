namespace Coterie.Raft;

/// <summary>
/// Raft's persistent state (Raft §5.1, figure 2): the latest term that a member has seen, and its vote in that term. It must be durable
/// before any message reveals it.
/// </summary>
/// <param name="Vote">The index of the member voted for, or <see cref="Nobody"/>.</param>
public readonly record struct HardState(long Term, int Vote)
{
    public const int Nobody = -1;

    /// <summary>The state of a new member: term 0 and no vote.</summary>
    public static HardState Initial { get; } = new(0, Nobody);
}
