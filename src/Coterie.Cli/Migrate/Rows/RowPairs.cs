using System.Runtime.CompilerServices;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>Merge-joins the sorted rows of source and target by key. Holds one row of each in memory.</summary>
internal static class RowPairs
{
    public static async IAsyncEnumerable<(StoredRow? Source, StoredRow? Target)> MatchAsync(
        IAsyncEnumerable<StoredRow> sources, IAsyncEnumerable<StoredRow> targets, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var source = sources.GetAsyncEnumerator(cancellationToken);
        await using var target = targets.GetAsyncEnumerator(cancellationToken);
        var (hasSource, hasTarget) = (await source.MoveNextAsync(), await target.MoveNextAsync());
        while (hasSource || hasTarget)
        {
            var order = !hasTarget ? -1 : !hasSource ? 1 : source.Current.Place.CompareTo(target.Current.Place);
            yield return (order <= 0 ? source.Current : null, order >= 0 ? target.Current : null);
            hasSource = order <= 0 ? await source.MoveNextAsync() : hasSource;
            hasTarget = order >= 0 ? await target.MoveNextAsync() : hasTarget;
        }
    }
}
