using Coterie.Model.Reads;

namespace Coterie.Cql.Plans;

/// <summary>The position at which a GROUP BY query resumes on its next page.</summary>
/// <param name="After">The last row of the groups returned so far; null on the first page.</param>
/// <param name="Taken">The number of groups already returned from that row's partition.</param>
/// <param name="Left">The number of groups that the statement's LIMIT still allows.</param>
public readonly record struct GroupPosition(ResumePoint? After, int Taken, int Left);
