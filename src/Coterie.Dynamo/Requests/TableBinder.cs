using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds the simple table and service requests.</summary>
internal static class TableBinder
{
    // DynamoDB's default quotas ("Quotas in Amazon DynamoDB"). Coterie enforces none.
    private const int AccountUnitsMax = 80_000;
    private const int TableUnitsMax = 40_000;
    private const int EndpointMinutes = 24 * 60;

    public static DeleteTablePlan Delete(Fields request, DynamoScope scope) => new(scope.ManagedTable(request));

    public static AnsweredPlan Describe(Fields request, DynamoScope scope) => new(new() { ["Table"] = TableDescription.Of(scope.ManagedTable(request), scope) });

    public static AnsweredPlan List(Fields request, DynamoScope scope)
    {
        var limit = (int)(request["Limit"]?.AsNumber(1, DynamoLimits.ListedTablesMax) ?? DynamoLimits.ListedTablesMax);
        var after = request["ExclusiveStartTableName"] is { } start ? DynamoScope.CheckName(start) : "";
        var names = scope.Catalog.Names.Where(name => string.CompareOrdinal(name, after) > 0).ToList();
        var answer = new JsonObject { ["TableNames"] = TableDescription.ArrayOf(names.Take(limit)) };
        if (names.Count > limit)
        {
            answer["LastEvaluatedTableName"] = names[limit - 1];
        }

        return new AnsweredPlan(answer);
    }

    public static AlterTablePlan UpdateExpiry(Fields request, DynamoScope scope)
    {
        var given = request.Required("TimeToLiveSpecification");
        var (attribute, isOn) = (given.Required("AttributeName").AsString(1, DynamoLimits.NameLengthMax), given.Required("Enabled").AsBoolean());
        var table = scope.ManagedTable(request);
        var now = table.Definition.ExpiryAttribute;
        return now is not null && now != attribute ? throw DynamoException.Validation("TimeToLive is active on a different AttributeName")
            : isOn == now is not null ? throw DynamoException.Validation($"TimeToLive is already {(isOn ? "enabled" : "disabled")}")
            : new AlterTablePlan(
                table,
                table.Definition with { ExpiryAttribute = isOn ? attribute : null },
                new() { ["TimeToLiveSpecification"] = new JsonObject { ["AttributeName"] = attribute, ["Enabled"] = isOn } });
    }

    public static AnsweredPlan DescribeExpiry(Fields request, DynamoScope scope) => new(new()
    {
        ["TimeToLiveDescription"] = scope.ManagedTable(request).Definition.ExpiryAttribute is { } attribute
            ? new JsonObject { ["TimeToLiveStatus"] = "ENABLED", ["AttributeName"] = attribute }
            : new JsonObject { ["TimeToLiveStatus"] = "DISABLED" },
    });

    public static AnsweredPlan DescribeLimits(Fields request, DynamoScope scope) => new(new()
    {
        ["AccountMaxReadCapacityUnits"] = AccountUnitsMax,
        ["AccountMaxWriteCapacityUnits"] = AccountUnitsMax,
        ["TableMaxReadCapacityUnits"] = TableUnitsMax,
        ["TableMaxWriteCapacityUnits"] = TableUnitsMax,
    });

    public static AnsweredPlan DescribeEndpoints(Fields request, DynamoScope scope) =>
        new(new() { ["Endpoints"] = new JsonArray(new JsonObject { ["Address"] = scope.Endpoint, ["CachePeriodInMinutes"] = EndpointMinutes }) });
}
