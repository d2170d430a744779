namespace Coterie.Replica.Merkle;

/// <summary>
/// Spreads a background update of Merkle leaves over time, with a pause after each step that overlapped a client's request. In one
/// piece, the update would compete with those requests for tens of milliseconds.
/// </summary>
/// <param name="isAwaited">Whether another update waits for this one.</param>
internal sealed class UpdatePace(ClientsFirst clientsFirst, TimeProvider time, Func<bool> isAwaited)
{
    /// <summary>After this time the update continues at full speed, so that pauses delay the next one by a bounded time.</summary>
    private static readonly TimeSpan RelaxedMax = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest pause, and so the longest that a pause delays a comparison.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(10);

    private readonly long _began = time.GetTimestamp();
    private ClientsFirst.Work _step = clientsFirst.Begin();

    /// <summary>Whether the update has time to use only one thread, and to pause.</summary>
    public bool IsRelaxed => !isAwaited() && time.GetElapsedTime(_began) < RelaxedMax;

    /// <summary>Ends a step. Completes when the next may begin.</summary>
    public async Task PauseAsync()
    {
        if (IsRelaxed)
        {
            var rest = clientsFirst.End(_step);
            await Task.Delay(rest < PauseMax ? rest : PauseMax, time);
            _step = clientsFirst.Begin();
        }
    }
}
