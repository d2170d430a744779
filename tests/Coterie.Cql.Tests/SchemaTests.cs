using Coterie.Cql.Describing;
using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Tests;

public sealed class SchemaTests
{
    private readonly Database _db = new();

    private ReplicationStrategy Replication(string map) =>
        Assert.IsType<CreateKeyspace>(_db.Compile<SchemaPlan>($"CREATE KEYSPACE x WITH replication = {map}").Change).Keyspace.Replication;

    [Theory]
    [InlineData("", false)]
    [InlineData(" AND consistency = 'eventual'", false)]
    [InlineData(" AND consistency = 'global'", true)]
    public void A_keyspace_is_leaderless_unless_it_says_otherwise(string option, bool isLeaderBased)
    {
        var plan = _db.Compile<SchemaPlan>("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}" + option);

        Assert.Equal(isLeaderBased, ((CreateKeyspace)plan.Change).Keyspace.IsLeaderBased);
    }

    [Fact]
    public void A_keyspace_is_created_with_either_strategy()
    {
        Assert.Equal(new SimpleStrategy(3), Replication("{'class': 'SimpleStrategy', 'replication_factor': '3'}"));
        Assert.Equal(new SimpleStrategy(2), Replication("{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': 2}"));
        var topology = Assert.IsType<NetworkTopologyStrategy>(Replication("{'class': 'NetworkTopologyStrategy', 'dc1': 3}"));
        Assert.Equal([KeyValuePair.Create("dc1", 3)], topology.ReplicationFactors);
        topology = Assert.IsType<NetworkTopologyStrategy>(Replication("{'class': 'NetworkTopologyStrategy', 'replication_factor': 1}"));
        Assert.Equal([KeyValuePair.Create("dc1", 1)], topology.ReplicationFactors);
    }

    [Fact]
    public void A_schema_statement_compiles_to_the_matching_change()
    {
        var plan = _db.Compile<SchemaPlan>("CREATE KEYSPACE IF NOT EXISTS \"X\" WITH durable_writes = false AND replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'eventual'");
        var change = Assert.IsType<CreateKeyspace>(plan.Change);
        Assert.True(change.IfNotExists);
        Assert.False(change.Keyspace.DurableWrites);
        Assert.Equal(("CREATED", "X", null), (plan.ChangeType, plan.Keyspace, plan.Table));
        Assert.Equal(
            new AlterKeyspace("x", true, new SimpleStrategy(2), false, KeyspaceConsistency.Global),
            _db.Compile<SchemaPlan>("ALTER KEYSPACE IF EXISTS X WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2} AND durable_writes = false AND consistency = 'global'").Change);
        Assert.Equal(new AlterKeyspace("x", false, null, true, null), _db.Compile<SchemaPlan>("ALTER KEYSPACE x WITH durable_writes = true").Change);
        Assert.Equal(new DropKeyspace("x", true), _db.Compile<SchemaPlan>("DROP KEYSPACE IF EXISTS X").Change);
        Assert.Equal(new DropTable("ks", "t", false), _db.Compile<SchemaPlan>("DROP TABLE t").Change);
        Assert.Equal(new DropTable("other", "t", true), _db.Compile<SchemaPlan>("DROP TABLE IF EXISTS other.t").Change);
        _db.Create("CREATE TABLE t (k int PRIMARY KEY)");
        plan = _db.Compile<SchemaPlan>("TRUNCATE TABLE ks.t");
        Assert.Equal(new TruncateTable("ks", "t"), plan.Change);
        Assert.Null(plan.ChangeType);
        Assert.Equal("ks", _db.Compile<UsePlan>("USE ks").Keyspace);
        Assert.Equal("system", _db.Compile<UsePlan>("USE system").Keyspace);
    }

    [Fact]
    public void Columns_get_the_right_order_positions_and_ids()
    {
        var table = _db.Create(
            "CREATE TABLE IF NOT EXISTS t (b int, v text, a text, s set<frozen<list<int>>> static, d timeuuid, c int, w map<int, blob>, PRIMARY KEY ((a, b), c, d)) WITH CLUSTERING ORDER BY (c DESC, d ASC)");
        Assert.Equal(["a", "b", "c", "d", "s", "v", "w"], table.Columns.Select(c => c.Name));
        Assert.Equal([0, 1, 0, 1], table.Columns.Take(4).Select(c => c.Position));
        Assert.Equal([true, false], table.Clustering.Select(c => c.Descending));
        Assert.Equal([1, 0, 2], table.Columns.Skip(4).Select(c => (int)c.Id.Value));
        Assert.Equal("set<frozen<list<int>>>", table.Column("s")!.Type.CqlName);
        Assert.Equal(ColumnKind.Static, table.Column("s")!.Kind);
    }

