namespace Coterie.Tools.Histories;

/// <summary>Shrinks a non-linearizable history to a minimal part that is still not linearizable.</summary>
internal static class ShortestViolation
{
    /// <summary>Returns the violating calls in the order in which they were sent, or null if the history is linearizable.</summary>
    /// <exception cref="ArgumentException">Two writes have the same value, or one writes zero.</exception>
    public static IReadOnlyList<RegisterCall>? Of(IReadOnlyCollection<RegisterCall> history)
    {
        if (LinearizableRegister.Holds(history))
        {
            return null;
        }

        var part = UntilFirst([.. history]);

        // Remove a value's write and reads together, since a read of an unwritten value would be a new violation. A compare-and-set that
        // expected the value becomes a plain write, which is easier to linearize.
        part = Without(part, part.Select(static call => call.Value).Distinct().ToList(), static (call, left) =>
            left.Contains(call.Value) ? null : call.Expected is { } expected && left.Contains(expected) ? call with { Expected = null } : call);
        part = Without(part, part.Where(static call => !call.IsWrite).ToList(), static (call, left) => left.Contains(call) ? null : call);
        return [.. part.OrderBy(static call => call.Called)];
    }

    /// <summary>Cuts the history at its first violation, by binary search: prefixes of a linearizable history are linearizable.</summary>
    private static List<RegisterCall> UntilFirst(List<RegisterCall> history)
    {
        var answers = history.Where(static call => call.Returned is not null).Select(static call => call.Returned!.Value).Distinct().Order().ToList();
        var (least, most) = (0, answers.Count - 1);
        while (least < most)
        {
            var middle = (least + most) / 2;
            (least, most) = LinearizableRegister.Holds(AsOf(history, answers[middle])) ? (middle + 1, most) : (least, middle);
        }

        return AsOf(history, answers[most]);
    }

    private static List<RegisterCall> AsOf(List<RegisterCall> history, long time) =>
    [
        .. history.Where(call => call.Called <= time && (call.IsWrite || call.Returned <= time)).Select(call => call.Returned <= time ? call : call with { Returned = null }),
    ];

    /// <summary>Removes as much as possible while the violation remains: halves first, then ever smaller chunks.</summary>
    /// <param name="keep">Maps a call to what remains of it when the given items are removed, or to null to remove the call.</param>
    private static List<RegisterCall> Without<T>(List<RegisterCall> part, List<T> all, Func<RegisterCall, HashSet<T>, RegisterCall?> keep)
    {
        for (var size = Math.Max(1, all.Count / 2); ; size /= 2)
        {
            for (var from = 0; from < all.Count;)
            {
                var left = all.Skip(from).Take(size).ToHashSet();
                var rest = part.Select(call => keep(call, left)).OfType<RegisterCall>().ToList();
                if (rest.Count < part.Count && !LinearizableRegister.Holds(rest))
                {
                    part = rest;
                    all.RemoveRange(from, Math.Min(size, all.Count - from));
                }
                else
                {
                    from += size;
                }
            }

            if (size <= 1)
            {
                return part;
            }
        }
    }
}
