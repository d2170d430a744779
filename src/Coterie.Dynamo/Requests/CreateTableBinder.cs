using System.Collections.Immutable;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Streams;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds CreateTable.</summary>
internal static class CreateTableBinder
{
    public static CreateTablePlan Bind(Fields request, DynamoScope scope)
    {
        UnsupportedFeatures.CheckTable(request);
        var named = request["TableName"]?.AsString() ?? throw DynamoException.Validation("The parameter 'TableName' is required but was not present in the request");
        var name = DynamoScope.CheckName(DynamoScope.NameInArn(named) ?? named);
        var parts = new TableParts(request.Required("AttributeDefinitions"));
        var (key, isProvisioned) = (parts.Key(request), Throughputs.IsProvisioned(request) ?? true);
        var tags = TagBinder.With(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal), request["Tags"]?.Elements() ?? []);
        var mode = TagBinder.ModeIn(tags) ?? scope.DefaultMode;
        ImmutableArray<ItemIndex> indexes =
        [
            .. request["LocalSecondaryIndexes"]?.Elements(1, DynamoLimits.LocalIndexesMax).Select(given => Local(parts.Index(given, isGlobal: false, isProvisioned), key)) ?? [],
            .. request["GlobalSecondaryIndexes"]?.Elements(1, DynamoLimits.GlobalIndexesMax).Select(given => parts.Index(given, isGlobal: true, isProvisioned)) ?? [],
        ];
        TableParts.CheckIndexes(indexes, mode);
        if (parts.Defined.Keys.Any(defined => !key.Has(defined) && !indexes.Any(index => index.Key.Has(defined))))
        {
            throw ItemParser.Invalid(indexes.IsEmpty
                ? "Number of attributes in KeySchema does not exactly match number of attributes defined in AttributeDefinitions"
                : "Some AttributeDefinitions are not used by the key of the table or of an index");
        }

        var table = new ItemTable(name, DateTimeOffset.FromUnixTimeMilliseconds(scope.Now.ToUnixTimeMilliseconds()))
        {
            IsAgreed = mode is TableMode.Agreed or TableMode.Regional,
            IsRegional = mode == TableMode.Regional,
            IsProtected = request["DeletionProtectionEnabled"]?.AsBoolean() ?? false,
            Class = TableParts.ClassOf(request) ?? TableClass.NotGiven,
            Throughput = Throughputs.Of(request, index: null, isProvisioned),
            Reported = ReportedSettingsBinder.WithEncryption(request, scope),
            Indexes = indexes,
            Streams = StreamSettings.OfNewTable(request, mode, scope),
            Tags = tags,
        };
        var keyspace = KeyspaceOf(mode, scope.Catalog.Metadata);
        return scope.Catalog.Find(name) is null
            ? new CreateTablePlan(keyspace, ItemSchema.TableOf(keyspace.Name, scope.Ids.NextGuid(), key, table))
            : throw DynamoException.InUse($"Table already exists: {name}");
    }

    private static ItemIndex Local(ItemIndex index, ItemKeySchema key) =>
        key.Range is null ? throw ItemParser.Invalid("Table KeySchema does not have a range key, which is required when specifying a LocalSecondaryIndex")
        : index.Key.Range is null ? throw ItemParser.Invalid($"Index KeySchema does not have a range key for index: {index.Name}")
        : index.Key.Hash != key.Hash ? throw ItemParser.Invalid(
            $"Index KeySchema does not have the same leading hash key as table KeySchema for index: {index.Name}. "
            + $"index hash key: {index.Key.Hash.Name}, table hash key: {key.Hash.Name}")
        : index;

    /// <summary>Returns the mode's keyspace if it exists; otherwise a new one with up to three replicas per data centre.</summary>
    public static KeyspaceSchema KeyspaceOf(TableMode mode, ClusterMetadata metadata)
    {
        var (name, consistency) = mode == TableMode.Global ? (ItemSchema.Keyspace, KeyspaceConsistency.Global) : (ItemSchema.LeaderlessKeyspace, KeyspaceConsistency.Eventual);
        if (metadata.Keyspaces.TryGetValue(name, out var keyspace))
        {
            return keyspace.Consistency == consistency ? keyspace
                : throw DynamoException.Validation($"The table belongs in keyspace {name}, which must have consistency = '{consistency.ToString().ToLowerInvariant()}' and does not");
        }

        var copies = metadata.Nodes.Values.Select(static node => node.Datacenter).Distinct().ToImmutableSortedDictionary(
            static name => name, name => ProvisionalFactors.Initial(metadata, name), StringComparer.Ordinal);
        var replication = new NetworkTopologyStrategy(copies);
        var provisional = ProvisionalFactors.Among(copies.Keys, replication);
        return new KeyspaceSchema(name, replication) { Consistency = consistency, Provisional = provisional };
    }
}
