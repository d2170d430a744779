namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/leave</c>, which decommissions the receiving node or cancels a decommission.</summary>
/// <param name="Cancel">True to cancel an earlier request to leave.</param>
/// <param name="Node">When cancelling: the node that should stay, which may be down. Null means the receiving node, the only one that can leave.</param>
public sealed record LeaveRequest(bool Cancel = false, string? Node = null);

/// <param name="Node">The id of the node that is leaving or staying.</param>
/// <param name="Changed">False if the node was already in the requested state.</param>
public sealed record LeaveAnswer(string Node, bool Changed);

/// <summary>The body of a POST to <c>/shrink</c>, which decommissions members whose names are numbered like the receiving node's.</summary>
/// <param name="To">The lowest number that leaves.</param>
public sealed record ShrinkRequest(int To = 0);

/// <param name="Leaving">The ids of the nodes that are leaving.</param>
public sealed record ShrinkAnswer(IReadOnlyList<string> Leaving);

/// <summary>The body of a POST to <c>/remove</c>, which removes a permanently dead node.</summary>
/// <param name="Node">The id of the dead node.</param>
/// <param name="Confirmed">True to give up data that only this node may have. False only reports what would be lost.</param>
public sealed record RemoveNodeRequest(string? Node = null, bool Confirmed = false);

/// <param name="Removed">True if the removal has begun. The node's membership ends once its data is re-replicated.</param>
/// <param name="LostTables">The tables with rows whose only copies are on this node or on other removed nodes.</param>
/// <param name="FewerCopies">The other leaderless tables with ranges that, counting this node, have lost several replicas.</param>
public sealed record RemoveNodeAnswer(bool Removed, IReadOnlyList<string> LostTables, IReadOnlyList<FewerCopies> FewerCopies);

/// <summary>A table that has lost several replicas of a range. Writes acknowledged only by those replicas may be lost.</summary>
/// <param name="Gone">The highest number of replicas that any one range has lost.</param>
/// <param name="Copies">That range's total number of replicas.</param>
public sealed record FewerCopies(string Table, int Gone, int Copies);
