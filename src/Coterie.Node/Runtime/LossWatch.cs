using Coterie.Model;

namespace Coterie.Node.Runtime;

/// <summary>
/// Says in the log that a node that has lost data does not have all of it back, and then that it has: until then the others hold what may be the only copy, and
/// nobody must take the data of another one away.
/// </summary>
/// <param name="incomplete">For how many tables and groups of replicas something is missing here.</param>
internal sealed class LossWatch(NodeContext node, Func<int> incomplete) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    protected override async Task RunAsync()
    {
        if (incomplete() is not (> 0 and var count))
        {
            return;
        }

        node.Log.Incomplete(count);
        using var timer = new PeriodicTimer(Interval, node.Time);
        while (incomplete() > 0)
        {
            await timer.WaitForNextTickAsync(Stopping);
        }

        node.Log.Whole();
    }
}
