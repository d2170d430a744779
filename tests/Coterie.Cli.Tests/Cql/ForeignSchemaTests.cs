using Coterie.Cli.Cql;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Tests.Cql;

/// <summary>
/// Tests which table options are left out of another database's schema. It uses a real node, because the node's
/// error messages decide that.
/// </summary>
public sealed class ForeignSchemaTests
{
    private const string Refused = "refused";

    private static readonly (string Options, string Omitted)[] Cases =
    [
        ("compaction = {'class': 'LeveledCompactionStrategy'} AND comment = 'a AND tablets = 1 AND b'", ""),
        ("caching = '{\"keys\":\"ALL\"}' AND compression = {'sstable_compression': ''} AND comment = 'it''s'", "caching compression"),
        ("caching = {'keys': 'ALL'} and /* old */ COMPACTION={'class':'DateTieredCompactionStrategy'} -- end", "compaction"),
        ("compaction = {'class': 'UnifiedCompactionStrategy', 'num_shards': '8'} AND memtable = {}", "compaction memtable"),
        ("caching = {'enabled': 'true'} AND tombstone_gc = {'mode': 'repair'} AND cdc = {'enabled': false}", "tombstone_gc cdc caching"),
        ("CUSTOM_PROPERTIES = {'capacity_mode': {'throughput_mode': 'PAY_PER_REQUEST'}} AND TAGS = {'a': '}'}", "custom_properties tags"),
        ("bloom_filter_fp_chance = 0.0 AND crc_check_chance = 1.0 AND min_index_interval = 0", "bloom_filter_fp_chance min_index_interval"),
        ("cdc = {'enabled': 'true', 'preimage': 'false'}", Refused),
        ("per_partition_rate_limit = {'max_reads_per_second': 5}", Refused),
        ("scylla_tags = {'system:ttl_attribute': 'v'}", Refused),
        ("scylla_encryption_options = {'key_provider': 'LocalFileSystemKeyProviderFactory'}", Refused),
        ("scylla_encryption_options = {'key_provider': 'none'}", "scylla_encryption_options"),
        ("scylla_encryption_options = {}", "scylla_encryption_options"),
        ("compression = {'class': 'EncryptingLZ4Compressor'}", Refused),
        ("custom_properties = {'point_in_time_recovery': {'status': 'enabled'}}", Refused),
        ("custom_properties = {'encryption_specification': {'encryption_type': 'CUSTOMER_MANAGED_KMS_KEY'}}", Refused),
        ("custom_properties = {'encryption_specification': {'encryption_type': 'AWS_OWNED_KMS_KEY'}}", "custom_properties"),
        ("COMPACT STORAGE AND caching = 'ALL'", Refused),
        ("caching = 'ALL' AND default_time_to_life = 5", Refused),
        ("tablets = {} default_time_to_live = 5", Refused),
    ];

    [Fact]
    public async Task Only_storage_options_that_the_server_refuses_are_left_out()
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        Assert.Equal("tablets", await RunAsync("CREATE KEYSPACE k WITH tablets = {} AND replication = {'class': 'SimpleStrategy'}"));
        await cluster.ExecuteAsync("CREATE TABLE k.altered (id int PRIMARY KEY)");
        foreach (var (i, (options, omitted)) in Cases.Index())
        {
            Assert.Equal((options, omitted), (options, await RunAsync($"CREATE TABLE k.\"T{i}\" (id int PRIMARY KEY) WITH {options}")));
            Assert.Equal(omitted == Refused, await RunAsync($"SELECT * FROM k.\"T{i}\"") == Refused);
            Assert.Equal((options, omitted), (options, await RunAsync($"ALTER TABLE k.altered WITH {options}")));
        }

        async Task<string> RunAsync(string statement)
        {
            try
            {
                var omitted = await ForeignSchema.RunAsync(statement, text => cluster.ExecuteAsync(text));
                return string.Join(' ', omitted.Select(static option => option.Name));
            }
            catch (CqlErrorException)
            {
                return Refused;
            }
        }
    }
}
