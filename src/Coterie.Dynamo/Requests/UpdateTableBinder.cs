using System.Collections.Immutable;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Streams;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds UpdateTable.</summary>
internal static class UpdateTableBinder
{
    private static readonly string[] Rates = [Throughputs.Provisioned, Throughputs.OnDemand, Throughputs.Warm];

    private static readonly string[] Changes = ["BillingMode", .. Rates, "GlobalSecondaryIndexUpdates", "DeletionProtectionEnabled", "StreamSpecification", "SSESpecification", "TableClass"];

    private enum Verb : byte
    {
        Create,
        Update,
        Delete,
    }

    public static AlterTablePlan Bind(Fields request, DynamoScope scope)
    {
        UnsupportedFeatures.CheckTable(request);
        if (!Changes.Any(request.Has))
        {
            throw DynamoException.Validation($"At least one of {string.Join(", ", Changes)} is required");
        }

        var (changes, billing, tableClass) = (IndexChanges(request), Throughputs.IsProvisioned(request), TableParts.ClassOf(request));
        var (stream, table) = (StreamSettings.In(request), scope.ManagedTable(request));
        var now = table.Definition;
        var isProvisioned = billing ?? now.Throughput.Provisioned is not null;
        return new AlterTablePlan(table, now with
        {
            Class = tableClass ?? now.Class,
            Throughput = Throughputs.Of(request, index: null, isProvisioned, now.Throughput),
            IsProtected = request["DeletionProtectionEnabled"]?.AsBoolean() ?? now.IsProtected,
            Reported = ReportedSettingsBinder.WithEncryption(request, scope, now.Reported),
            Indexes = Indexes(changes, request, table, isProvisioned),
            Streams = stream?.ApplyTo(table, scope) ?? now.Streams,
        });
    }

    /// <summary>Parses GlobalSecondaryIndexUpdates into changes keyed by index name.</summary>
    private static Dictionary<string, IndexChange> IndexChanges(Fields request)
    {
        var changes = new Dictionary<string, IndexChange>();
        foreach (var update in request["GlobalSecondaryIndexUpdates"]?.Elements(request.Has(Throughputs.Provisioned) || request.Has("BillingMode") ? 0 : 1) ?? [])
        {
            IndexChange change = (update["Create"], update["Update"], update["Delete"]) switch
            {
                ({ } given, null, null) => new(Verb.Create, given),
                (null, { } given, null) => Rates.Any(given.Has) ? new(Verb.Update, given) : throw ItemParser.Invalid($"The Update of an index needs one of {string.Join(", ", Rates)}"),
                (null, null, { } given) => new(Verb.Delete, given),
                _ => throw ItemParser.Invalid("Each of GlobalSecondaryIndexUpdates must have exactly one of Create, Update and Delete"),
            };
            var name = TableParts.IndexNameIn(change.Given);
            if (!changes.TryAdd(name, change))
            {
                throw ItemParser.Invalid($"Only one global secondary index update per index is allowed simultaneously. Index: {name}");
            }
        }

        return changes.Values.Count(static change => change.Verb != Verb.Update) switch
        {
            > 0 when request.Has("StreamSpecification") => throw ItemParser.Invalid("You cannot create or delete index while changing stream status"),
            > 1 => throw DynamoException.LimitExceeded("Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table"),
            _ => changes,
        };
    }

    private static ImmutableArray<ItemIndex> Indexes(Dictionary<string, IndexChange> changes, Fields request, DynamoTable table, bool isProvisioned)
    {
        var indexes = table.Definition.Indexes;
        foreach (var (name, (verb, given)) in changes)
        {
            indexes = (verb, indexes.FirstOrDefault(index => index.Name == name)) switch
            {
                (Verb.Create, null) => indexes.Add(Created(given, request, table, isProvisioned)),
                (Verb.Create, _) => throw DynamoException.Validation($"Attempting to create an index which already exists: {name}"),
                (_, null) => throw new DynamoException(DynamoException.NotFoundType, $"Requested resource not found: Index {name} for table {table.Name}"),
                (_, { IsGlobal: false }) => throw ItemParser.Invalid($"{name} is a local index, which cannot be changed or deleted"),
                (Verb.Update, var index) => indexes.Replace(index, Billed(index, given)),
                (_, var index) => indexes.Remove(index),
            };
        }

        TableParts.CheckIndexes(indexes, table.Mode);
        return indexes.Count(static index => index.IsGlobal) <= DynamoLimits.GlobalIndexesMax
            ? [.. indexes.Select(index => index.IsGlobal ? Billed(index, null) : index)]
            : throw DynamoException.LimitExceeded($"Subscriber limit exceeded: a table can have at most {DynamoLimits.GlobalIndexesMax} global secondary indexes");

        ItemIndex Billed(ItemIndex index, Fields? given) => index with { Throughput = Throughputs.Of(given, index.Name, isProvisioned, index.Throughput) };
    }

    private static ItemIndex Created(Fields given, Fields request, DynamoTable table, bool isProvisioned)
    {
        var name = TableParts.IndexNameIn(given);
        var parts = new TableParts(request["AttributeDefinitions"] ?? throw ItemParser.Invalid($"AttributeDefinitions is not specified for index: {name}"));
        return table.KeyAttributes.FirstOrDefault(part => parts.Defined.GetValueOrDefault(part.Name, part.Kind) != part.Kind) is { } redefined
            ? throw ItemParser.Invalid($"Attributes cannot be redefined. Please check that your attribute has the same type as previously defined: {Quoted.Of(redefined.Name)}")
            : isProvisioned && !given.Has(Throughputs.Provisioned) ? throw ItemParser.Invalid($"Both ReadCapacityUnits and WriteCapacityUnits must be specified for index: {name}")
            : parts.Index(given, isGlobal: true, isProvisioned);
    }

    private sealed record IndexChange(Verb Verb, Fields Given);
}
