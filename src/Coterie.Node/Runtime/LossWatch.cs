namespace Coterie.Node.Runtime;

/// <summary>
/// Logs that this node is missing lost data, and later that it has recovered. In between, other nodes may hold the only copy, so operators
/// must not remove their data.
/// </summary>
/// <param name="incomplete">Returns the number of tables and replica groups that are missing data on this node.</param>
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
