using System.Collections.Immutable;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Requests;

/// <summary>
/// Binds TransactGetItems and TransactWriteItems. As in DynamoDB, a key that does not match its table's schema cancels the transaction,
/// unless the key is empty. Any other error rejects the request.
/// </summary>
internal static class TransactionBinder
{
    private static readonly (string Member, ActionKind Kind)[] Kinds = [("Put", ActionKind.Put), ("Update", ActionKind.Update), ("Delete", ActionKind.Delete), ("ConditionCheck", ActionKind.Check)];

    public static TransactGetPlan Get(Fields request, DynamoScope scope)
    {
        var parts = Parts(request).Select(static part => part.Required("Get"))
            .Select(static get => (Read: new ParsedRead(ItemParser.Item(get.Required("Key")), ItemBinder.Projection(get), IsConsistent: true), Given: get)).ToList();
        return Get(parts.ConvertAll(part => (part.Read, scope.Table(part.Given))), "TransactGetItems");
    }

    public static TransactGetPlan Get(List<(ParsedRead Read, DynamoTable Table)> parts, string operation)
    {
        var reads = BindAll(parts, static (read, table) => read.Bind(table));
        Check([.. reads.Select(static read => (read.Table, read.Key))], operation);
        return new TransactGetPlan(reads);
    }

    public static TransactWritePlan Write(Fields request, DynamoScope scope)
    {
        var (token, parts) = (Token(request), Parts(request).Select(Parse).ToList());
        return Write(parts.ConvertAll(part => (part.Action, scope.Table(part.Given))), token, request.Required("TransactItems"), "TransactWriteItems");
    }

    /// <param name="given">The parts as the request gave them. A request that repeats the token must give the same.</param>
    public static TransactWritePlan Write(List<(ParsedAction Action, DynamoTable Table)> parts, string? token, Fields given, string operation)
    {
        if (parts.Sum(static part => part.Action.Given.Size + (part.Action.Update?.GivenBytes ?? 0)) is > DynamoLimits.TransactionBytesMax and var size)
        {
            throw DynamoException.Validation($"Transaction payload size cannot exceed 4MB. Payload Size: {size}");
        }

        var actions = BindAll(parts, static (action, table) => action.Bind(table));
        Check([.. actions.Select(static action => (action.Table, action.Key))], operation);
        return new TransactWritePlan(actions, token, token is null ? default : given.Hash());
    }

    public static string? Token(Fields request) => request["ClientRequestToken"]?.AsString(1, DynamoLimits.TokenLengthMax);

    private static IReadOnlyList<Fields> Parts(Fields request) => request.Required("TransactItems").Elements(1, DynamoLimits.TransactionItemsMax);

    private static (ParsedAction Action, Fields Given) Parse(Fields part)
    {
        if (Array.FindAll(Kinds, one => part.Has(one.Member)) is not [var (member, kind)])
        {
            throw DynamoException.Validation("TransactItems can only contain one of Check, Put, Update or Delete");
        }

        var given = part.Required(member);
        if (kind is ActionKind.Update or ActionKind.Check)
        {
            given.Required(kind == ActionKind.Update ? "UpdateExpression" : "ConditionExpression");
        }

        return (ParsedAction.Of(kind, given), given);
    }

    /// <summary>Binds each part to its table. As in DynamoDB, only the first invalid part gets a cancellation reason.</summary>
    private static ImmutableArray<T> BindAll<TPart, T>(List<(TPart Parsed, DynamoTable Table)> parts, Func<TPart, DynamoTable, T> bind)
    {
        var bound = new T[parts.Count];
        for (var i = 0; i < parts.Count; i++)
        {
            try
            {
                bound[i] = bind(parts[i].Parsed, parts[i].Table);
            }
            catch (DynamoException reason) when (!reason.IsOfEmptyKey)
            {
                var reasons = new DynamoException?[parts.Count];
                reasons[i] = reason;
                throw DynamoException.Cancelled(reasons);
            }
        }

        return [.. bound];
    }

    private static void Check(List<(DynamoTable Table, ItemKey Key)> items, string operation)
    {
        if (items.DistinctBy(static item => item.Key).Count() < items.Count)
        {
            throw DynamoException.Validation("Transaction request cannot include multiple operations on one item");
        }

        items.ForEach(item => UnsupportedFeatures.CheckNotEventual(item.Table, operation));
        if (items.Find(static item => item.Table.UsesPaxos).Table is { } table
            && !items.TrueForAll(item => item.Key.Row.IsInPartitionOf(items[0].Key.Row)))
        {
            throw DynamoException.NotSupported(
                $"{operation} over several partitions with the {table.Mode.ToString().ToLowerInvariant()} table {table.Name}",
                "keep it to one partition, or use global tables");
        }
    }
}
