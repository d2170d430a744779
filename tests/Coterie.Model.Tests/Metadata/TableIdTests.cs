using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Model.Tests.Metadata;

/// <summary>Tests that a table id is never used for two feeds. All tables here are created with the same id.</summary>
public sealed class TableIdTests
{
    private const string Used = "belongs to another table's feed";

    private static readonly Guid Id = TestSchema.Table("k", "t").Id;
    private static readonly DropTable Drop = new("k", "t", false);

    [Fact]
    public void The_id_of_a_table_with_a_feed_is_refused_while_it_is_live_dropped_or_forgotten()
    {
        var live = After(Start(10), Feed("t", isOn: true));
        var dropped = After(live, Drop);
        var forgotten = After(dropped, new ForgetDropped([DroppedThing.AllOf(dropped)[0].Name]));

        Assert.Equal<Guid>([Id], forgotten.RetiredTableIds);
        Assert.All([live, dropped, forgotten], static metadata =>
            Assert.Contains(Used, MetadataTransition.Apply(metadata, Create("k", "u")).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_one_of_the_tables_with_an_id_can_get_a_feed()
    {
        var both = After(Start(10), Create("k", "u"), Feed("t", isOn: true));
        Assert.Contains(Used, MetadataTransition.Apply(both, Feed("u", isOn: true)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Truncated_rows_do_not_take_the_id_of_a_dropped_feed()
    {
        var dropped = After(Start(10), Feed("t", isOn: true), Feed("t", isOn: false), new TruncateTable("k", "t"), Drop);
        var things = DroppedThing.AllOf(dropped);

        var back = After(dropped, new UndropTable(things[0].Name, "k", "rows", Id), new UndropTable(things[1].Name, "k", "t", Id));

        Assert.NotEqual(Id, back.Table("k", "rows")!.Id);
        Assert.Equal(Id, back.Table("k", "t")!.Id);
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void A_table_of_an_undropped_keyspace_leaves_its_id_to_a_live_table(ushort level, bool keeps)
    {
        var again = After(
            Start(level), new DropKeyspace("k", false), new CreateKeyspace(TestSchema.Keyspace("n"), false), Create("n", "t"));
        var back = After(again, new UndropKeyspace(again.DroppedKeyspaces.Keys.Single(), "k"));
        Assert.Equal(keeps, back.Table("k", "t")!.Id == Id);
    }

    [Fact]
    public void At_level_9_the_log_gives_the_results_of_the_last_release()
    {
        var again = After(Start(9), Feed("t", isOn: true), Feed("t", isOn: false), Feed("t", isOn: true));
        Assert.Equal(0, again.Table("k", "t")!.Options.Feed!.Period);
        Assert.NotNull(After(again, Drop, Create("k", "t"), Feed("t", isOn: true)).Table("k", "t")!.Feed);
    }

    private static ClusterMetadata Start(ushort level) => After(
        TestSchema.Bootstrapped with { FormatLevel = new FormatLevel(level) },
        new CreateKeyspace(TestSchema.Keyspace("k"), false),
        Create("k", "t"));

    private static CreateTable Create(string keyspace, string name) => new(TestSchema.Table(keyspace, name), false);

    private static AlterTable Feed(string table, bool isOn) =>
        new("k", table, false, new SetTableOptions(new TableOptions { Feed = new FeedOptions(isOn, 0, 0) }, GivenOptions.None));

    private static ClusterMetadata After(ClusterMetadata metadata, params MetadataChange[] changes) =>
        changes.Aggregate(metadata, static (now, change) =>
        {
            var next = MetadataTransition.Apply(now, change.At(DateTimeOffset.UnixEpoch.AddSeconds(now.Epoch.Value), now.FormatLevel));
            Assert.True(next.Changed, next.Message);
            return MetadataCodec.DecodeMetadata(MetadataCodec.Encode(next.Metadata));
        });
}
