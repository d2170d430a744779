namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/take-over</c>: most voters are permanently lost, and the rest continue without them.</summary>
/// <param name="Gone">The ids of all members that will not come back.</param>
/// <param name="Confirmed">True to give up data that only those nodes may have. False only reports what would be lost.</param>
public sealed record TakeOverRequest(IReadOnlyList<string>? Gone = null, bool Confirmed = false);

/// <param name="TakenOver">True if the lost nodes were removed and the others are re-replicating their data.</param>
/// <param name="LostTables">The tables with rows of which no surviving node has a copy.</param>
public sealed record TakeOverAnswer(bool TakenOver, IReadOnlyList<string> LostTables);
