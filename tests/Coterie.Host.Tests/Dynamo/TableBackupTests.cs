using System.Text.Json.Nodes;
using Coterie.Backups.Catalog;
using Coterie.Dynamo;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Tables;
using Coterie.Host.Backups;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Processes.Fixtures;
using Coterie.Server.Access;

namespace Coterie.Host.Tests.Dynamo;

[Collection(nameof(StoreCluster))]
public sealed class TableBackupTests(StoreCluster cluster)
{
    private const string Denied = "AccessDeniedException";
    private const string Restore = "RestoreTableFromBackup";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_is_listed_restored_and_deleted_through_other_nodes()
    {
        const string Table = "'TableName': 'my-orders'";
        await cluster.CreateAsync("my-orders", items: 9);
        await cluster.AskAsync("UpdateTimeToLive", Table + ", 'TimeToLiveSpecification': {'Enabled': true, 'AttributeName': 'until'}");
        await cluster.AskAsync("UpdateTable", Table + ", 'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'KEYS_ONLY'}");
        var arn = await BackUpAsync("my-orders");
        await cluster.AskAsync("DeleteTable", Table);

        var listed = Assert.Single((await cluster.AskAsync("ListBackups", Table, node: 1))["BackupSummaries"]!.AsArray())!;
        var begun = await cluster.AskAsync(Restore, Into("my.copy", arn), node: 2);
        var copy = await UntilActiveAsync("my.copy");

        Assert.Equal($"{arn} nightly USER", $"{listed["BackupArn"]} {listed["BackupName"]} {listed["BackupType"]}");
        Assert.Equal("CREATING", $"{begun["TableDescription"]!["TableStatus"]}");
        Assert.Equal(9, await cluster.CountAsync("my.copy"));
        Assert.Null(copy["StreamSpecification"]);
        Assert.Equal("TableAlreadyExistsException", await cluster.ErrorAsync(Restore, Into("my.copy", arn)));
        var deleted = (await cluster.AskAsync("DeleteBackup", Of(arn), node: 1))["BackupDescription"]!;
        Assert.Equal("until", $"{deleted["SourceTableFeatureDetails"]!["TimeToLiveDescription"]!["AttributeName"]}");
        Assert.Equal("BackupNotFoundException", await cluster.ErrorAsync("DescribeBackup", Of(arn)));
        Assert.False(Directory.Exists(FolderOf(arn)));
    }

    [Fact]
    public async Task A_restore_shows_a_role_only_what_it_may_read()
    {
        var (keyspace, table) = (Resource.OfKeyspace("dynamodb_leaderless"), Resource.OfTable("dynamodb_leaderless", "wages"));
        await cluster.CreateAsync("wages", items: 2, "agreed");
        var reader = await RoleAsync("reader", Permissions.Select, table);
        var keeper = await RoleAsync("keeper", Permissions.Select | Permissions.Create, keyspace);
        var maker = await RoleAsync("maker", Permissions.Create, Resource.AllKeyspaces);
        await cluster.CreateAsync("own", kind: "agreed", by: maker);
        var (arn, own) = (await BackUpAsync("wages"), await BackUpAsync("own", maker));

        Assert.Equal(Denied, await cluster.ErrorAsync("CreateBackup", "'TableName': 'wages', 'BackupName': 'mine'", reader));
        Assert.Equal(Denied, await cluster.ErrorAsync("DeleteBackup", Of(arn), keeper));
        Assert.Equal(Denied, await cluster.ErrorAsync(Restore, Into("seen", arn), reader));
        Assert.Equal(Denied, await cluster.ErrorAsync(Restore, Into("seen", arn), maker));
        var otherTable = own.Replace("/own/", "/wages/", StringComparison.Ordinal);
        Assert.Equal("BackupNotFoundException", await cluster.ErrorAsync(Restore, Into("seen", otherTable), maker));
        await cluster.AskAsync(Restore, Into("own2", own), maker);
        await UntilActiveAsync("own2");
        Assert.Equal(0, await cluster.CountAsync("own2", maker));

        // The role maker creates a new table of the same name, and gets all permissions on the keyspace, as the creator of a new
        // keyspace would. Neither may give it access to the old table's backup.
        await cluster.AskAsync("DeleteTable", "'TableName': 'wages'");
        await cluster.CreateAsync("wages", kind: "agreed", by: maker);
        await cluster.ChangeAsync(new ChangePermissions(keyspace.Applicable, keyspace, "maker", IsRevoked: false));
        Assert.Equal(Denied, await cluster.ErrorAsync(Restore, Into("seen", arn), maker));
        Assert.Equal(Denied, await cluster.ErrorAsync("DeleteBackup", Of(arn), maker));

        await cluster.AskAsync(Restore, Into("kept", arn), keeper);
        await UntilActiveAsync("kept");
        Assert.Equal(2, await cluster.CountAsync("kept", keeper));
        await cluster.ChangeAsync(new ChangePermissions(Permissions.Select, keyspace, "keeper", IsRevoked: true));
        Assert.Equal(Denied, await cluster.ErrorAsync(Restore, Into("seen", arn), keeper));
    }

