using System.Globalization;

namespace Coterie.Simulator.Stories;

/// <summary>What can happen in a story. The letters are those that the console's <c>story.js</c> reads.</summary>
public enum Happening
{
    None = 0,

    /// <summary>A copy's node is killed, before the write.</summary>
    Killed = 'k',

    /// <summary>The write turns a copy into coffee.</summary>
    Written = 'w',

    /// <summary>The write reaches a copy that a read has repaired already.</summary>
    WrittenAgain = 'l',

    /// <summary>A copy's acknowledgement reaches the write's coordinator.</summary>
    Acknowledged = 'a',
    Saved = 'S',
    WriteRefused = 'X',

    /// <summary>The read asks a copy that holds tea.</summary>
    AskedTea = 't',
    AskedCoffee = 'c',

    /// <summary>Read repair turns a copy into coffee.</summary>
    Repaired = 'p',
    ReturnedTea = 'T',
    ReturnedCoffee = 'C',
    ReadRefused = 'F',

    /// <summary>The killed node is started again.</summary>
    Back = 'b',

    /// <summary>A hint turns a copy into coffee.</summary>
    Hinted = 'h',
}

/// <param name="Copy">From 1; 0: it happens to a client.</param>
/// <param name="Milliseconds">Since the write was sent.</param>
public readonly record struct StoryEvent(Happening What, int Copy, long Milliseconds);

/// <summary>One recorded run: a write turns "tea" into "coffee", and a read follows. As text: <c>w2@3 a2@6 S@7 t1@9 T@12 w1@80</c>.</summary>
public sealed record Story(IReadOnlyList<StoryEvent> Events)
{
    public static Story Parse(string text) => new([.. text.Split(' ').Select(static word => new StoryEvent(
        (Happening)word[0], word[1] == '@' ? 0 : word[1] - '0', long.Parse(word.Split('@')[1], CultureInfo.InvariantCulture)))]);

    public bool Has(Happening what) => Events.Any(one => one.What == what);

    public IReadOnlyList<int> Copies(params Happening[] kinds) => [.. Events.Where(one => kinds.Contains(one.What)).Select(static one => one.Copy)];

    public override string ToString() => string.Join(' ', Events.Select(static one =>
        string.Create(CultureInfo.InvariantCulture, $"{(char)one.What}{one.Copy:#}@{one.Milliseconds}")));
}
