using Coterie.Model.Threading;

namespace Coterie.Replica.Outliers;

/// <summary>The worst few of one kind that were seen lately, and which of them the log was told of. Knows no clock.</summary>
/// <param name="memory">What was not seen for so long is forgotten.</param>
internal sealed class OutlierList(TimeSpan memory)
{
    public const int Max = 20;

    /// <summary>Of one table, however many of its partitions stand out.</summary>
    private static readonly TimeSpan BetweenLines = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _gate = new();
    private readonly Dictionary<(string Keyspace, string Table, string Key), Outlier> _worst = [];
    private readonly Dictionary<(string Keyspace, string Table), DateTimeOffset> _told = [];

    /// <summary>The worst first.</summary>
    public IReadOnlyList<Outlier> At(DateTimeOffset now)
    {
        using (_gate.Enter())
        {
            Forget(now);
            return [.. _worst.Values.OrderByDescending(static one => one.Value).ThenBy(static one => one.Key, StringComparer.Ordinal)];
        }
    }

    /// <returns>Whether the log is to say so: not again what it has said, as long as it is remembered, and a line a minute for each table.</returns>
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
            return isNew && _told.TryAdd((outlier.Keyspace, outlier.Table), outlier.SeenAt);
        }
    }

    /// <summary>What was last seen before then is so no more.</summary>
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
        foreach (var (table, _) in _told.Where(one => now - one.Value >= BetweenLines).ToList())
        {
            _told.Remove(table);
        }
    }
}
