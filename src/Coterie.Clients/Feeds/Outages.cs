using Coterie.Clients.Connections;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Feeds;

/// <summary>Repeats a feed's requests for as long as the cluster is unavailable, overloaded or too slow.</summary>
internal static class Outages
{
    public static Task RetryAsync(this CoterieClient db, Func<Task> request, CancellationToken cancellationToken) => db.RetryAsync(
        async () =>
        {
            await request();
            return true;
        },
        cancellationToken);

    public static async Task<T> RetryAsync<T>(this CoterieClient db, Func<Task<T>> request, CancellationToken cancellationToken)
    {
        await Scheduling.LeaveContext();
        var topology = db.Runner.Topology;
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return await request();
            }
            catch (Exception e) when (e.IsOutage())
            {
                if (isFirst)
                {
                    topology.Log.FeedDelayed(e.Message);
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(topology.Environment.Random.Next(200, 400)), topology.Environment.Time, cancellationToken);
        }
    }
}
