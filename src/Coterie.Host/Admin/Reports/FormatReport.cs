namespace Coterie.Host.Admin;

/// <summary>The response of <c>/api/format</c>: the cluster's current and possible format levels, as one node sees them.</summary>
/// <param name="Level">The format level at which the members store and send data.</param>
/// <param name="Version">The first released version that supports this level.</param>
/// <param name="Next">The highest level that all reachable members support. Equals <paramref name="Level"/> if the level cannot rise.</param>
/// <param name="RisesByItself">True if all members are reachable and support the next level, and no member is configured to hold the level.</param>
/// <param name="StoreLevel">The format level of the responding node's store.</param>
/// <param name="LeavesLeft">Always 0. Up to 0.12.0: how many of the node's Merkle tree leaves are still hashed as at format level 0.</param>
/// <param name="Leaves">The total number of Merkle tree leaves.</param>
public sealed record FormatReport(
    int Level, string? Version, int Next, bool RisesByItself, int StoreLevel, long LeavesLeft, long Leaves, IReadOnlyList<MemberFormatReport> Members);

/// <param name="Reads">The highest level that the member's software supports, or null if the member is unreachable.</param>
/// <param name="Holds">True if the member was started with <c>FormatLevel:Hold</c>.</param>
public sealed record MemberFormatReport(string Id, string CqlAddress, int? Reads, string? Version, bool Holds);

/// <summary>The body of a POST to <c>/format/raise</c>.</summary>
/// <param name="WithoutAbsent">True to raise the level without waiting for unreachable members.</param>
public sealed record RaiseFormatRequest(bool WithoutAbsent = false);

/// <param name="Level">The cluster's format level after the request.</param>
public sealed record RaiseFormatAnswer(int Level);
