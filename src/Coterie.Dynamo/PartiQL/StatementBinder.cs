using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Binds ExecuteStatement, BatchExecuteStatement and ExecuteTransaction.</summary>
internal static class StatementBinder
{
    private const string TransactionName = "ExecuteTransaction";

    public static DynamoPlan Execute(Fields request, DynamoScope scope)
    {
        var statement = StatementParser.Parse(request);
        return statement is SelectStatement select ? SelectBinder.Bind(select, request, scope)
            : new WritePlan(Write((WriteStatement)statement, request, scope)) { IsOfStatements = true };
    }

    /// <summary>Binds a batch. An invalid statement gets an error of its own, and the others run.</summary>
    public static StatementBatchPlan Batch(Fields request, DynamoScope scope)
    {
        var parts = request.Required("Statements").Elements(1, DynamoLimits.BatchStatementsMax).Select(given => BatchPart(given, scope)).ToList();
        if (IsMixed(parts.Select(static part => part.Parsed)))
        {
            throw DynamoException.Validation("Read and write requests together in the same batch is not supported.");
        }

        BatchBinder.CheckDistinct([.. parts.Select(static part => part.Bound.Read?.Key ?? part.Bound.Action?.Key).OfType<ItemKey>()]);
        return new StatementBatchPlan([.. parts.Select(static part => part.Bound)]);
    }

    public static DynamoPlan Transaction(Fields request, DynamoScope scope)
    {
        var (token, given) = (TransactionBinder.Token(request), request.Required("TransactStatements"));
        var parts = Each(given.Elements(1, DynamoLimits.TransactionItemsMax), part => (Statement: InTransaction(StatementParser.Parse(part)), Given: part));
        if (IsMixed(parts.Select(static part => part.Statement)))
        {
            throw DynamoException.Validation("ExecuteTransaction API does not support both read and write operations in the same request.");
        }

        var found = parts.ConvertAll(part => (part.Statement, part.Given, Table: scope.Table(part.Statement.Table)));
        if (parts[0].Statement is SelectStatement)
        {
            return TransactionBinder.Get(
                Each(found, static part => (ItemStatements.Read((SelectStatement)part.Statement, part.Table, isConsistent: true, TransactionName), part.Table)), TransactionName);
        }

        var writes = Each(found, static part => (ItemStatements.Write((WriteStatement)part.Statement, part.Table, part.Given), part.Table));
        return TransactionBinder.Write(writes, token, given, TransactionName) with { IsOfStatements = true };
    }

    /// <returns>The statement, or null if it could not be parsed; and what is to run.</returns>
    private static (Statement? Parsed, BatchStatement Bound) BatchPart(Fields given, DynamoScope scope)
    {
        Statement? parsed = null;
        try
        {
            parsed = StatementParser.Parse(given);
            if (parsed is not SelectStatement select)
            {
                return (parsed, new BatchStatement(Action: Write((WriteStatement)parsed, given, scope)));
            }

            var table = scope.Table(select.Table);
            return (parsed, new BatchStatement(ItemStatements.Read(select, table, ItemBinder.IsConsistent(given), "BatchExecuteStatement").Bind(table)));
        }
        catch (DynamoException refusal) when (refusal.Type is DynamoException.ValidationType or DynamoException.NotFoundType)
        {
            return (parsed, new BatchStatement(Refusal: refusal));
        }
    }

    /// <summary>Binds a write outside a transaction.</summary>
    private static ItemAction Write(WriteStatement write, Fields given, DynamoScope scope)
    {
        var table = write.Kind != ActionKind.Check ? scope.Table(write.Table) : throw DynamoException.Validation("EXISTS can only be used in ExecuteTransaction write requests.");
        var action = ItemStatements.Write(write, table, given).Bind(table) with { Returns = write.Returns };
        if (!action.IsBlind)
        {
            UnsupportedFeatures.CheckNotEventual(table, write.Kind == ActionKind.Put ? "INSERT" : write.Kind == ActionKind.Update ? "UPDATE" : "DELETE with a condition or RETURNING");
        }

        return action;
    }

    private static Statement InTransaction(Statement statement) => statement switch
    {
        SelectStatement { Index: not null } => throw DynamoException.Validation("Reads on indices are not supported within transactions."),
        WriteStatement { Returns: not ReturnValues.None } => throw DynamoException.Validation("RETURNING clause is not supported in ExecuteTransaction."),
        _ => statement,
    };

    private static bool IsMixed(IEnumerable<Statement?> statements) => statements.OfType<Statement>().DistinctBy(static statement => statement is SelectStatement).Count() > 1;

    /// <summary>Converts each statement of a transaction. A validation error names the statement's place.</summary>
    private static List<TResult> Each<T, TResult>(IReadOnlyList<T> parts, Func<T, TResult> convert) => [.. parts.Select((part, place) =>
    {
        try
        {
            return convert(part);
        }
        catch (DynamoException e) when (e.Type == DynamoException.ValidationType)
        {
            throw DynamoException.Validation($"Validation failed in TransactStatements[{place}]: {e.Message}");
        }
    })];
}
