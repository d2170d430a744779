using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Model.Schema;

namespace Coterie.Backups.Verification;

/// <summary>
/// A damaged file of a node's part. As in a restore, it makes the part unusable only for the tokens whose scan opens that file.
/// </summary>
/// <param name="Rows">See <see cref="PartLevels.ReachOf"/>. Null for a file that every read opens, or if the whole part is damaged.</param>
internal sealed record FileDamage(NodeId Node, FileRows? Rows)
{
    /// <summary>Whether the other parts cover every damaged stretch of every table.</summary>
    public static bool AreCovered(IReadOnlyList<FileDamage> damage, RestorePlan plan) => plan.Tables.All(table =>
    {
        var stretches = damage.Select(one => (one.Node, Tokens: one.TokensOf(table.Schema))).Where(static one => one.Tokens.HasValue)
            .Select(static one => (one.Node, one.Tokens!.Value.First, one.Tokens.Value.Last)).Distinct().ToList();
        return stretches.TrueForAll(stretch => plan.Covers(
            table.Schema, new Token(stretch.First == long.MinValue ? stretch.First : stretch.First - 1), new Token(stretch.Last),
            [.. stretches.Where(other => other.First <= stretch.Last && other.Last >= stretch.First).Select(static other => other.Node)]));
    });

    private (long First, long Last)? TokensOf(TableSchema table)
    {
        var id = table.StorageId.Value;
        return Rows is null ? (long.MinValue, long.MaxValue)
            : id < Rows.FirstTable || id > Rows.LastTable ? null
            : (id == Rows.FirstTable ? Rows.FirstToken : long.MinValue, id == Rows.LastTable ? Rows.LastToken : long.MaxValue);
    }
}
