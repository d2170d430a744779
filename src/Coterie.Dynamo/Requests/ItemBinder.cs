using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds requests for one item, alone or as parts of a transaction.</summary>
internal static class ItemBinder
{
    public static GetPlan Get(Fields request, DynamoScope scope) =>
        new(new ParsedRead(ItemParser.Item(request.Required("Key")), Projection(request), IsConsistent(request)).Bind(scope.Table(request)));

    public static WritePlan Put(Fields request, DynamoScope scope) => Write(ActionKind.Put, request, scope);

    public static WritePlan Update(Fields request, DynamoScope scope) => Write(ActionKind.Update, request, scope);

    public static WritePlan Delete(Fields request, DynamoScope scope) => Write(ActionKind.Delete, request, scope);

    public static bool IsConsistent(Fields request) => request["ConsistentRead"]?.AsBoolean() ?? false;

    /// <summary>Parses the projection of a request that has no other expression.</summary>
    public static PathTree? Projection(Fields request)
    {
        var clauses = new Clauses(request);
        var projection = clauses.Projection();
        clauses.Finish();
        return projection;
    }

    private static WritePlan Write(ActionKind kind, Fields request, DynamoScope scope)
    {
        var (returns, parsed) = ParseWrite(kind, request);
        var action = parsed.Bind(scope.Table(request), scope.IsImport) with { Returns = returns };
        if (!action.IsBlind)
        {
            UnsupportedFeatures.CheckNotEventual(action.Table, kind == ActionKind.Update ? "UpdateItem" : action.Condition is null ? "ReturnValues" : "conditions (ConditionExpression, Expected)");
        }

        return new WritePlan(action);
    }

    /// <summary>DynamoDB puts a prefix before the errors that it finds in a single write without looking at the table.</summary>
    private static (ReturnValues Returns, ParsedAction Action) ParseWrite(ActionKind kind, Fields request)
    {
        try
        {
            return (ReturnValuesOf(kind, request), ParsedAction.Of(kind, request));
        }
        catch (DynamoException invalid) when (invalid is { Type: DynamoException.ValidationType, HasFinalWording: false })
        {
            throw Violations.Detected(invalid.Message);
        }
    }

    private static ReturnValues ReturnValuesOf(ActionKind kind, Fields request) =>
        request.Choice("ReturnValues", "ALL_NEW", "UPDATED_OLD", "ALL_OLD", "NONE", "UPDATED_NEW") switch
        {
            null or "NONE" => ReturnValues.None,
            "ALL_OLD" => ReturnValues.AllOld,
            _ when kind != ActionKind.Update => throw DynamoException.Validation("ReturnValues can only be ALL_OLD or NONE"),
            "UPDATED_OLD" => ReturnValues.UpdatedOld,
            "ALL_NEW" => ReturnValues.AllNew,
            _ => ReturnValues.UpdatedNew,
        };
}

/// <summary>A parsed read, validated as far as is possible without its table.</summary>
internal readonly record struct ParsedRead(Item Key, PathTree? Projection, bool IsConsistent)
{
    /// <summary>Makes the returned item from the stored one.</summary>
    public Func<Item, Item> Project { get; init; } = Projection is null ? static item => item : Projection.Project;

    public ItemRead Bind(DynamoTable table)
    {
        var key = table.ExactKey(Key);
        table.CheckPaths(Projection?.All);
        return new ItemRead(table, key, IsConsistent) { Project = Project };
    }
}

/// <summary>A parsed write, validated as far as is possible without its table.</summary>
/// <param name="Given">The item for a put; otherwise the key.</param>
internal sealed record ParsedAction(ActionKind Kind, Item Given, Update? Update = null, Condition? Condition = null, bool ReturnsItemOnFailure = false)
{
    public bool IsInsert { get; init; }

    public static bool WantsItemOnFailure(Fields request) => request.Choice("ReturnValuesOnConditionCheckFailure", "ALL_OLD", "NONE") == "ALL_OLD";

    public static ParsedAction Of(ActionKind kind, Fields request)
    {
        var clauses = new Clauses(request);
        var parsed = Blind(kind, request) with
        {
            Update = kind == ActionKind.Update ? clauses.Update() : null,
            Condition = clauses.Condition(),
            ReturnsItemOnFailure = WantsItemOnFailure(request),
        };
        clauses.Finish();
        return parsed;
    }

    /// <summary>Parses only the item or key, without a condition or update.</summary>
    public static ParsedAction Blind(ActionKind kind, Fields request) => Blind(kind, ItemParser.Item(request.Required(kind == ActionKind.Put ? "Item" : "Key")));

    public static ParsedAction Blind(ActionKind kind, Item given) => given.Size <= DynamoLimits.ItemBytesMax
        ? new ParsedAction(kind, given)
        : throw DynamoException.FinalValidation("Item size has exceeded the maximum allowed size");

    public ItemAction Bind(DynamoTable table, bool isImport = false)
    {
        var isPut = Kind == ActionKind.Put;
        var key = isPut ? table.KeyOf(Given) : table.ExactKey(Given);
        if (isPut)
        {
            table.CheckIndexKeys(Given, before: null, onlyLocal: isImport);
        }
        else if (Update is not null && !table.Indexes.IsEmpty)
        {
            table.CheckIndexKeys(Update.Given, before: null);
            table.CheckPaths(Update.Paths.All);
        }

        return table.Key.All.FirstOrDefault(part => Update?.Paths.Children.ContainsKey(new PathStep(part.Name)) == true) is { } updated
            ? throw ItemParser.Invalid($"Cannot update attribute {Quoted.Of(updated.Name)}. This attribute is part of the key")
            : new ItemAction(Kind, table, key) { Item = isPut ? Given : null, Update = Update, Condition = Condition, ReturnsItemOnFailure = ReturnsItemOnFailure, IsInsert = IsInsert };
    }
}