    [Fact]
    public void Options_of_a_table_are_kept()
    {
        var options = _db.Create(
            """
            CREATE TABLE t (k int PRIMARY KEY) WITH comment = 'it''s' AND gc_grace_seconds = 60 AND default_time_to_live = 5 AND read_repair = 'async'
            AND timestamps = 'server' AND speculative_retry = '99.5PERCENTILE' AND compaction = {'class': 'LeveledCompactionStrategy', 'fanout_size': 1}
            AND bloom_filter_fp_chance = 0.01 AND caching = {} AND id = 5a1c395e-b41f-11e5-9f22-ba0be0483c18
            """).Options;
        Assert.Equal("it's", options.Comment);
        Assert.Equal(TimeSpan.FromSeconds(60), options.GcGrace);
        Assert.Equal(5, options.DefaultTimeToLiveSeconds);
        Assert.Equal(ReadRepair.Async, options.ReadRepair);
        Assert.Equal(TimestampSource.Server, options.Timestamps);
        Assert.Equal(new SpeculativeRetry(SpeculativeRetryKind.Percentile, 99.5), options.SpeculativeRetry);
        Assert.Equal(["bloom_filter_fp_chance", "caching", "compaction"], options.Extra.Keys);
        Assert.Equal("{'class': 'LeveledCompactionStrategy', 'fanout_size': 1}", options.Extra["compaction"]);
        Assert.Equal(Guid.Parse("5a1c395e-b41f-11e5-9f22-ba0be0483c18"), _db.Metadata.Table("ks", "t")!.Id);
    }

    [Theory]
    [InlineData("99p", SpeculativeRetryKind.Percentile, 99)]
    [InlineData("10ms", SpeculativeRetryKind.FixedMilliseconds, 10)]
    [InlineData("ALWAYS", SpeculativeRetryKind.Always, 0)]
    [InlineData("none", SpeculativeRetryKind.Never, 0)]
    public void Speculative_retry_is_read(string text, SpeculativeRetryKind kind, double value) =>
        Assert.Equal(new SpeculativeRetry(kind, value), _db.Create($"CREATE TABLE t (k int PRIMARY KEY) WITH speculative_retry = '{text}'").Options.SpeculativeRetry);

