using Coterie.Cql;
using Coterie.Cql.Plans;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Access;

/// <summary>The permissions that each statement requires. The tests fail if a kind of statement is not listed, or has a permission too many or too
/// few.</summary>
public sealed class NeededPermissionTests
{
    /// <summary>All permissions that each statement requires; empty if any role may run it. Each statement runs after <see cref="Setup"/>.</summary>
    private static readonly (string Statement, string[] Needs)[] Table =
    [
        ("SELECT * FROM k.t", ["SELECT ON k.t"]),
        ("SELECT * FROM k.other WHERE v = 'a'", ["SELECT ON k.other"]),
        ("SELECT key FROM system.local", []),
        ("SELECT * FROM system.member_names", []),
        ("SELECT * FROM system.format_level", []),
        ("SELECT * FROM system.feed_periods", []),
        ("SELECT * FROM system_schema.tables", []),
        ("SELECT * FROM system_auth.roles", ["SELECT ON system_auth.roles"]),
        ("SELECT * FROM system_views.clients", ["SELECT ON KEYSPACE system_views"]),
        ("INSERT INTO k.t (id, v) VALUES (1, 'a')", ["MODIFY ON k.t"]),
        ("UPDATE k.t SET v = 'a' WHERE id = 1", ["MODIFY ON k.t"]),
        ("DELETE FROM k.t WHERE id = 1", ["MODIFY ON k.t"]),
        ("INSERT INTO k.t (id, v) VALUES (1, 'a') IF NOT EXISTS", ["MODIFY ON k.t", "SELECT ON k.t"]),
        ("DELETE FROM k.t WHERE id = 1 IF EXISTS", ["MODIFY ON k.t", "SELECT ON k.t"]),
        ("UPDATE k.hits SET n = n + 1 WHERE id = 1", ["MODIFY ON k.hits"]),
        ("BEGIN BATCH INSERT INTO k.t (id, v) VALUES (1, 'a'); DELETE FROM k.other WHERE id = 1; APPLY BATCH", ["MODIFY ON k.t", "MODIFY ON k.other"]),
        ("TRUNCATE k.t", ["MODIFY ON k.t"]),
        ("CREATE KEYSPACE made WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", ["CREATE ON ALL KEYSPACES"]),
        ("ALTER KEYSPACE k WITH durable_writes = true", ["ALTER ON KEYSPACE k"]),
        ("DROP KEYSPACE gone", ["DROP ON KEYSPACE gone"]),
        ("CREATE TABLE k.made (id int PRIMARY KEY)", ["CREATE ON KEYSPACE k"]),
        ("ALTER TABLE k.t ADD w int", ["ALTER ON k.t"]),
        ("DROP TABLE k.other", ["DROP ON k.other"]),
        ("CREATE INDEX ON k.t (v)", ["ALTER ON k.t"]),
        ("DROP INDEX k.other_v", ["ALTER ON k.other"]),
        ("CREATE TYPE k.made (x int)", ["CREATE ON ALL TABLES IN KEYSPACE k"]),
        ("ALTER TYPE k.point ADD y int", ["ALTER ON ALL TABLES IN KEYSPACE k"]),
        ("DROP TYPE k.point", ["DROP ON ALL TABLES IN KEYSPACE k"]),
        ("CREATE ROLE made", ["CREATE ON ALL ROLES"]),
        ("CREATE USER made WITH PASSWORD 'made'", ["CREATE ON ALL ROLES"]),
        ("ALTER ROLE staff WITH LOGIN = false", ["ALTER ON ROLE staff"]),
        ("DROP ROLE staff", ["DROP ON ROLE staff"]),
        ("GRANT staff TO other", ["AUTHORIZE ON ROLE staff"]),
        ("GRANT SELECT ON k.t TO other", ["AUTHORIZE ON k.t", "SELECT ON k.t"]),
        ("LIST ROLES", []),
        ("LIST ROLES OF staff", ["DESCRIBE ON ALL ROLES"]),
        ("LIST ALL PERMISSIONS OF eve", []),
        ("USE k", []),
        ("DESCRIBE TABLE k.t", []),
        ("DESCRIBE CLUSTER", []),
        ("DROP FUNCTION IF EXISTS k.f", []),
    ];

