namespace Coterie.Guards.Injected;

/// <summary>
/// Records and overrides the values of conditions in the scratch copy, where this file is part of Coterie.Model. Condition N has branch
/// 2N when it is true, and 2N + 1 when it is false. It starts no thread and takes no lock, so a simulation runs as it does without it.
/// </summary>
public static class Switches
{
    public const int BranchesMax = 1 << 16;
    public const int None = -1;

    private static readonly bool[] Taken = new bool[BranchesMax];
    private static int _blocked = None;

    /// <summary>Notes that a condition chose this branch. Returns false if it must take its other branch instead.</summary>
    public static bool Takes(int branch)
    {
        Taken[branch] = true;
        return branch != _blocked;
    }

    internal static void Begin(int blocked)
    {
        Array.Clear(Taken);
        _blocked = blocked;
    }

    /// <summary>Ends the mutation, and returns the branches that were chosen since <see cref="Begin"/>.</summary>
    internal static int[] End()
    {
        _blocked = None;
        return [.. Enumerable.Range(0, BranchesMax).Where(static branch => Taken[branch])];
    }
}