    [Fact]
    public async Task A_grant_on_a_new_keyspace_of_the_same_name_opens_no_backup()
    {
        await cluster.CreateAsync("secrets");
        await RoleAsync("former", Permissions.Select, Resource.OfKeyspace("dynamodb"));
        var then = cluster[0].Metadata;
        var backup = TableBackup.AllOf(new("one", default, true, null), then).Single(static one => one.Table.Name == "secrets");
        var keyspace = backup.Table.Keyspace;
        var now = then with { Keyspaces = then.Keyspaces.SetItem(keyspace.Name, keyspace with { Tables = keyspace.Tables.Clear() }) };

        Assert.Equal(Resource.AllKeyspaces, backup.ResourceFor(Permissions.Select, "former", new DynamoCatalog(now)));
    }

    [Fact]
    public async Task A_table_with_only_the_mark_of_a_restore_takes_no_items_and_keeps_its_backup()
    {
        const string Table = "'TableName': 'marked'";
        var directory = cluster.NewDirectory();
        await cluster.CreateAsync("marked");
        var plain = cluster[0].Metadata.Table("dynamodb", "marked")!;
        await cluster.AskAsync("DeleteTable", Table);
        await KeepOneAsync("awaited");
        var marked = new RestoreMark("awaited", null).On(plain.Options);
        await cluster.ChangeAsync(new CreateTable(new("dynamodb", "marked", Guid.NewGuid(), default, plain.Columns, marked), false));
        await cluster[1].ConfirmMetadataAsync("");
        await cluster[2].ConfirmMetadataAsync("");

        Assert.Equal("CREATING", $"{(await cluster.AskAsync("DescribeTable", Table))["Table"]!["TableStatus"]}");
        Assert.Equal("ResourceNotFoundException", await cluster.ErrorAsync("PutItem", $"{Table}, 'Item': {StoreCluster.ItemOf(9)}"));
        Assert.Equal("TableInUseException", await cluster.ErrorAsync("CreateBackup", $"{Table}, 'BackupName': 'half'"));
        await KeepOneAsync("second");
        Assert.True(Directory.Exists(Path.Combine(directory, "awaited")));
        await cluster.AskAsync("DeleteTable", Table);
        await KeepOneAsync("third");
        Assert.False(File.Exists(Path.Combine(directory, BackupLayout.Manifest("awaited"))));

        Task KeepOneAsync(string name) => cluster.Runtime.Service.NewRun(new(directory, name, 1), BackupKind.Manual).RunAsync(Cancel);
    }

    [Fact]
    [Long]
    public async Task A_table_takes_no_requests_while_its_node_is_down_and_is_filled_afterwards()
    {
        await cluster.CreateAsync("source", items: 4);
        var (arn, last) = (await BackUpAsync("source"), cluster[2].Id);

        await cluster.WithoutLastAsync(async () =>
        {
            await BeginRestoreAsync(arn, "waiting", last);
            await BeginRestoreAsync(arn, "cancelled", last);
            const string Table = "'TableName': 'waiting'";
            Assert.Equal("ResourceNotFoundException", await cluster.ErrorAsync("Scan", Table));
            Assert.Equal("ResourceNotFoundException", await cluster.ErrorAsync("PutItem", $"{Table}, 'Item': {StoreCluster.ItemOf(9)}"));
            Assert.Equal("ResourceNotFoundException", await cluster.ErrorAsync("ExecuteStatement", "'Statement': 'SELECT * FROM waiting'"));
            Assert.Equal("ResourceInUseException", await cluster.ErrorAsync("UpdateTable", $"{Table}, 'DeletionProtectionEnabled': true"));
            Assert.Equal("TableInUseException", await cluster.ErrorAsync("CreateBackup", $"{Table}, 'BackupName': 'half'"));
            Assert.Equal("TableInUseException", await cluster.ErrorAsync(Restore, Into("waiting", arn)));
            Directory.Delete(Path.Combine(FolderOf(arn), ".locks"), recursive: true);
            Assert.Equal("BackupInUseException", await cluster.ErrorAsync("DeleteBackup", Of(arn)));
            await cluster.AskAsync("DeleteTable", "'TableName': 'cancelled'");
        });

        await UntilActiveAsync("waiting");
        Assert.Equal(4, await cluster.CountAsync("waiting"));
        Assert.Equal("ResourceNotFoundException", await cluster.ErrorAsync("DescribeTable", "'TableName': 'cancelled'"));
    }

