using System.Text;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Schema;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Checkers;

/// <summary>Inspects a healed cluster. It reads indexes through DynamoDB's API, and write intents, transaction records and index entries as raw rows.</summary>
/// <param name="limit">The timeout for one request.</param>
internal sealed class ItemLeftovers(SimulatedCluster cluster, DynamoClients clients, TimeSpan limit)
{
    /// <summary>The page size of scans. It is odd, so that pages end within partitions.</summary>
    private const int PageItems = 7;

    private static readonly TimeSpan LookedEvery = TimeSpan.FromSeconds(5);

    private readonly ClientPool _cql = new(cluster.Simulation, cluster.CqlAddresses, cluster.Simulation.RandomStream("remains"), count: 1, network: 22);

    private DynamoCatalog Catalog => new(cluster.Newest);

    private DynamoTable Table => Catalog.Find(ItemRequests.Table)!;

    /// <returns>The violation that persists when the time is up, or null if it clears.</returns>
    public string? Await(Func<string?> wrong, TimeSpan within)
    {
        var end = cluster.Simulation.Now + within;
        while (wrong() is { } what)
        {
            if (cluster.Simulation.Now >= end)
            {
                return $"{within} after healing, {what}";
            }

            cluster.Simulation.RunFor(LookedEvery);
        }

        return null;
    }

    public string? OpenRecord() => Catalog.TransactionsOf(Table.Keyspace.Name) is not { } records ? null
        : Cells(records).Select(static stored => TransactionRecord.Of(stored.Item)!)
            .Where(static record => record.State != TransactionState.Finished).Select(static record => $"a record is still open: {record}").FirstOrDefault();

    /// <summary>Finds a transaction token that has no record. No run lasts long enough for a token to expire.</summary>
    public string? ForgottenToken(IEnumerable<string> tokens) => tokens
        .Except(Catalog.TransactionsOf(Table.Keyspace.Name) is { } records ? Rows(records.Schema, "name").Select(static row => Encoding.UTF8.GetString(row[0]!)) : [])
        .Select(static token => $"the token of transaction {token} was forgotten: it has no record").FirstOrDefault();

    public string? Hold() => Cells(Table).Where(static stored => stored.Intent is not null).Select(static stored => $"an item is still held: {stored.Intent}").FirstOrDefault();

    public string? UnequalReplicas() => cluster.Divergence(Table.Keyspace.Name);

    public string? UnsettledIndex() => Table.Definition.Settled < Table.Definition.Generation ? "an index is still being filled" : null;

    public string? UnequalIndex()
    {
        var items = Scan("'ConsistentRead':true");
        foreach (var index in Table.Indexes.Select(static index => index.Definition))
        {
            var wanted = Texts(items.Where(item => item[index.Key.Hash.Name] is not null));
            var listed = Texts(Scan($"'IndexName':'{index.Name}','Limit':{PageItems},'ConsistentRead':{ItemRequests.Flag(!index.IsGlobal)}"));
            if (!wanted.SequenceEqual(listed))
            {
                return $"index {index.Name} differs from its table: it lacks {string.Join(", ", wanted.Except(listed))}; it has too many {string.Join(", ", listed.Except(wanted))}";
            }
        }

        return null;
    }

    /// <summary>Finds an index with unswept dead entries. The scans done here are the reads that trigger the sweep.</summary>
    /// <remarks>Their pages vary, because a page that ends at an item passes over that item's later entries.</remarks>
    public string? DeadEntry() => (
        from index in Table.Indexes
        let pageItems = 1 + (cluster.Simulation.Now.Seconds % PageItems)
        let dead = Rows(index.Entries, "basis").Count - Scan($"'IndexName':'{index.Definition.Name}','Limit':{pageItems}").Count
        where dead != 0
        select $"index {index.Definition.Name} has {dead} entries that are not swept").ToList().FirstOrDefault();

    public List<JsonNode> Scan(string members)
    {
        List<JsonNode> items = [];
        for (var start = ""; start is not null;)
        {
            var page = clients.Insist("Scan", $"{{{ItemRequests.Named},{members}{start}}}", limit).Body;
            items.AddRange(page["Items"]!.AsArray().Select(static item => item!));
            start = page["LastEvaluatedKey"] is { } last ? $",'ExclusiveStartKey':{last.ToJsonString()}" : null;
        }

        return items;
    }

    private static List<string> Texts(IEnumerable<JsonNode> items) => [.. items.Select(static item => $"{ItemRequests.PlaceOf(item)} [{ItemRequests.TrailOf(item)}]").Order(StringComparer.Ordinal)];

    /// <summary>Decodes a table's item cells. A cell does not contain its key, so a dummy key is used; no check depends on it.</summary>
    private IEnumerable<StoredItem> Cells(DynamoTable table) =>
        Rows(table.Schema, "item").Select(row => ItemCodec.Read(row[0], new Item(new() { [table.Key.Hash.Name] = ItemValue.Of("") })));

    private IReadOnlyList<byte[]?[]> Rows(TableSchema table, string column) =>
        _cql.Insist($"SELECT {column} FROM {table.Keyspace}.\"{table.Name}\"", RegisterWorkloadOptions.Quorum, limit)?.Rows ?? throw new SimulationViolationException(_cql.Wrong!);
}
