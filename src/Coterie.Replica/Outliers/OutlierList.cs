using Coterie.Model.Threading;

namespace Coterie.Replica.Outliers;

/// <summary>The worst recent outliers of one kind, and which of them have been logged. The caller supplies the time.</summary>
/// <param name="memory">How long an outlier is kept after it was last seen.</param>
internal sealed class OutlierList(TimeSpan memory)
{
    public const int Max = 20;

    /// <summary>The minimum time between log lines for one table, however many outliers it has.</summary>
    private static readonly TimeSpan BetweenLines = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _gate = new();
    private readonly Dictionary<(string Keyspace, string Table, string Key), Outlier> _worst = [];
    private readonly Dictionary<(string Keyspace, string Table), DateTimeOffset> _logged = [];

    /// <summary>Returns the current outliers, worst first.</summary>
    public IReadOnlyList<Outlier> At(DateTimeOffset now)
    {
        using (_gate.Enter())
        {
            Forget(now);
            return [.. _worst.Values.OrderByDescending(static one => one.Value).ThenBy(static one => one.Key, StringComparer.Ordinal)];
        }
    }

    /// <returns>Whether to log the outlier: only if it is not in the list yet, and at most once a minute per table.</returns>
    public bool Note(Outlier outlier)
    {
        using (_gate.Enter())
        {
            Forget(outlier.SeenAt);
            var key = (outlier.Keyspace, outlier.Table, outlier.Key);
            var isNew = !_worst.ContainsKey(key);
            if (isNew && _worst.Count == Max)
            {
                var least = _worst.MinBy(static one => one.Value.Value);
                if (least.Value.Value >= outlier.Value)
                {
                    return false;
                }

                _worst.Remove(least.Key);
            }

            _worst[key] = outlier;
            return isNew && _logged.TryAdd((outlier.Keyspace, outlier.Table), outlier.SeenAt);
        }
    }

    /// <summary>Removes the outliers that were last seen before the given time.</summary>
    public void ForgetBefore(DateTimeOffset time)
    {
        using (_gate.Enter())
        {
            foreach (var (key, _) in _worst.Where(one => one.Value.SeenAt < time).ToList())
            {
                _worst.Remove(key);
            }
        }
    }

    private void Forget(DateTimeOffset now)
    {
        ForgetBefore(now - memory);
        foreach (var (table, _) in _logged.Where(one => now - one.Value >= BetweenLines).ToList())
        {
            _logged.Remove(table);
        }
    }
}
