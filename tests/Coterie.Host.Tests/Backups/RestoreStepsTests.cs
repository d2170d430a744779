using System.Collections.Immutable;
using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests a restore's schema changes, including interrupted restores and backups taken during a restore.</summary>
public sealed class RestoreStepsTests
{
    private static readonly ClusterMetadata Empty = Members.Of(Members.Node(1)) with { FormatLevel = FormatLevel.Newest };
    private static readonly ClusterMetadata Shop = With("a", "b", "c");
    private static readonly RestoreRequest All = new("/backups", []);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rerunning_a_restore_interrupted_at_any_step_does_only_the_remaining_work(bool replace)
    {
        var request = All with { Replace = replace };
        for (var steps = 1; ; steps++)
        {
            var cluster = new MadeUpCluster(replace ? Shop : Empty, Part("one", Shop)) { StepsLeft = steps };
            if (await Record.ExceptionAsync(() => cluster.RestoreAsync(request)) is not { } broken)
            {
                Assert.True(steps > 8);
                return;
            }

            Assert.IsType<OperationCanceledException>(broken);
            var made = RestoreMark.TablesOf(cluster.Metadata).Where(static table => table.Id.Version == 8).ToList();
            var inUse = made.Where(static table => !RestoreMark.IsFilling(table)).ToList();
            if (made.Count > 0)
            {
                cluster.Backups.Add([Part("two", cluster.Metadata)]);
            }

            cluster.StepsLeft = int.MaxValue;
            cluster.Filled.Clear();

            Assert.Equal("one", (await cluster.RestoreAsync(request)).Plan.Backup);
            Assert.Equal(["a", "b", "c"], inUse.Select(static table => table.Name).Concat(cluster.Filled));
            Assert.Equal(["a: of a", "b: of b", "c: of c"], Comments(cluster));
            Assert.All(inUse, table => Assert.Equal(table.StorageId, cluster.Metadata.Table("shop", table.Name)!.StorageId));
        }
    }

