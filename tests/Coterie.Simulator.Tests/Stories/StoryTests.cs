using Coterie.Simulator.Stories;
using static Coterie.Simulator.Stories.Happening;

namespace Coterie.Simulator.Tests.Stories;

/// <summary>Checks the recorded runs of the player's chapter on R + W > N. <c>COTERIE_REWRITE=1</c> re-records them.</summary>
public sealed class StoryTests
{
    private static IEnumerable<(int N, int W, int R)> Settings =>
        from n in Enumerable.Range(1, StoryRecorder.CopiesMax) from w in Enumerable.Range(1, n) from r in Enumerable.Range(1, n) select (n, w, r);

    [Fact]
    [Quick]
    public void Every_setting_has_recordings_that_show_what_it_promises()
    {
        if (Recordings.AreRewritten)
        {
            Recordings.Keep("quorum", Settings.ToDictionary(
                static one => $"{one.N}{one.W}{one.R}",
                static one => StoryRecorder.Record(one.N, one.W, one.R).Select(static story => story.ToString())));
        }

        var recorded = Recordings.Read<Dictionary<string, string[]>>("quorum");
        Assert.Equal(Settings.Select(static one => $"{one.N}{one.W}{one.R}"), recorded.Keys);
        Assert.All(Settings, one => Check(one.N, one.W, one.R, [.. recorded[$"{one.N}{one.W}{one.R}"].Select(Story.Parse)]));
    }

    /// <summary>Timing and random choices may differ from the recordings, but the same rules must hold.</summary>
    [Theory]
    [InlineData(3, 1, 1)]
    [InlineData(3, 2, 2)]
    [InlineData(2, 2, 1)]
    [InlineData(2, 1, 2)]
    public void Nodes_still_do_what_the_recordings_show(int n, int w, int r) => Check(n, w, r, StoryRecorder.Record(n, w, r));

    private static void Check(int n, int w, int r, IReadOnlyList<Story> stories)
    {
        Assert.Equal(r + w <= n, stories[0].Has(ReturnedTea));
        Assert.Equal(r + w <= n, stories.Any(static story => story.Has(ReturnedTea)));
        Assert.Contains(stories, static story => story.Has(ReturnedCoffee));
        Assert.Equal(w < n && r > 1, stories.Any(static story => story.Has(Repaired)));
        Assert.True(stories.Count(static story => !story.Has(Killed)) >= 2);
        Assert.Equal(Enumerable.Range(1, n), stories.SelectMany(static story => story.Copies(Killed)));
        Assert.All(stories, story => Check(n, w, r, story));
    }

    private static void Check(int n, int w, int r, Story story)
    {
        var up = n - story.Copies(Killed).Count;
        Assert.Equal(story.Events.OrderBy(static one => one.Milliseconds), story.Events);
        Assert.Equal(story.Copies(Killed), story.Copies(Back));
        if (up < w)
        {
            Assert.Equal([Killed, WriteRefused, Back], story.Events.Select(static one => one.What));
            return;
        }

        var beforeSaved = new Story([.. story.Events.TakeWhile(static one => one.What != Saved)]);
        Assert.True(story.Has(Saved) && beforeSaved.Copies(Acknowledged).Count >= w);
        Assert.Empty(beforeSaved.Copies(Acknowledged).Except(beforeSaved.Copies(Written)));

        var asked = story.Copies(AskedTea, AskedCoffee);
        Assert.Equal(up < r ? 0 : r, asked.Distinct().Count());
        Assert.Equal(asked.Intersect(beforeSaved.Copies(Written)), story.Copies(AskedCoffee));
        Assert.True(story.Has(up < r ? ReadRefused : story.Has(AskedCoffee) ? ReturnedCoffee : ReturnedTea));
        Assert.Equal(story.Copies(AskedTea).Where(_ => story.Has(AskedCoffee)).Order(), story.Copies(Repaired).Order());

        // Each replica gets the value "coffee" exactly once. The killed replica gets it from a hint.
        Assert.Equal(Enumerable.Range(1, n), story.Copies(Written, Repaired, Hinted).Order());
        Assert.Equal(story.Copies(Killed), story.Copies(Hinted));
        Assert.Equal(story.Copies(Repaired).Order(), story.Copies(WrittenAgain).Order());
    }
}
