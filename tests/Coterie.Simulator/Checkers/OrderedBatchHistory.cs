namespace Coterie.Simulator.Checkers;

/// <summary>Checks that each batch's value ends up in all its lists or none, and that all lists agree on one batch order.</summary>
public sealed class OrderedBatchHistory
{
    private readonly SortedDictionary<string, Batch> _batches = new(StringComparer.Ordinal);

    public Batch Begin(string value, IReadOnlyList<int> lists)
    {
        var batch = new Batch(lists);
        _batches.Add(value, batch);
        return batch;
    }

    /// <param name="last">The final contents of each list, without duplicates. Values of other writes are ignored.</param>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(IReadOnlyList<IReadOnlyList<string>> last)
    {
        foreach (var (value, batch) in _batches)
        {
            var lacking = batch.Lists.Where(list => !last[list].Contains(value)).ToList();
            if (lacking.Count > 0 && (lacking.Count < batch.Lists.Count || batch.IsPromised))
            {
                return $"batch {value} {(lacking.Count < batch.Lists.Count ? "is torn" : "was promised")}: of lists {string.Join(", ", batch.Lists)} it is not in {string.Join(", ", lacking)}";
            }
        }

        return FindCycle([.. last.Select(list => new Queue<string>(list.Where(_batches.ContainsKey)))]);
    }

    /// <summary>Detects a cycle in the order of batches by repeatedly removing a batch that is first in all its lists.</summary>
    private string? FindCycle(Queue<string>[] lists)
    {
        while (Firsts().FirstOrDefault(value => _batches[value].Lists.All(list => lists[list].TryPeek(out var first) && first == value)) is { } next)
        {
            foreach (var list in _batches[next].Lists)
            {
                lists[list].Dequeue();
            }
        }

        return Firsts().Any() ? $"batches have no one order: each of {string.Join(", ", Firsts().Distinct())} is behind another in some list" : null;

        IEnumerable<string> Firsts() => lists.Where(static list => list.Count > 0).Select(static list => list.Peek());
    }

    public sealed class Batch(IReadOnlyList<int> lists)
    {
        public IReadOnlyList<int> Lists { get; } = lists;

        /// <summary>True if the reply said that the batch has been or will be applied.</summary>
        public bool IsPromised { get; set; }
    }
}