    [Fact]
    [Long]
    public async Task A_restore_outlives_a_former_member_and_a_damaged_backup_leaves_no_table()
    {
        await cluster.CreateAsync("fragile", items: 3, "eventual");
        var arn = await BackUpAsync("fragile");

        await BeginRestoreAsync(arn, "adopted", new NodeId(Guid.NewGuid()));
        await UntilActiveAsync("adopted");
        Assert.Equal(3, await cluster.CountAsync("adopted"));
        Assert.Empty(Directory.GetFiles(FolderOf(arn), "reading-*", SearchOption.AllDirectories));

        Array.ForEach(Directory.GetFiles(FolderOf(arn), "MANIFEST-*", SearchOption.AllDirectories), File.Delete);
        await cluster.AskAsync(Restore, Into("broken", arn));
        await Until.TrueAsync("the table is deleted", async () =>
            await cluster.ErrorAsync("DescribeTable", "'TableName': 'broken'") == "ResourceNotFoundException");
    }

    [Fact]
    public async Task A_scheduled_backup_is_a_SYSTEM_backup_of_each_table()
    {
        await cluster.CreateAsync("aaa", items: 1);
        await cluster.CreateAsync("aab", items: 2);
        await cluster.Runtime.Service.NewRun(new BackupRequest(cluster.Backups, "scheduled-1"), BackupKind.Scheduled).RunAsync(Cancel);

        const string Page = "'BackupType': 'SYSTEM', 'Limit': 1";
        var first = await cluster.AskAsync("ListBackups", Page);
        var arn = Assert.Single(await ListAsync($"{Page}, 'ExclusiveStartBackupArn': '{first["LastEvaluatedBackupArn"]}'"));

        Assert.EndsWith(":table/aab/backup/scheduled-1", arn, StringComparison.Ordinal);
        Assert.Empty(await ListAsync("'TableName': 'aab'"));
        var created = first["BackupSummaries"]![0]!["BackupCreationDateTime"];
        Assert.Single(await ListAsync($"{Page}, 'TimeRangeLowerBound': {created}"));
        Assert.Empty(await ListAsync($"{Page}, 'TimeRangeUpperBound': {created}"));
        Assert.Equal("ValidationException", await cluster.ErrorAsync("DeleteBackup", Of(arn)));
        await cluster.AskAsync(Restore, Into("bare", arn) + ", 'LocalSecondaryIndexOverride': []");
        const string Same = """
            , 'SSESpecificationOverride': {'Enabled': false}, 'LocalSecondaryIndexOverride': [{'IndexName': 'by-g',
              'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'g', 'KeyType': 'RANGE'}],
              'Projection': {'ProjectionType': 'ALL'}}]
            """;
        var changed = Same.Replace("'ALL'", "'KEYS_ONLY'", StringComparison.Ordinal);
        Assert.Equal("ValidationException", await cluster.ErrorAsync(Restore, Into("same", arn) + changed));
        await cluster.AskAsync(Restore, Into("same", arn) + Same);
        Assert.Single((await UntilActiveAsync("same"))["LocalSecondaryIndexes"]!.AsArray());
        Assert.Null((await UntilActiveAsync("bare"))["LocalSecondaryIndexes"]);
        Assert.Equal(2, (int)(await cluster.AskAsync("Scan", "'TableName': 'bare', 'ConsistentRead': true"))["Count"]!);

        // A second listing must not read the backup's parts, so it works without their metadata files.
        Array.ForEach(Directory.GetFiles(FolderOf(arn), "metadata", SearchOption.AllDirectories), File.Delete);
        Assert.Single(await ListAsync(Page));
    }

