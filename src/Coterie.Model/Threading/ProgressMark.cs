namespace Coterie.Model.Threading;

/// <summary>Shows the watchdog that a loop still runs. One thread at a time writes it, and any thread may read it.</summary>
/// <param name="name">The loop's name as the subject of a sentence, such as "the storage writer".</param>
public sealed class ProgressMark(string name)
{
    /// <summary>The number of steps so far, negated while the loop is idle.</summary>
    private long _steps = -1;

    public string Name => name;

    /// <summary>Changes with each step; null while the loop has nothing to do.</summary>
    public long? Steps => Volatile.Read(ref _steps) is > 0 and var steps ? steps : null;

    /// <summary>Records progress. The loop must soon call this again, or call <see cref="Rest"/>, or the watchdog considers it stuck.</summary>
    public void Step() => Volatile.Write(ref _steps, Math.Abs(_steps) + 1);

    /// <summary>Marks the loop as idle, so that it may wait for work indefinitely.</summary>
    public void Rest() => Volatile.Write(ref _steps, -Math.Abs(_steps));
}
