using System.Collections.Immutable;
using System.Globalization;
using System.IO.Hashing;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>
/// Computes the schema version that drivers compare between nodes for schema agreement. Each node computes it locally, so equal schemas
/// must give equal versions. Storage ids are left out, since TRUNCATE does not change the schema.
/// </summary>
/// <remarks>
/// It hashes each non-default property by name, so a newer build with more properties gets the same version for the same schema.
/// </remarks>
internal static class SchemaDigest
{
    private static readonly KeyspaceSchema DefaultKeyspace = new("", new SimpleStrategy(1));

    /// <returns>A version 8 (custom) UUID.</returns>
    public static Guid Of(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces)
    {
        var hash = HashOf(keyspaces);
        hash[6] = (byte)((hash[6] & 0x0F) | 0x80);
        hash[8] = (byte)((hash[8] & 0x3F) | 0x80);
        return new Guid(hash, bigEndian: true);
    }

    private static byte[] HashOf(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces)
    {
        var properties = new PropertyHash();
        foreach (var keyspace in keyspaces.Values)
        {
            Add(properties, keyspace);
        }

        return properties.Finish();
    }

    private static void Add(PropertyHash properties, KeyspaceSchema keyspace)
    {
        properties.Begin("keyspace", keyspace.Name);
        switch (keyspace.RequestedReplication)
        {
            case SimpleStrategy simple:
                properties.Add("replication_factor", simple.ReplicationFactor, 0);
                break;
            case NetworkTopologyStrategy topology:
                foreach (var (datacenter, factor) in topology.ReplicationFactors)
                {
                    properties.Add($"replication of {datacenter}", factor, 0);
                }

                break;
            default:
                throw new ArgumentException($"Unknown replication strategy {keyspace.RequestedReplication.GetType().Name}.", nameof(keyspace));
        }

        properties.Add("durable_writes", keyspace.DurableWrites, DefaultKeyspace.DurableWrites);
        properties.Add("consistency", keyspace.Consistency, DefaultKeyspace.Consistency);
        foreach (var type in keyspace.Types.Values)
        {
            properties.Begin("type", type.Name);
            properties.Add("definition", type.Definition, "");
        }

        foreach (var table in keyspace.Tables.Values)
        {
            Add(properties, table);
        }
    }

    private static void Add(PropertyHash properties, TableSchema table)
    {
        properties.Begin("table", table.Name);
        properties.Add("id", table.Id, Guid.Empty);
        foreach (var column in table.Columns)
        {
            properties.Begin("column", column.Name);
            properties.Add("kind", column.Kind, ColumnKind.Regular);
            properties.Add("type", column.Type.Definition, "");
            properties.Add("position", column.Position, 0);
            properties.Add("descending", column.Descending, false);
        }

        foreach (var index in table.Indexes.Values)
        {
            properties.Begin("index", index.Name);
            properties.Add("column", index.Column, "");
            properties.Add("target", index.Target, IndexTarget.Values);
            properties.Add("class", index.ClassName ?? "", "");
            foreach (var (name, value) in index.Options)
            {
                properties.Add($"option {name}", value, "");
            }
        }

        var options = table.Options;
        var defaults = TableOptions.Default;
        properties.Begin("options", table.Name);
        properties.Add("comment", options.Comment, defaults.Comment);
        properties.Add("gc_grace", options.GcGrace, defaults.GcGrace);
        properties.Add("default_time_to_live", options.DefaultTimeToLiveSeconds, defaults.DefaultTimeToLiveSeconds);
        properties.Add("max_ttl", options.MaxTimeToLiveSeconds, defaults.MaxTimeToLiveSeconds);
        properties.Add("read_repair", options.ReadRepair, defaults.ReadRepair);
        properties.Add("timestamps", options.Timestamps, defaults.Timestamps);
        properties.Add("conflicts", options.Conflicts, defaults.Conflicts);
        properties.Add("sweep_expired", options.SweepExpired, defaults.SweepExpired);
        properties.Add("restore", options.Restore is not null, false);
        properties.Add("feed", options.Feed?.IsOn ?? false, false);
        properties.Add("feed shards", options.Feed?.Shards ?? 0, 0);
        properties.Add("feed period", options.Feed?.Period ?? 0, 0);
        properties.Add("feed keep_seconds", options.Feed?.KeepSeconds ?? 0, 0);
        properties.Add("speculative_retry", options.SpeculativeRetry.Kind, defaults.SpeculativeRetry.Kind);
        properties.Add("speculative_retry value", options.SpeculativeRetry.Value, defaults.SpeculativeRetry.Value);
        foreach (var (name, value) in options.Extra)
        {
            properties.Add($"option {name}", value, "");
        }
    }

    /// <summary>Hashes properties in a fixed order. Strings are length-prefixed, so different schemas never give the same input.</summary>
    private sealed class PropertyHash
    {
        private readonly XxHash128 _hash = new();

        public void Begin(string kind, string name)
        {
            Append(kind);
            Append(name);
        }

        public void Add<T>(string name, T value, T byDefault)
            where T : notnull
        {
            if (!EqualityComparer<T>.Default.Equals(value, byDefault))
            {
                Append(name);
                Append(string.Create(CultureInfo.InvariantCulture, $"{value}"));
            }
        }

        public byte[] Finish() => _hash.GetHashAndReset();

        private void Append(string text)
        {
            var bytes = System.Text.Encoding.UTF8.GetBytes(text);
            _hash.Append(BitConverter.GetBytes(bytes.Length));
            _hash.Append(bytes);
        }
    }
}
