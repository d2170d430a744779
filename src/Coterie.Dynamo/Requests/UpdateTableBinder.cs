using System.Collections.Immutable;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds UpdateTable.</summary>
internal static class UpdateTableBinder
{
    private static readonly string[] Changes =
        ["BillingMode", "ProvisionedThroughput", "GlobalSecondaryIndexUpdates", "DeletionProtectionEnabled", "StreamSpecification", "SSESpecification", "TableClass", "OnDemandThroughput", "WarmThroughput"];

    public static AlterTablePlan Bind(Fields request, DynamoScope scope)
    {
        LeftOut.CheckTable(request);
        if (!Changes.Any(request.Has))
        {
            throw DynamoException.Validation($"At least one of {string.Join(", ", Changes)} is required");
        }

        var table = scope.Table(request);
        var now = table.Definition;
        var isProvisioned = TableParts.IsProvisioned(request) ?? now.Capacity is not null;
        var keepsCapacity = isProvisioned && now.Capacity is not null && !request.Has("ProvisionedThroughput");
        var capacity = keepsCapacity ? now.Capacity : TableParts.CapacityOf(request, isProvisioned);
        if (request.Has("ProvisionedThroughput") && capacity == now.Capacity)
        {
            throw DynamoException.Validation("The provisioned throughput for the table will not change. The requested value equals the current value.");
        }

        var indexes = Indexes(request, table, isProvisioned);
        TableParts.CheckIndexes(indexes, table.Mode);
        return new AlterTablePlan(table, now with
        {
            Capacity = capacity,
            IsProtected = request["DeletionProtectionEnabled"]?.AsBoolean() ?? now.IsProtected,
            Indexes = isProvisioned ? indexes : [.. indexes.Select(static index => index with { Capacity = null })],
        });
    }

    private static ImmutableArray<ItemIndex> Indexes(Fields request, DynamoTable table, bool isProvisioned)
    {
        var indexes = table.Definition.Indexes;
        var updates = request["GlobalSecondaryIndexUpdates"]?.Elements(request.Has("ProvisionedThroughput") || request.Has("BillingMode") ? 0 : 1) ?? [];
        var createdOrDeleted = updates.Count(static update => update.Has("Create") || update.Has("Delete"));
        if (createdOrDeleted > 0 && request.Has("StreamSpecification"))
        {
            throw ItemParser.Invalid("You cannot create or delete index while changing stream status");
        }

        if (createdOrDeleted > 1)
        {
            throw DynamoException.LimitExceeded("Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table");
        }

        foreach (var update in updates)
        {
            indexes = (update["Create"], update["Update"], update["Delete"]) switch
            {
                ({ } create, null, null) => indexes.Add(Created(create, request, table, isProvisioned)),
                (null, { } change, null) when Named(change) is var index => indexes.Replace(index, index with { Capacity = TableParts.CapacityOf(change, isProvisioned) }),
                (null, null, { } delete) => indexes.Remove(Named(delete)),
                _ => throw ItemParser.Invalid("Each of GlobalSecondaryIndexUpdates must have exactly one of Create, Update and Delete"),
            };
        }

        return indexes;

        ItemIndex Named(Fields given)
        {
            var name = DynamoScope.CheckName(given.Required("IndexName").AsString());
            var found = indexes.FirstOrDefault(index => index.Name == name)
                ?? throw new DynamoException(DynamoException.NotFoundType, $"Requested resource not found: Index {name} for table {table.Name}");
            return found.IsGlobal ? found : throw ItemParser.Invalid($"{name} is a local index, which cannot be changed or deleted");
        }
    }

    private static ItemIndex Created(Fields given, Fields request, DynamoTable table, bool isProvisioned)
    {
        var parts = new TableParts(request.Required("AttributeDefinitions"));
        var keys = table.Definition.Indexes.SelectMany(static index => index.Key.All).Concat(table.Key.All);
        return keys.FirstOrDefault(part => parts.Defined.GetValueOrDefault(part.Name, part.Kind) != part.Kind) is { } redefined
            ? throw ItemParser.Invalid($"Attribute {Quoted.Of(redefined.Name)} is of type {redefined.Kind}, and cannot be redefined")
            : parts.Index(given, isGlobal: true, isProvisioned);
    }
}