    [Theory]
    [InlineData("a", "b c")]
    [InlineData("b", "a c")]
    [InlineData("c", "a b")]
    public async Task A_table_that_cannot_be_created_does_not_stop_the_others(string refused, string others)
    {
        var cluster = new MadeUpCluster(Empty, Part("one", Shop)) { RefusedTable = refused };

        Assert.EndsWith($"Restore shop.{refused} with --table once that is mended", await cluster.RefusalAsync(All), StringComparison.Ordinal);
        Assert.Equal(others.Split(' ').Select(static name => $"{name}: of {name}"), Comments(cluster));

        cluster.RefusedTable = null;
        await cluster.RestoreAsync(All with { Tables = [$"shop.{refused}"] });
        Assert.Equal(["a: of a", "b: of b", "c: of c"], Comments(cluster));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Dropping_the_unfinished_table_or_changing_its_comment_stops_all_replacements(bool drops)
    {
        var comment = new SetTableOptions(new TableOptions { Comment = "stop" }, GivenOptions.Comment);
        var cluster = new MadeUpCluster(Shop, Part("one", Shop))
        {
            Meanwhile = drops ? new DropTable("shop", "a_restored", IfExists: false) : new AlterTable("shop", "a_restored", false, comment),
        };

        Assert.EndsWith("That stops the restore", await cluster.RefusalAsync(All with { Replace = true }), StringComparison.Ordinal);
        Assert.All(RestoreMark.TablesOf(Shop), table => Assert.Equal(table.Id, cluster.Metadata.Table("shop", table.Name)!.Id));
        Assert.Equal(["a"], cluster.Filled);
    }

    [Fact]
    public async Task An_unfinished_table_that_took_writes_is_left_out_only_on_request()
    {
        var source = new MadeUpCluster(Shop with { FormatLevel = new FormatLevel(10) }, Part("one", Shop));
        await source.BreakOffAsync(All with { Tables = ["shop.a"], As = "x" }, steps: 1);
        var cluster = new MadeUpCluster(Empty, Part("two", source.Metadata));

        Assert.EndsWith("You can restore the other tables with --incomplete", await cluster.RefusalAsync(All), StringComparison.Ordinal);
        await cluster.RestoreAsync(All with { Incomplete = true });
        Assert.Equal(["a", "b", "c"], cluster.Filled);
    }

    [Fact]
    public async Task A_keyspace_without_tables_is_restored_by_its_name()
    {
        var cluster = new MadeUpCluster(Empty, Part("one", With()));

        await cluster.RestoreAsync(All with { Tables = ["shop"] });

        Assert.Contains("shop", cluster.Metadata.Keyspaces.Keys);
    }

    [Fact]
    public async Task Tables_of_an_earlier_restore_are_replaced_like_any_others()
    {
        var cluster = new MadeUpCluster(Empty, Part("one", Shop));
        await cluster.RestoreAsync(All);
        await cluster.BreakOffAsync(All with { Replace = true }, steps: 1);

        await cluster.RestoreAsync(All with { Replace = true });

        Assert.Equal(["a", "b", "c"], cluster.Filled);
    }

    [Theory]
    [InlineData(false, "shop.a")]
    [InlineData(true, "shop.a_restored")]
    public async Task A_restore_does_not_resume_from_another_backup_if_its_own_is_gone(bool replace, string half)
    {
        var cluster = new MadeUpCluster(Empty, Part("one", Shop));
        await cluster.BreakOffAsync(All with { Replace = replace }, steps: 2);
        cluster.Backups[0] = [Part("two", Shop)];

        Assert.StartsWith($"{half} is half restored from the backup one", await cluster.RefusalAsync(All with { Replace = replace }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rows_of_another_table_do_not_go_into_a_half_restored_one()
    {
        var cluster = new MadeUpCluster(Shop, Part("one", Shop));
        await cluster.BreakOffAsync(All with { Tables = ["shop.a"], As = "x" }, steps: 1);

        Assert.StartsWith("shop.x is half restored", await cluster.RefusalAsync(All with { Tables = ["shop.b"], As = "x" }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_mark_of_another_restore_does_not_choose_the_backup()
    {
        var cluster = new MadeUpCluster(Shop, Part("one", Shop));
        await cluster.BreakOffAsync(All with { Tables = ["shop.a"], As = "x" }, steps: 1);
        cluster.Backups.Add([Part("two", Shop)]);

        Assert.Equal("two", (await cluster.RestoreAsync(All with { Replace = true })).Plan.Backup);
    }

    [Fact]
    public async Task A_table_is_complete_only_if_its_restore_finished_before_every_backup_part()
    {
        var request = All with { Tables = ["shop.a"] };
        var source = new MadeUpCluster(Empty, Part("one", Shop));
        await source.BreakOffAsync(request, steps: 2);
        var filling = source.Metadata;
        await source.RestoreAsync(request);
        var whole = Part("two", source.Metadata);
        var overtaken = whole with { Description = whole.Description with { Restoring = [source.Metadata.Table("shop", "a")!.Id] } };

        foreach (var parts in new BackupPart[][] { [Part("two", filling)], [whole, Part("two", filling, node: 2)], [whole, Part("two", Empty, node: 2)], [overtaken] })
        {
            Assert.StartsWith("shop.a was still being restored when the backup two was taken", await new MadeUpCluster(Empty, parts).RefusalAsync(request), StringComparison.Ordinal);
        }

        await new MadeUpCluster(Empty, whole).RestoreAsync(request);
    }

    [Fact]
    public async Task An_incomplete_table_is_restored_only_on_request_and_with_a_note()
    {
        var source = new MadeUpCluster(Shop, Part("one", Shop));
        await source.BreakOffAsync(All with { Tables = ["shop.a"], As = "x" }, steps: 1);
        var cluster = new MadeUpCluster(Empty, Part("two", source.Metadata));
        var half = All with { Tables = ["shop.x"], Incomplete = true };

        Assert.EndsWith("never with --replace", await cluster.RefusalAsync(half with { Replace = true }), StringComparison.Ordinal);
        Assert.Contains("it is left out. Restore it", Assert.Single((await cluster.RestoreAsync(All)).Notes), StringComparison.Ordinal);
        Assert.EndsWith("rows may be missing", Assert.Single((await cluster.RestoreAsync(half)).Notes), StringComparison.Ordinal);
        Assert.Equal(["a: of a", "b: of b", "c: of c", "x: restored in part from the backup two"], Comments(cluster));
    }

    [Fact]
    public async Task The_staging_table_of_an_unfinished_replacement_is_skipped()
    {
        var source = new MadeUpCluster(Shop, Part("one", Shop));
        await source.BreakOffAsync(All with { Replace = true }, steps: 1);
        var cluster = new MadeUpCluster(Empty, Part("two", source.Metadata));

        await cluster.RestoreAsync(All);

        Assert.Equal(["a: of a", "b: of b", "c: of c"], Comments(cluster));
    }

    [Fact]
    public async Task The_staging_table_gets_an_unused_name_within_the_length_limit()
    {
        string[] names = ["a", "a_restored", new('z', Limits.TableNameLengthMax - 1), new('z', Limits.TableNameLengthMax)];
        var cluster = new MadeUpCluster(With("a"), Part("one", With(names)));

        var steps = await cluster.RestoreAsync(All with { Replace = true });

        Assert.Equal("a_restored2", steps.Left[0].Target);
        Assert.Equal(names.Select(static name => $"{name}: of {name}"), Comments(cluster));
    }

    [Fact]
    public async Task A_concurrently_created_table_gets_no_restored_rows()
    {
        var cluster = new MadeUpCluster(Empty, Part("one", Shop)) { Meanwhile = new CreateTable(Table("b"), IfNotExists: true) };

        Assert.StartsWith("shop.b was dropped or created by someone else", await cluster.RefusalAsync(All), StringComparison.Ordinal);
        Assert.Equal(["a", "c"], cluster.Filled);
    }

    [Fact]
    public async Task A_table_that_is_truncated_meanwhile_is_not_finished()
    {
        var cluster = new MadeUpCluster(Empty, Part("one", Shop)) { Meanwhile = new TruncateTable("shop", "a") };

        Assert.StartsWith("shop.a was truncated in the meantime", await cluster.RefusalAsync(All), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resumed_restore_gives_a_new_id_to_a_table_that_was_dropped_with_its_feed()
    {
        var feed = new SetTableOptions(new TableOptions { Feed = new(IsOn: true, 2, 60) }, GivenOptions.None);
        var backup = MetadataTransition.Apply(Shop, new AlterTable("shop", "a", false, feed)).Metadata;
        var cluster = new MadeUpCluster(Empty, Part("one", backup));
        await cluster.BreakOffAsync(All, steps: 6);
        var first = cluster.Metadata.Table("shop", "a")!.Feed!;
        await cluster.ChangeAsync(new DropTable("shop", "a", false), CancellationToken.None);

        Assert.True((await cluster.RestoreAsync(All)).IsResumed);

        Assert.NotEqual(first.Table.Id, cluster.Metadata.Table("shop", "a")!.Feed!.Table.Id);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(11)]
    public async Task A_position_is_recorded_in_the_marker_of_the_level_at_which_the_restore_began(ushort level)
    {
        var cluster = new MadeUpCluster(Empty with { FormatLevel = new(level) });
        var step = new RestoreSteps(new RestorePlan(All with { Replace = true }, [Part("one", Shop)], Shop), cluster.Metadata, Guid.NewGuid()).Left[0];
        var schema = new RestoredSchema(cluster, () => cluster.Metadata, Shop, TimeProvider.System, static _ => { });
        await schema.CreateAsync(step, CancellationToken.None);
        await cluster.ChangeAsync(new RaiseFormatLevel(FormatLevel.Newest), CancellationToken.None);

        await schema.MarkAsync(step, "basis", new(-5), CancellationToken.None);

        var marked = cluster.Metadata.Table("shop", step.Target)!;
        Assert.Equal((step.Mark, -5L), (RestoreMark.Of(marked), RestoreMark.DoneOf(marked, "basis").Value));
    }

    [Fact]
    public async Task A_late_position_does_not_mark_a_finished_table()
    {
        var cluster = new MadeUpCluster(Empty with { FormatLevel = RestoreMark.PositionSince });
        var step = new RestoreSteps(new RestorePlan(All, [Part("one", Shop)], Shop), cluster.Metadata, Guid.NewGuid()).Left[0];
        var schema = new RestoredSchema(cluster, () => cluster.Metadata, Shop, TimeProvider.System, static _ => { });
        var table = await schema.CreateAsync(step, CancellationToken.None);
        var stale = cluster.Metadata;
        await schema.FinishAsync(step, table, CancellationToken.None);

        var late = new RestoredSchema(cluster, () => stale, Shop, TimeProvider.System, static _ => { });
        await late.MarkAsync(step, "basis", new(-5), CancellationToken.None);
        var import = new TableOptions { Comment = $"the import of one{PositionComments.BeforeItems(table)}256" };
        var position = new AlterTable("shop", table.Name, IfExists: false, new SetTableOptions(import, GivenOptions.Comment));
        await cluster.ChangeAsync(position, CancellationToken.None);

        Assert.Equal(["a: of a"], Comments(cluster));
    }

    [Fact]
    public async Task A_replacement_reports_the_nodes_that_have_missed_it()
    {
        var cluster = new MadeUpCluster(With("a"), Part("one", With("a"))) { Warning = "Node 3 is away." };

        await cluster.RestoreAsync(All with { Replace = true });

        Assert.Equal(["shop.a is replaced. Node 3 is away."], cluster.Notes);
    }

    [Fact]
    public void Only_a_changed_loss_makes_a_restore_fill_a_table_again()
    {
        var (one, two) = (Members.Id(1), Members.Id(2));

        Assert.True(RestoreBasis.HasNewLoss(new() { [one] = [0], [two] = [0] }, new() { [two] = [1] }));
        Assert.False(RestoreBasis.HasNewLoss(new() { [one] = [0], [two] = [1] }, new() { [two] = [1] }));
        Assert.False(RestoreBasis.HasNewLoss(new() { [one] = [0] }, new() { [one] = [0], [two] = [1] }));
    }

    [Fact]
    public void A_restore_reports_omitted_data_centres()
    {
        var topology = new NetworkTopologyStrategy(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add("dc1", 3).Add("dc2", 2));
        var wide = Shop with { Keyspaces = Shop.Keyspaces.SetItem("shop", new KeyspaceSchema("shop", topology) { Tables = Shop.Keyspaces["shop"].Tables }) };

        Assert.StartsWith(
            "keyspace shop has replication {'dc1': 1} here, and had replication {'dc1': 3, 'dc2': 2}",
                Assert.Single(new RestoreSteps(new RestorePlan(All, [Part("one", wide)], wide), Empty, Guid.NewGuid()).Notes), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Comments(MadeUpCluster cluster) => RestoreMark.TablesOf(cluster.Metadata).Select(static table => $"{table.Name}: {table.Options.Comment}");

    private static TableSchema Table(string name) =>
        new("shop", name, Guid.NewGuid(), default, [new ColumnSchema("k", ColumnKind.PartitionKey, NativeType.Text, 0, false, new ColumnId(0))], new TableOptions { Comment = $"of {name}" });

    private static ClusterMetadata With(params string[] tables) => tables.Aggregate(
        MetadataTransition.Apply(Empty, new CreateKeyspace(new KeyspaceSchema("shop", new SimpleStrategy(1)), IfNotExists: false)).Metadata,
        static (metadata, name) => MetadataTransition.Apply(metadata, new CreateTable(Table(name), IfNotExists: false)).Metadata);

    private static BackupPart Part(string backup, ClusterMetadata metadata, int node = 1) => new(
        new DirectoryStore(Path.GetFullPath("/backups")),
        $"{backup}/{node}",
        Members.Id(node),
        new PartDescription(1, backup, "", "", Members.Id(node).ToString(), DateTimeOffset.UnixEpoch, 1, 7, null, new Dictionary<string, string>(), []),
        metadata);

    /// <summary>A fake cluster with a schema and no rows. A step is one schema change or the filling of one table.</summary>
    private sealed class MadeUpCluster(ClusterMetadata metadata, params BackupPart[] backup) : IMetadataChanger
    {
        public ClusterMetadata Metadata { get; private set; } = metadata;

        /// <summary>The backups, oldest first.</summary>
        public List<BackupPart[]> Backups { get; } = [backup];

        public List<string> Filled { get; } = [];

        public int StepsLeft { get; set; } = int.MaxValue;

        public string? RefusedTable { get; set; }

        /// <summary>The warning that every change returns.</summary>
        public string? Warning { get; init; }

        public List<string> Notes { get; } = [];

        /// <summary>A concurrent schema change, applied while a table is being filled.</summary>
        public MetadataChange? Meanwhile { get; init; }

        public async Task<RestoreSteps> RestoreAsync(RestoreRequest request)
        {
            var steps = await RestoreSteps.OfAsync(request, Metadata, Guid.NewGuid(), name => Task.FromResult<IReadOnlyList<BackupPart>>(
                Backups.FindLast(parts => name is null || parts[0].Description.Backup == name) ?? throw new BackupException("there is no backup")));
            steps.Check();
            var schema = new RestoredSchema(this, () => Metadata, steps.Plan.Metadata, TimeProvider.System, Notes.Add);
            await steps.RunAsync(schema, (place, _) => FillAsync(steps.Left[place]), static _ => { }, CancellationToken.None);
            return steps;
        }

        public async Task<string> RefusalAsync(RestoreRequest request) => (await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(request))).Message;

        public async Task BreakOffAsync(RestoreRequest request, int steps)
        {
            StepsLeft = steps;
            await Assert.ThrowsAsync<OperationCanceledException>(() => RestoreAsync(request));
            StepsLeft = int.MaxValue;
            Filled.Clear();
        }

        public Task<ChangeResult> ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
        {
            Step();

            // Below format level 11, a restore marked its tables only in their comments.
            if (change is CreateTable { Table: var table } marked && Metadata.FormatLevel < RestoreMark.TypedSince)
            {
                change = marked with { Table = table.WithOptions(table.Options with { Restore = null }) };
            }

            var isRefused = change is CreateTable create && create.Table.Name == RefusedTable;
            var outcome = MetadataTransition.Apply(Metadata, isRefused ? new DropTable("shop", "missing", IfExists: false) : change);
            Metadata = outcome.Metadata;
            return Task.FromResult(new ChangeResult(outcome, Warning));
        }

        private Task FillAsync(RestoreStep step)
        {
            Step();
            Filled.Add(step.Table.Name);
            Metadata = Meanwhile is null ? Metadata : MetadataTransition.Apply(Metadata, Meanwhile).Metadata;
            return Task.CompletedTask;
        }

        private void Step()
        {
            if (StepsLeft-- == 0)
            {
                throw new OperationCanceledException();
            }
        }
    }
}
