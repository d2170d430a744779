using Coterie.Model.Threading;

namespace Coterie.Replica.Outliers;

/// <summary>Detects hot partitions, which get a large share of this node's requests, by sampling in ten-second windows.</summary>
internal sealed class HotPartitions(OutlierOptions options, TimeProvider time, PartitionOutliers outliers)
{
    /// <summary>One in this many requests is sampled. A prime, so that it does not align with clients' periodic patterns.</summary>
    public const int OneIn = 61;

    /// <summary>A hot partition must get at least one in this many of the node's requests. A smaller share does not slow the node down.</summary>
    private const int ShareMin = 10;

    public static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly TrackedLock _gate = new();
    private readonly FrequentPartitions _sample = new();
    private long _began = time.GetTimestamp();
    private int _passed;

    /// <summary>Counts a request and samples it occasionally. Called for every read and write (hot path).</summary>
    public void Observe(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        // Not atomic: a lost increment only makes the sample slightly smaller.
        if (++_passed >= OneIn)
        {
            _passed = 0;
            Take(table, token, partitionKey);
        }
    }

    private void Take(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        // Never block for a sample: if two arrive at once, one is dropped.
        if (!_gate.TryEnter(out var held))
        {
            return;
        }

        using (held)
        {
            var elapsed = time.GetElapsedTime(_began);
            if (elapsed >= Window)
            {
                Report(elapsed);
                _sample.Clear();
                _began = time.GetTimestamp();
            }

            _sample.Add(table, token, partitionKey);
        }
    }

    private void Report(TimeSpan elapsed)
    {
        if (options.HotPerSecond == 0)
        {
            return;
        }

        var enough = Math.Max(options.HotPerSecond * elapsed.TotalSeconds / OneIn, (double)_sample.Total / ShareMin);
        foreach (var (which, key, count) in _sample.AtLeast((int)Math.Ceiling(enough)))
        {
            outliers.Hot(which, key.Span, (long)(count * OneIn / elapsed.TotalSeconds), (double)count / _sample.Total);
        }
    }
}
