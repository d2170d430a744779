using System.Text.Json.Nodes;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds BatchGetItem and BatchWriteItem. One invalid part rejects the whole batch.</summary>
internal static class BatchBinder
{
    private static readonly string[] ReadParameters = ["ConsistentRead", "ProjectionExpression", "ExpressionAttributeNames", "AttributesToGet"];

    public static BatchGetPlan Get(Fields request, DynamoScope scope)
    {
        var tables = Tables(request, static asked => asked.Required("Keys"), DynamoLimits.BatchGetsMax, "BatchGetItem");
        if (tables.Exists(static table => table.Asked.Has("AttributesToGet")) && tables.Exists(static table => table.Asked.Has("ProjectionExpression")))
        {
            throw Clauses.Mixed("AttributesToGet", "ProjectionExpression");
        }

        var parsed = new List<(string Name, ParsedRead Read)>();
        var parameters = new Dictionary<string, JsonObject>();
        foreach (var (name, asked, keys) in tables)
        {
            var (projection, isConsistent) = (ItemBinder.Projection(asked), ItemBinder.IsConsistent(asked));
            parsed.AddRange(keys.Select(key => (name, new ParsedRead(ItemParser.Item(key), projection, isConsistent))));
            parameters[name] = [.. ReadParameters.Where(asked.Has).Select(parameter => KeyValuePair.Create(parameter, JsonNode.Parse(asked.Required(parameter).Raw)))];
        }

        var reads = parsed.ConvertAll(one => one.Read.Bind(scope.Table(one.Name)) with { Named = one.Name });
        CheckDistinct(reads.ConvertAll(static read => read.Key));
        return new BatchGetPlan([.. reads]) { TableParameters = parameters };
    }

    public static BatchWritePlan Write(Fields request, DynamoScope scope)
    {
        var parsed = Tables(request, static asked => asked, DynamoLimits.BatchWritesMax, "BatchWriteItem")
            .SelectMany(static table => table.Parts, static (table, write) => (table.Name, Action: Parse(write))).ToList();
        var actions = parsed.ConvertAll(one => scope.Table(one.Name) is var table && table.HasKeyTypes(one.Action.Given) ? one.Action.Bind(table) : throw KeyValues.Mismatch());
        CheckDistinct(actions.ConvertAll(static action => action.Key));
        return new BatchWritePlan([.. actions]);
    }

    private static ParsedAction Parse(Fields write) => (write["PutRequest"], write["DeleteRequest"]) switch
    {
        ({ } put, null) => ParsedAction.Blind(ActionKind.Put, put),
        (null, { } delete) => ParsedAction.Blind(ActionKind.Delete, delete),
        _ => throw DynamoException.Validation("A write request must have exactly one of PutRequest and DeleteRequest"),
    };

    private static List<(string Name, Fields Asked, IReadOnlyList<Fields> Parts)> Tables(Fields request, Func<Fields, Fields> partsOf, int partsMax, string operation)
    {
        var given = request.Required("RequestItems");
        var tables = given.Members().ConvertAll(table => (table.Name, Asked: table.Value, Parts: partsOf(table.Value).Elements(1, partsMax)));
        return tables.Count == 0 ? throw given.Violated("have length greater than or equal to 1")
            : tables.Sum(static table => table.Parts.Count) > partsMax ? throw DynamoException.Validation($"Too many items requested for the {operation} call")
            : tables;
    }

    public static void CheckDistinct(List<ItemKey> keys)
    {
        if (keys.Distinct().Count() < keys.Count)
        {
            throw DynamoException.Validation("Provided list of item keys contains duplicates");
        }
    }
}
