using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Coordinator;

/// <summary>
/// Requests that have met a change of who answers for their range (<see cref="RequestResult.Moved"/>): they are made again, with whoever answers now, until their time is up. That does nothing twice: a
/// write has its timestamp, a read has told nobody anything, and an increment comes here only if nobody has taken it.
/// </summary>
/// <param name="catchUp">Gets what a peer has shown to know of the metadata before this node.</param>
internal sealed class MovedRanges(TimeProvider time, Func<ValueTask> catchUp)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>Whether replicas that were chosen by that epoch may be the wrong ones now. One that has left since counts as dead, and no reply says that it has left.</summary>
    public static bool Since(Epoch placed, ClusterMetadata now) => now.Ring.Epoch > placed || now.Ring.LeastPlaced > placed;

    /// <param name="attempt">Given the time that is left.</param>
    /// <returns>Null: the time is up.</returns>
    public async Task<T?> AgainAsync<T>(TimeSpan timeout, Func<TimeSpan, ValueTask<T>> attempt, Func<T, RequestResult> resultOf)
        where T : struct
    {
        var began = time.GetTimestamp();
        for (var tries = 1; ; tries++)
        {
            await catchUp();
            var left = timeout - time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return null;
            }

            var outcome = await attempt(left);
            if (resultOf(outcome) != RequestResult.Moved)
            {
                return outcome;
            }

            await Task.Delay(Pause * tries, time);
        }
    }
}