    [Theory]
    [InlineData("CREATE KEYSPACE x WITH replication = {'replication_factor': 1}", "class")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 0}", "0")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': '3/1'}", "3/1")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 101}", "101")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1, 'dc1': 1}", "dc1")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'NetworkTopologyStrategy', 'dc9': 1}", "dc9")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'strong'", "neither 'eventual' nor 'global'")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH gc_grace_seconds = -1", "gc_grace_seconds")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH default_time_to_live = 630720001", "default_time_to_live")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH read_repair = 'maybe'", "read_repair")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH sweep_expired = 'soon'", "'early' or 'after_grace'")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH timestamps = 'both'", "timestamps")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH speculative_retry = 'MIN(99p,98p)'", "speculative_retry")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH speculative_retry = '101p'", "speculative_retry")]
    [InlineData("CREATE TABLE \"a-b\" (k int PRIMARY KEY)", "a-b")]
    [InlineData("CREATE TABLE a234567890123456789012345678901234567890123456789 (k int PRIMARY KEY)", "48")]
    public void Wrong_options_and_names_are_a_configuration_error_that_names_them(string text, string named) =>
        Assert.Contains(named, Assert.Throws<CqlConfigurationException>(() => _db.Compile(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("CREATE KEYSPACE x WITH foo = 1", "foo")]
    [InlineData("CREATE KEYSPACE x WITH replication = 'SimpleStrategy'", "replication")]
    [InlineData("CREATE KEYSPACE x WITH durable_writes = 5", "durable_writes")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH foo = 1", "foo")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH comment = {'a': 'b'}", "comment")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH comment = 'a' AND comment = 'b'", "comment")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH gc_grace_seconds = 1.5", "gc_grace_seconds")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH caching = 'ALL'", "caching")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH bloom_filter_fp_chance = 'x'", "bloom_filter_fp_chance")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH cdc = 'x'", "cdc")]
    public void Unknown_options_and_values_of_another_kind_are_a_syntax_error_that_names_them(string text, string named) =>
        Assert.Contains(named, Assert.Throws<CqlSyntaxException>(() => _db.Compile(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("compression = {'class': 'NoSuchCompressor'}", "NoSuchCompressor")]
    [InlineData("compression = {'chunk_length_in_kb': 16}", "class")]
    [InlineData("compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 63}", "chunk_length_in_kb")]
    [InlineData("compression = {'class': 'LZ4Compressor', 'compression_level': 1}", "compression_level")]
    [InlineData("compression = {'enabled': false, 'class': 'LZ4Compressor'}", "enabled")]
    [InlineData("compaction = {}", "class")]
    [InlineData("compaction = {'class': 'NoSuch'}", "NoSuch")]
    [InlineData("compaction = {'class': 'SizeTieredCompactionStrategy', 'nope': 4}", "nope")]
    [InlineData("compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 40}", "min_threshold")]
    [InlineData("compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': 'x'}", "sstable_size_in_mb")]
    [InlineData("compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'X'}", "compaction_window_unit")]
    [InlineData("compaction = {'class': 'TimeWindowCompactionStrategy', 'timestamp_resolution': 'DAYS'}", "timestamp_resolution")]
    [InlineData("compaction = {'class': 'SizeTieredCompactionStrategy', 'bucket_low': 2}", "bucket_low")]
    [InlineData("compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': 0}", "sstable_size_in_mb")]
    [InlineData("compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'T4, L1'}", "scaling_parameters")]
    [InlineData("compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'Q'}", "scaling_parameters")]
    [InlineData("compaction = {'class': 'UnifiedCompactionStrategy', 'target_sstable_size': '1G'}", "target_sstable_size")]
    [InlineData("compression = {'class': 'ZstdCompressor', 'compression_level': 23}", "compression_level")]
    [InlineData("compression = {'class': 'LZ4Compressor', 'lz4_high_compressor_level': 18}", "lz4_high_compressor_level")]
    [InlineData("caching = {'keys': 'x'}", "keys")]
    [InlineData("caching = {'nope': 'ALL'}", "nope")]
    [InlineData("bloom_filter_fp_chance = 0", "bloom_filter_fp_chance")]
    [InlineData("crc_check_chance = 1.5", "crc_check_chance")]
    [InlineData("min_index_interval = 4096", "max_index_interval")]
    [InlineData("additional_write_policy = 'x'", "additional_write_policy")]
    [InlineData("additional_write_policy = 'MIN(101p,50ms)'", "additional_write_policy")]
    public void Options_without_effect_are_checked_all_the_same(string option, string named) =>
        Assert.Contains(named, Assert.Throws<CqlConfigurationException>(() => _db.Compile($"CREATE TABLE t (k int PRIMARY KEY) WITH {option}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("compression = {} AND caching = {} AND extensions = 5")]
    [InlineData("compression = {'class': 'org.apache.cassandra.io.compress.ZstdCompressor', 'compression_level': 3}")]
    [InlineData("compression = {'enabled': 'false'} AND caching = {'keys': 'none', 'rows_per_partition': 120}")]
    [InlineData("compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'T4'} AND additional_write_policy = 'MIN(99p,50ms)'")]
    [InlineData("compaction = {'class': 'SizeTieredCompactionStrategy', 'tombstone_threshold': 0.2, 'bucket_high': 1.5, 'enabled': true, 'max_threshold': 64}")]
    [InlineData("compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': ' T4 , N, -4', 'target_sstable_size': '0.5 GiB', 'min_sstable_size': '1MiB'}")]
    [InlineData("read_repair_chance = 0.1 AND dclocal_read_repair_chance = 0.1")]
    public void Options_that_Cassandra_has_or_had_are_accepted(string options) => _db.Create($"CREATE TABLE t (k int PRIMARY KEY) WITH {options}");

    [Theory]
    [InlineData("MIN(99p,50ms)", "MIN(99p,50ms)", 99)]
    [InlineData("max(50MS, 99.9PERCENTILE)", "MAX(99.9p,50ms)", 99.9)]
    [InlineData("99PERCENTILE", "99p", 99)]
    public void A_hybrid_retry_policy_uses_its_percentile_and_is_shown_in_full(string written, string shown, double percentile)
    {
        var options = _db.Create($"CREATE TABLE t (k int PRIMARY KEY) WITH speculative_retry = '{written}' AND additional_write_policy = '{written}'").Options;
        Assert.Equal(new SpeculativeRetry(SpeculativeRetryKind.Percentile, percentile), options.SpeculativeRetry);
        Assert.Equal((shown, shown), (new ShownOptions(options).SpeculativeRetry, new ShownOptions(options).AdditionalWritePolicy));

        var altered = MetadataTransition.Apply(_db.Metadata, _db.Compile<SchemaPlan>("ALTER TABLE t WITH speculative_retry = '10ms'").Change).Metadata;
        Assert.Equal("10ms", new ShownOptions(altered.Table("ks", "t")!.Options).SpeculativeRetry);
    }

    [Fact]
    public void The_replication_factor_of_one_node_defaults_to_one_in_both_strategies()
    {
        Assert.Equal(new SimpleStrategy(1), Replication("{'class': 'SimpleStrategy'}"));
        Assert.Equal([KeyValuePair.Create("dc1", 1)], Assert.IsType<NetworkTopologyStrategy>(Replication("{'class': 'NetworkTopologyStrategy'}")).ReplicationFactors);
    }

    [Theory]
    [InlineData("{'class': 'SimpleStrategy'}", "")]
    [InlineData("{'class': 'SimpleStrategy', 'replication_factor': '2+'}", "")]
    [InlineData("{'class': 'SimpleStrategy', 'replication_factor': 1}", null)]
    [InlineData("{'class': 'NetworkTopologyStrategy'}", "dc1")]
    [InlineData("{'class': 'NetworkTopologyStrategy', 'dc1': '1+'}", "dc1")]
    [InlineData("{'class': 'NetworkTopologyStrategy', 'dc1': '3+'}", null)]
    [InlineData("{'class': 'NetworkTopologyStrategy', 'replication_factor': '1+'}", "dc1")]
    [InlineData("{'class': 'NetworkTopologyStrategy', 'replication_factor': '1+', 'dc1': 1}", null)]
    public void A_factor_is_provisional_if_it_is_missing_or_has_a_plus_sign(string map, string? provisional)
    {
        var create = Assert.IsType<CreateKeyspace>(_db.Compile<SchemaPlan>($"CREATE KEYSPACE x WITH replication = {map}").Change);
        Assert.Equal(provisional, create.Keyspace.Provisional.SingleOrDefault());
    }

    [Theory]
    [InlineData("CREATE KEYSPACE x", "+")]
    [InlineData("CREATE KEYSPACE x", "0+")]
    [InlineData("CREATE KEYSPACE x", "1++")]
    [InlineData("ALTER KEYSPACE ks", "1+")]
    public void A_plus_sign_needs_a_factor_and_a_new_keyspace(string statement, string factor) => Assert.Throws<CqlConfigurationException>(
        () => _db.Compile($"{statement} WITH replication = {{'class': 'NetworkTopologyStrategy', 'dc1': '{factor}'}}"));

    [Fact]
    public void Columns_that_the_clustering_order_does_not_name_are_ascending() => Assert.Equal(
        [true, false, false],
        _db.Create("CREATE TABLE t (k int, a int, b int, c int, PRIMARY KEY (k, a, b, c),) WITH CLUSTERING ORDER BY (a DESC)").Clustering.Select(c => c.Descending));

    [Fact]
    public void Extra_commas_after_the_first_column_definition_are_accepted() =>
        Assert.Equal(["k", "v"], _db.Create("CREATE TABLE t (k int PRIMARY KEY,, v int,)").Columns.Select(c => c.Name));

    [Theory]
    [InlineData("DROP INDEX IF EXISTS other.x")]
    [InlineData("DROP FUNCTION IF EXISTS x(int, text)")]
    [InlineData("DROP AGGREGATE IF EXISTS x()")]
    [InlineData("DROP MATERIALIZED VIEW IF EXISTS x;")]
    [InlineData("DROP TRIGGER IF EXISTS x ON t")]
    public void Drop_if_exists_of_a_missing_object_does_nothing(string text) => _db.Compile<NothingPlan>(text);

    [Theory]
    [InlineData("CREATE TABLE t (k int)", "PRIMARY KEY")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, v int PRIMARY KEY)", "PRIMARY KEY")]
    [InlineData("CREATE TABLE t (k int, PRIMARY KEY (x))", "x")]
    [InlineData("CREATE TABLE t (k int, PRIMARY KEY (k, k))", "k")]
    [InlineData("CREATE TABLE t (k int, k int, PRIMARY KEY (k))", "k")]
    [InlineData("CREATE TABLE t (k list<int> PRIMARY KEY)", "list<int>")]
    [InlineData("CREATE TABLE t (k int, c map<int, int>, PRIMARY KEY (k, c))", "map<int, int>")]
    [InlineData("CREATE TABLE t (k duration PRIMARY KEY)", "duration")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, s int static)", "s")]
    [InlineData("CREATE TABLE t (k int, c int static, PRIMARY KEY (k, c))", "c")]
    [InlineData("CREATE TABLE t (k int, n counter, PRIMARY KEY (k, n))", "counter")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n list<counter>)", "list<counter>")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n tuple<int, counter>)", "counter")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n mytype)", "mytype")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n ks.mytype)", "ks.mytype")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n 'org.Foo')", "org.Foo")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n list<list<int>>)", "list<int>")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY) WITH COMPACT STORAGE", "COMPACT STORAGE")]
    [InlineData("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (v ASC)", "v")]
    [InlineData("CREATE TABLE t (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d ASC)", "c, d")]
    [InlineData("CREATE TABLE t (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d ASC, c ASC)", "c, d")]
    [InlineData("CREATE KEYSPACE system WITH replication = {}", "system")]
    [InlineData("CREATE KEYSPACE x WITH durable_writes = true", "replication")]
    [InlineData("CREATE KEYSPACE x WITH replication = {'class': 'LocalStrategy'}", "LocalStrategy")]
    [InlineData("CREATE KEYSPACE \"a-b\" WITH replication = {'class': 'SimpleStrategy'}", "a-b")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, v text MASKED WITH DEFAULT)", "MASKED")]
    [InlineData("ALTER TABLE t ALTER v MASKED WITH DEFAULT", "MASKED")]
    [InlineData("BEGIN BATCH USING TTL 5 APPLY BATCH", "TTL")]
    public void Wrong_schemas_are_refused_by_name(string text, string named) =>
        Assert.Contains(named, Assert.Throws<CqlInvalidException>(() => _db.Compile(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("CREATE TABLE system.t (k int PRIMARY KEY)")]
    [InlineData("ALTER TABLE system.local ADD x int")]
    [InlineData("ALTER KEYSPACE system WITH durable_writes = true")]
    [InlineData("CREATE TYPE system.x (a int)")]
    [InlineData("CREATE INDEX ON system.local (rack)")]
    [InlineData("DROP KEYSPACE system")]
    [InlineData("DROP TABLE system.local")]
    public void The_system_keyspace_cannot_be_changed(string text) =>
        Assert.Contains("system", Assert.Throws<CqlUnauthorizedException>(() => _db.Compile(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n list<int, int>)", "list<>")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n map<int>)", "map<>")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n frozen<list<int>, int>)", "frozen<>")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n frozen<int>)", "got int")]
    [InlineData("CREATE TABLE t (k int PRIMARY KEY, n int<int>)", "int")]
    [InlineData("CREATE TYPE date (a int)", "date")]
    [InlineData("CREATE TYPE ks.enum (a int)", "enum")]
    public void Malformed_types_and_reserved_type_names_are_a_syntax_error(string text, string named) =>
        Assert.Contains(named, Assert.Throws<CqlSyntaxException>(() => _db.Compile(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_table_name_must_be_qualified_if_there_is_no_current_keyspace()
    {
        var exception = Assert.Throws<CqlInvalidException>(() => CqlCompiler.Compile("SELECT * FROM t", ClusterMetadata.Empty, new NoSystem(), null, new TestIds()));
        Assert.Contains("No keyspace", exception.Message, StringComparison.Ordinal);
    }
}