    [Fact]
    public async Task Other_nodes_show_a_running_backup_until_it_fails()
    {
        const string Arn = "arn:aws:dynamodb:local:000000000000:table/slow/backup/running";
        await cluster.CreateAsync("slow");
        var subject = new BackupSubject("nightly", "slow", cluster[0].Metadata.Table("dynamodb", "slow")!.Id);
        var end = new TaskCompletionSource();
        var run = cluster.Runtime.Tables!.Pending.Start(new("running", DateTimeOffset.UnixEpoch, false, subject), end.Task.WaitAsync);

        Assert.Equal("CREATING", await StatusAsync(Arn));
        Assert.Equal([Arn], await ListAsync("'TableName': 'slow'"));
        Assert.Equal("BackupInUseException", await cluster.ErrorAsync(Restore, Into("early", Arn)));
        end.SetException(new IOException("no room"));
        await Assert.ThrowsAsync<IOException>(() => run);

        Assert.Empty(await ListAsync("'TableName': 'slow'"));
        Assert.Equal("BackupNotFoundException", await cluster.ErrorAsync("DescribeBackup", Of(Arn)));
    }

    private static string Of(string arn) => $"'BackupArn': '{arn}'";

    private static string Into(string table, string arn) => $"'TargetTableName': '{table}', {Of(arn)}";

    private string FolderOf(string arn) => Path.Combine(cluster.Backups, arn.Split('/')[^1]);

    private async Task<IEnumerable<string>> ListAsync(string members) =>
        (await cluster.AskAsync("ListBackups", members, node: 1))["BackupSummaries"]!.AsArray()
        .Select(static one => $"{one!["BackupArn"]}");

    private async Task<string> StatusAsync(string arn) =>
        $"{(await cluster.AskAsync("DescribeBackup", Of(arn), node: 1))["BackupDescription"]!["BackupDetails"]!["BackupStatus"]}";

    private async Task<string> BackUpAsync(string table, Login? by = null)
    {
        var created = await cluster.AskAsync("CreateBackup", $"'TableName': '{table}', 'BackupName': 'nightly'", by);
        var arn = $"{created["BackupDetails"]!["BackupArn"]}";
        await Until.TrueAsync("the backup is available", async () => await StatusAsync(arn) == "AVAILABLE");
        return arn;
    }

    private async Task<JsonNode> UntilActiveAsync(string name)
    {
        JsonNode table = null!;
        await Until.TrueAsync($"{name} is active", async () =>
            $"{(table = (await cluster.AskAsync("DescribeTable", $"'TableName': '{name}'"))["Table"]!)["TableStatus"]}" == "ACTIVE");
        return table;
    }

    private async Task<Login> RoleAsync(string name, Permissions permissions, Resource resource)
    {
        var id = Guid.NewGuid();
        await cluster.ChangeAsync(new CreateRole(name, id, new(true, null, null, DateTimeOffset.UnixEpoch), IfNotExists: false));
        await cluster.ChangeAsync(new ChangePermissions(permissions, resource, name, IsRevoked: false));
        return new Login(name, id);
    }

    /// <summary>
    /// Creates the state that a node leaves if it dies right after beginning a restore: the pin on the backup, and the empty table.
    /// </summary>
    private async Task BeginRestoreAsync(string arn, string name, NodeId node)
    {
        var (backups, id) = (cluster.Runtime.Tables!, arn.Split('/')[^1]);
        var backup = TableBackup.AllOf((await backups.FindAsync(id, Cancel))!, (await backups.ReadMetadataAsync(id, Cancel))!).Single();
        var scope = new DynamoScope(new DynamoCatalog(cluster[0].Metadata), DateTimeOffset.UnixEpoch, null!, default, null!, "");
        var plan = new RestoreTablePlan(backup.Arn, name, IsProvisioned: null, GlobalIndexes: null, LocalIndexes: null);
        var create = plan.Create(backup, await backups.PlanRestoreAsync(backup, name, Cancel), node, scope);
        var locks = Directory.CreateDirectory(Path.Combine(cluster.Backups, BackupLayout.Locks(id)));
        await File.WriteAllTextAsync(Path.Combine(locks.FullName, $"reading-{create.Table.Id:N}"), "", Cancel);
        await cluster.ChangeAsync(new CreateTable(create.Table, IfNotExists: false));
    }
}
