using Coterie.Replica.Deletes;

namespace Coterie.Node.Runtime;

/// <summary>Logs an error once a minute while floors are in the future, since only an operator can reset them.</summary>
internal sealed class FloorWatch(NodeContext node, HorizonIndex horizons) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    protected override async Task RunAsync()
    {
        while (true)
        {
            if (horizons.FloorsAhead is > 0 and var tables)
            {
                node.Log.FloorsAhead(tables);
            }

            await Task.Delay(Interval, node.Time, Stopping);
        }
    }
}
