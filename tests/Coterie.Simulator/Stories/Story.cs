using System.Globalization;

namespace Coterie.Simulator.Stories;

/// <summary>The kinds of event in a recorded story. The console's <c>story-chapter-2-quorum.js</c> reads these letters.</summary>
public enum Happening
{
    None = 0,

    /// <summary>A replica's node is killed before the write.</summary>
    Killed = 'k',

    /// <summary>The write changes a replica's value to "coffee".</summary>
    Written = 'w',

    /// <summary>The write reaches a replica that read repair has already updated.</summary>
    WrittenAgain = 'l',

    /// <summary>A replica's acknowledgement reaches the write's coordinator.</summary>
    Acknowledged = 'a',
    Saved = 'S',
    WriteRefused = 'X',

    /// <summary>The read queries a replica that still has "tea".</summary>
    AskedTea = 't',
    AskedCoffee = 'c',

    /// <summary>Read repair changes a replica's value to "coffee".</summary>
    Repaired = 'p',
    ReturnedTea = 'T',
    ReturnedCoffee = 'C',
    ReadRefused = 'F',

    /// <summary>The killed node is started again.</summary>
    Back = 'b',

    /// <summary>A hint changes a replica's value to "coffee".</summary>
    Hinted = 'h',
}

/// <param name="Copy">The replica's number, starting at 1, or 0 for a client event.</param>
/// <param name="Milliseconds">The time since the write was sent.</param>
public readonly record struct StoryEvent(Happening What, int Copy, long Milliseconds);

/// <summary>A recorded write of "coffee" over "tea", followed by a read. As text: <c>w2@3 a2@6 S@7 t1@9 T@12 w1@80</c>.</summary>
public sealed record Story(IReadOnlyList<StoryEvent> Events)
{
    public static Story Parse(string text) => new([.. text.Split(' ').Select(static word => new StoryEvent(
        (Happening)word[0], word[1] == '@' ? 0 : word[1] - '0', long.Parse(word.Split('@')[1], CultureInfo.InvariantCulture)))]);

    public bool Has(Happening what) => Events.Any(one => one.What == what);

    public IReadOnlyList<int> Copies(params Happening[] kinds) => [.. Events.Where(one => kinds.Contains(one.What)).Select(static one => one.Copy)];

    public override string ToString() => string.Join(' ', Events.Select(static one =>
        string.Create(CultureInfo.InvariantCulture, $"{(char)one.What}{one.Copy:#}@{one.Milliseconds}")));
}
