using Coterie.Model.Threading;

namespace Coterie.Node.Runtime;

/// <summary>
/// Detects stalled loops and locks that are never released. Its owner calls <see cref="CheckProgress"/> at each <see cref="Interval"/>, from a
/// dedicated thread.
/// </summary>
/// <remarks>
/// It counts checks instead of reading a clock, so a paused process or a clock jump counts as only one. See
/// docs/decisions/0028-deadlocks.md.
/// </remarks>
/// <param name="marks">Returns the progress marks to watch. It must take no lock.</param>
public sealed class Watchdog(Func<IEnumerable<ProgressMark>> marks)
{
    private const int ChecksUntilUnhealthy = 12;
    private const int ChecksUntilRestart = 36;

    private Dictionary<ProgressMark, (long Steps, int Looks)> _seen = [];
    private volatile string? _problem;

    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Describes the loops or locks that have been stuck for a minute or more; null if there are none.</summary>
    public string? Problem => _problem;

    /// <summary>Whether a loop or lock has been stuck for three minutes, so that only a restart will help.</summary>
    public bool NeedsRestart { get; private set; }

    public void CheckProgress()
    {
        var seen = new Dictionary<ProgressMark, (long Steps, int Looks)>();
        foreach (var mark in marks())
        {
            if (mark.Steps is { } steps)
            {
                seen[mark] = (steps, _seen.TryGetValue(mark, out var before) && before.Steps == steps ? before.Looks + 1 : 0);
            }
        }

        _seen = seen;
        var stuck = seen.Where(static one => one.Value.Looks >= ChecksUntilUnhealthy)
            .Select(static one => one.Key.Name).Distinct().Order(StringComparer.Ordinal).ToList();
        NeedsRestart = seen.Values.Any(static one => one.Looks >= ChecksUntilRestart);
        _problem = stuck.Count == 0 ? null : $"no progress for over a minute in: {string.Join("; ", stuck)}";
    }
}
