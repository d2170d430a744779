using Coterie.Model.Threading;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Picks the coordinators of each trial step. A node that was lost once is never used again. Thread-safe.</summary>
internal sealed class TrialRoster(IReadOnlyList<TrialNode> writers, IReadOnlyList<TrialNode> readers)
{
    private readonly TrackedLock _gate = new();
    private readonly SortedDictionary<string, string> _lost = new(StringComparer.Ordinal);
    private bool _sameNode;

    /// <summary>Whether every read so far had a different coordinator than its write.</summary>
    public bool ReadsElsewhere
    {
        get
        {
            using (_gate.Enter())
            {
                return !_sameNode;
            }
        }
    }

    /// <summary>A message about the lost nodes; null if there are none.</summary>
    public string? Problem
    {
        get
        {
            using (_gate.Enter())
            {
                return _lost.Count == 0 ? null : $"{string.Join("; ", _lost.Values)}. {(_lost.Count == 1 ? "It is" : "They are")} no longer used.";
            }
        }
    }

    /// <summary>Picks a step's coordinators; null if no node is left for the write or the read.</summary>
    public (TrialNode Writer, TrialNode Reader)? Pick(int trial)
    {
        using (_gate.Enter())
        {
            var writing = Left(writers);
            var reading = Left(readers);
            if (writing.Count == 0 || reading.Count == 0)
            {
                return null;
            }

            var writer = writing[trial % writing.Count];
            var others = reading.Where(node => node != writer).ToList();
            _sameNode |= others.Count == 0;
            return (writer, others.Count == 0 ? writer : others[trial / writing.Count % others.Count]);
        }
    }

    public void Lose(TrialNode node, string why)
    {
        using (_gate.Enter())
        {
            _lost.TryAdd(node.Name, $"{node.Name} was lost ({why.TrimEnd('.')})");
        }
    }

    private List<TrialNode> Left(IReadOnlyList<TrialNode> nodes) => [.. nodes.Where(node => !_lost.ContainsKey(node.Name))];
}
