using Coterie.Simulator.Stories;
using Coterie.Tools.Lab;

namespace Coterie.Simulator.Tests.Stories;

/// <summary>Checks that a fresh run and the stored recording of each chapter both show what the player's captions say.</summary>
public sealed class ChapterTests
{
    private const int Million = 1_000_000;

    [Fact]
    [Quick]
    public void Writes_wait_for_the_election_only_where_there_is_a_leader() => Check("leader", LeaderStory.Record(), static run =>
    {
        var during = run.LeaderBased.Where(write => write.Sent > run.DiedAt && write.Sent < run.ElectedAt).ToList();
        Assert.NotEqual(run.Leader, run.Successor);
        Assert.InRange(during.Count, 3, run.LeaderBased.Count);
        Assert.All(during, write => Assert.InRange(write.Saved, run.ElectedAt, run.ElectedAt + 500));
        Assert.All(
            run.Leaderless.Concat(run.LeaderBased.Where(write => write.Sent < run.DiedAt)),
            static write => Assert.InRange(write.Saved - write.Sent, 0, 50));
    });

    [Fact]
    public void A_read_returns_the_lone_newer_value_and_mends_the_other_copies() => Check("repair", ReadRepairStory.Record(), static run =>
    {
        var (tea, coffee) = (run.Start[0], run.Before[1]);
        Assert.Equal(("tea", "coffee", "coffee"), (tea.Value, coffee.Value, run.Returned));
        Assert.True(coffee.Timestamp > tea.Timestamp);
        Assert.Equal([tea, tea, tea], run.Start);
        Assert.Equal([tea, coffee, tea], run.Before);
        Assert.Equal([coffee, coffee, coffee], run.After);
    });

    [Fact]
    public void An_exchange_finds_one_row_with_few_hashes()
    {
        Check(MerkleStory.Record(10_000), 10_000);
        Check(Recordings.Read<MerkleStory>("merkle"), Million);
    }

    [Fact]
    [Long]
    public void An_exchange_finds_one_row_of_a_million() => Check("merkle", MerkleStory.Record(Million), static run => Check(run, Million));

    [Fact]
    public async Task Only_the_ordinary_cart_loses_the_coffee() => Check("cart", await CartStory.RecordAsync(), static run =>
    {
        Assert.Equal(
            [
                "Fill milk tea: milk tea / milk tea",
                "Split : milk tea / milk tea",
                "Add coffee: milk tea / coffee milk tea",
                "Remove milk: milk tea / coffee tea",
                "Empty milk tea:  / coffee tea",
                "Add sugar: sugar / coffee tea",
                "Heal : coffee sugar / coffee sugar",
            ],
            run.Steps.Select(static step =>
                $"{step.Action} {Words(step.Items)}: {Words(step.Laptop.AddWins)} / {Words(step.Phone.AddWins)}"));
        Assert.All(
            run.Steps.SkipLast(1).SelectMany(static step => new[] { step.Laptop, step.Phone }),
            static (CartItems view) => Assert.Equal(view.AddWins, view.Ordinary));
        Assert.Equal(("sugar", "sugar"), (Words(run.Steps[^1].Laptop.Ordinary), Words(run.Steps[^1].Phone.Ordinary)));
        Assert.Equal(("coffee", ""), (Words(run.Lost.Ordinary), Words(run.Lost.AddWins)));

        // The player explains the result by two rules. An add-wins row stays unless a deletion names its tag.
        var added = run.Moments.SelectMany(static moment => moment.Laptop.Concat(moment.Phone)).Distinct().ToList();
        var deleted = run.Moments.SkipLast(1).Zip(run.Moments.Skip(1).SkipLast(1))
            .SelectMany(static pair => pair.First.Laptop.Except(pair.Second.Laptop).Concat(pair.First.Phone.Except(pair.Second.Phone)));
        Assert.Equal(4, added.DistinctBy(static row => row.Tag).Count());
        Assert.Equal(added.Except(deleted), run.Moments[^1].Laptop);
        Assert.Equal(run.Moments[^1].Laptop, run.Moments[^1].Phone);

        // An ordinary row stays if it is newer than the emptying. Each step has a minute of its own.
        Assert.Equal(run.Steps.Count, run.Moments.DistinctBy(static moment => moment.At / 60_000).Count());
        var timed = run.Steps.Zip(run.Moments, static (step, moment) => (step.Action, step.Items, moment.At)).ToList();
        var emptiedAt = timed.Single(static step => step.Action == CartAction.Empty).At;
        Assert.Equal(
            timed.Where(step => step.Action == CartAction.Add && step.At > emptiedAt).SelectMany(static step => step.Items),
            run.Steps[^1].Laptop.Ordinary);
    });

    [Fact]
    public void Only_the_reader_by_time_misses_the_late_write() => Check("feed", FeedStory.Record(), static run =>
    {
        FeedStep[] steps = [run.Start, run.Cut, run.Later, run.Heal, run.Next];
        Assert.Equal(
            [
                "tea / tea / tea",
                "tea / tea / tea coffee",
                "tea milk / tea milk / tea coffee",
                "tea coffee milk / tea coffee milk / tea coffee milk",
                "tea coffee milk sugar / tea coffee milk sugar / tea coffee milk sugar",
            ],
            steps.Select(static step => string.Join(" / ", step.Stored.Select(Items))));
        Assert.Equal(["tea", "tea", "tea milk", "tea milk", "tea milk sugar"], steps.Select(static step => Items(step.ByTime)));
        Assert.Equal(["tea", "tea", "tea milk", "tea milk coffee", "tea milk coffee sugar"], steps.Select(static step => Items(step.ByFeed)));
        Assert.Equal([1, 2, 3, 4], run.Next.ByFeed.Select(static row => row.Position));

        static string Items(IEnumerable<StoryRow> rows) => Words(rows.Select(static row => row.Item));
    });

    private static string Words(IEnumerable<string> items) => string.Join(' ', items);

    private static void Check<T>(string chapter, T fresh, Action<T> check)
    {
        check(Recordings.Keep(chapter, fresh));
        check(Recordings.Read<T>(chapter));
    }

    private static void Check(MerkleStory run, int rows)
    {
        Assert.Equal((rows, 1, "tea", "coffee"), (run.Rows, run.RowsSent, run.Before, run.After));
        Assert.Equal((1, rows), (run.Levels[0].Parts, run.Levels[0].Rows));
        Assert.Equal(run.Levels[0].NewerHash, run.MendedHash);
        Assert.Equal(run.Levels[^2].Rows, run.Levels[^1].Parts);
        Assert.All(run.Levels, static level => Assert.NotEqual(level.NewerHash, level.OlderHash));
        Assert.Equal(run.Levels.Sum(static level => level.Parts), run.Hashes);
        Assert.InRange(run.Hashes, 1, 2_000);
    }
}
