using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Repair;

/// <summary>An immutable path down two Merkle trees, from the whole table to a differing row.</summary>
/// <param name="Levels">The comparison at each level, from the root down.</param>
/// <param name="Chosen">The index of the subrange entered at each level. The last index is the subrange to enter next, or -1 if none differs.</param>
public sealed record TreeDescent(IReadOnlyList<TreeReport> Levels, IReadOnlyList<int> Chosen)
{
    /// <summary>The depth limit. Each step at least halves the range, so no table is this deep.</summary>
    public const int LevelsMax = 24;

    public TreeReport Last => Levels[^1];

    /// <summary>Whether the descent has reached a leaf, which lists the differing rows.</summary>
    public bool IsAtLeaf => Last.Leaf is not null;

    /// <summary>The subrange to enter next; null at a leaf, or if all subranges are equal.</summary>
    public TreePartReport? Next => Levels.Count < LevelsMax && Chosen[^1] >= 0 ? Last.Parts[Chosen[^1]] : null;

    /// <summary>Whether the two replicas are equal at the last level.</summary>
    public bool IsEqual => Last.Leaf is { } leaf ? leaf.Different == 0 : Last.Parts.All(static part => part.Equal);

    public static TreeDescent Begin(TreeReport whole) => new([whole], [FirstDifferent(whole)]);

    /// <summary>Descends one level, given the comparison of the subrange in <see cref="Next"/>.</summary>
    public TreeDescent Down(TreeReport part) => new([.. Levels, part], [.. Chosen, FirstDifferent(part)]);

    /// <summary>Selects which subrange of the last level to enter next. A subrange in which the replicas are equal cannot be selected.</summary>
    public TreeDescent Choose(int part) => part >= 0 && part < Last.Parts.Count && !Last.Parts[part].Equal
        ? this with { Chosen = [.. Chosen.SkipLast(1), part] }
        : this;

    /// <summary>Goes back one level, or stays at the root. If the level has turned out equal, a later part is chosen.</summary>
    public TreeDescent Up()
    {
        if (Levels.Count == 1)
        {
            return this;
        }

        var above = new TreeDescent([.. Levels.SkipLast(1)], [.. Chosen.SkipLast(1)]);
        return IsEqual ? above.Choose(FirstDifferent(above.Last, after: above.Chosen[^1])) : above;
    }

    /// <summary>Describes the current level, for display and screen readers.</summary>
    public string Sentence() => Last.Leaf is { } leaf
        ? leaf.Different == 0
            ? $"This is a single block of {Rows(leaf.Left)}, the same on both."
            : $"This is a single block of {Rows(Math.Max(leaf.Left, leaf.Right))}: "
                + $"{leaf.Different} {(leaf.Different == 1 ? "differs" : "differ")}."
        : Last.Parts.Count == 0 ? "These two nodes share no part of this table."
        : IsEqual ? $"The hashes match, so all {(Last.Left.Estimated ? "of about " : "")}{Rows(Last.Left.Rows)} are the same on both."
        : $"{(Levels.Count == 1 ? "The whole table" : $"Step {Levels.Count - 1}")}: {Verdict(Last)}. The equal parts can be skipped.";

    /// <summary>Says how many of a level's parts differ. A part whose hash is not known may still turn out to be equal.</summary>
    public static string Verdict(TreeReport level)
    {
        var unknown = level.Parts.Count(IsUnknown);
        var different = level.Parts.Count(static part => !part.Equal) - unknown;
        return different == 0 && unknown > 0
            ? $"{unknown} of {level.Parts.Count} parts cannot be compared without a step down"
            : $"{different} of {level.Parts.Count} parts {(different == 1 ? "differs" : "differ")}"
                + (unknown > 0 ? $", and {unknown} cannot be compared without a step down" : "");
    }

    public static bool IsUnknown(TreePartReport part) => part.Left.Hash is null || part.Right.Hash is null;

    /// <summary>Says how much work the hashes have saved so far; empty if the table is a single block.</summary>
    public string Saving()
    {
        if (Levels[0].Parts.Count == 0)
        {
            return "";
        }

        if (Levels.Count == 1 && IsEqual)
        {
            return "Comparing the two hashes at the top is enough. No row has to be sent.";
        }

        var parts = Levels.SelectMany(static level => level.Parts).ToList();
        var skipped = parts.Where(static part => part.Equal).Sum(static part => part.Left.Rows);
        var all = Math.Max(Levels[0].Left.Rows, Levels[0].Right.Rows);
        var about = parts.Exists(static part => part.Left.Estimated) ? "about " : "";
        return $"Comparing {1 + parts.Count} pairs of hashes has ruled out {about}{Rows(skipped)}"
            + (all >= skipped ? $" of {ClusterText.Rate(all)}." : ".")
            + (Last.Leaf is { Different: > 0 } leaf
                ? $" In this block the rows are compared, and only {leaf.Different} must be sent." : "");
    }

    private static string Rows(long count) => ClusterText.Count(count, "row", "rows");

    /// <summary>The first part after the given one that is known to differ, or else the first that may; -1 if there is none.</summary>
    private static int FirstDifferent(TreeReport level, int after = -1) => level.Parts.Index()
        .Where(one => one.Index > after && !one.Item.Equal).OrderBy(static one => IsUnknown(one.Item))
        .Select(static one => one.Index).FirstOrDefault(-1);
}
