namespace Coterie.Model.Threading;

/// <summary>Shows the watchdog that a loop still runs. One thread at a time writes it, and any thread may read it.</summary>
/// <param name="name">The subject of a sentence: "the storage writer".</param>
public sealed class ProgressMark(string name)
{
    /// <summary>Negative while it rests.</summary>
    private long _steps = -1;

    public string Name => name;

    /// <summary>Changes with each step; null while the loop has nothing to do.</summary>
    public long? Steps => Volatile.Read(ref _steps) is > 0 and var steps ? steps : null;

    /// <summary>Another call of this or of <see cref="Rest"/> must follow soon.</summary>
    public void Step() => Volatile.Write(ref _steps, Math.Abs(_steps) + 1);

    /// <summary>The loop waits for work, however long that takes.</summary>
    public void Rest() => Volatile.Write(ref _steps, -Math.Abs(_steps));
}