    private static readonly string[] Setup =
    [
        "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE KEYSPACE IF NOT EXISTS gone WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE TABLE IF NOT EXISTS k.t (id int PRIMARY KEY, v text)",
        "CREATE TABLE IF NOT EXISTS k.other (id int PRIMARY KEY, v text)",
        "CREATE TABLE IF NOT EXISTS k.hits (id int PRIMARY KEY, n counter)",
        "CREATE INDEX IF NOT EXISTS other_v ON k.other (v)",
        "CREATE TYPE IF NOT EXISTS k.point (x int)",
        "CREATE ROLE IF NOT EXISTS staff",
        "CREATE ROLE IF NOT EXISTS other",
        "DROP ROLE IF EXISTS made",
    ];

    public static TheoryData<string> Statements => [.. Table.Select(static line => line.Statement)];

    [Theory]
    [MemberData(nameof(Statements))]
    public async Task A_statement_needs_just_these_permissions(string statement)
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        foreach (var step in Setup.Append("CREATE ROLE eve WITH PASSWORD = 'eve' AND LOGIN = true"))
        {
            Assert.False((await root.QueryAsync(step)).IsError, step);
        }

        await using var eve = await cluster.ConnectAsync("eve");
        var needs = Table.First(line => line.Statement == statement).Needs;
        foreach (var missing in needs)
        {
            foreach (var need in needs)
            {
                Assert.False((await root.QueryAsync($"{(need == missing ? "REVOKE" : "GRANT")} {need} {(need == missing ? "FROM" : "TO")} eve")).IsError);
            }

            Assert.Equal(ErrorCode.Unauthorized, (await eve.QueryAsync(statement)).Error().Code);
        }

        foreach (var need in needs)
        {
            Assert.False((await root.QueryAsync($"GRANT {need} TO eve")).IsError);
        }

        var answer = await eve.QueryAsync(statement);
        Assert.False(answer.IsError, answer.IsError ? answer.Error().Message : "");
    }

    [Fact]
    public void The_permission_table_covers_every_kind_of_statement()
    {
        var plans = Table.Select(static line => CqlCompiler.Compile(line.Statement, Metadata(), new System(), "k", new Ids())).SelectMany(static plan => plan switch
        {
            SchemaPlan schema => new object[] { schema, schema.Change },
            AccessPlan access => [access, access.Request],
            _ => [plan],
        }).Select(static one => one.GetType()).ToHashSet();

        var changes = typeof(MetadataChange).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(MetadataChange)) && !type.IsSubclassOf(typeof(RoleChange)) && !type.IsSubclassOf(typeof(MembershipChange)) && !type.IsSubclassOf(typeof(DropChange)) && !type.IsAbstract);
        Type[] notOfCql =
        [
            typeof(RaiseFactor), typeof(Model.Metadata.Losses.ChangeLosses),
            typeof(FormCluster), typeof(RaiseFormatLevel), typeof(ChangeAddresses), typeof(ReplaceTable), typeof(ResetFloors),
            typeof(Model.Items.ChangeItemTable), typeof(Model.Feeds.BreakFeeds), typeof(RecordRollback),
        ];
        var statements = typeof(Plan).Assembly.GetTypes().Where(static type => (type.IsSubclassOf(typeof(Plan)) || type.IsSubclassOf(typeof(AccessRequest))) && !type.IsAbstract);
        Assert.Empty(statements.Concat(changes.Except(notOfCql)).Where(type => !plans.Contains(type)).Select(static type => type.Name));
    }

    private static ClusterMetadata Metadata()
    {
        var metadata = ClusterMetadata.Empty with { FormatLevel = RoleChange.Since };
        foreach (var step in Setup)
        {
            if (CqlCompiler.Compile(step, metadata, new System(), "k", new Ids()) is SchemaPlan schema)
            {
                metadata = MetadataTransition.Apply(metadata, schema.Change).Metadata;
            }
        }

        return metadata;
    }

    private sealed class System : ISystemSchema
    {
        public IReadOnlyDictionary<string, KeyspaceSchema> Keyspaces => SystemTableDefinitions.Keyspaces;
    }

    private sealed class Ids : IdSource
    {
        public override Guid NextGuid() => Guid.NewGuid();
    }
}
