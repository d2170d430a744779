using Coterie.Model.Ids;
using Coterie.Model.Threading;

namespace Coterie.Replica.Outliers;

/// <summary>Finds partitions that take more than their share of what this node is asked: from a sample, for ten seconds at a time.</summary>
internal sealed class HotPartitions(OutlierOptions options, TimeProvider time, PartitionOutliers outliers)
{
    /// <summary>A prime, so that it falls in step with nothing that clients repeat.</summary>
    public const int OneIn = 61;

    /// <summary>What is less than a tenth of all is not what makes a node slow.</summary>
    private const int ShareMin = 10;

    public static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly TrackedLock _gate = new();
    private readonly FrequentPartitions _sample = new();
    private long _began = time.GetTimestamp();
    private int _passed;

    /// <summary>For each read and each write (hot path).</summary>
    public void Look(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        // Threads overwrite what others count now and then: the sample is smaller by as much.
        if (++_passed >= OneIn)
        {
            _passed = 0;
            Take(table, token, partitionKey);
        }
    }

    private void Take(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        // Nobody waits for a sample: where two come at once there is one.
        if (!_gate.TryEnter(out var held))
        {
            return;
        }

        using (held)
        {
            var elapsed = time.GetElapsedTime(_began);
            if (elapsed >= Window)
            {
                Tell(elapsed);
                _sample.Clear();
                _began = time.GetTimestamp();
            }

            _sample.Add(table, token, partitionKey);
        }
    }

    private void Tell(TimeSpan elapsed)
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
