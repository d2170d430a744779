using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Turns a statement about one item into the read or write that GetItem, PutItem, UpdateItem or DeleteItem would make.</summary>
internal static class ItemStatements
{
    /// <param name="operation">The name of the batch or transaction, for the error message.</param>
    public static ParsedRead Read(SelectStatement select, DynamoTable table, bool isConsistent, string operation)
    {
        var key = (select.Index is null ? KeyOf(select, table) : null)
            ?? throw DynamoException.Validation($"Select statements within {operation} must specify the primary key in the where clause.");
        return new ParsedRead(key, select.Columns?.Paths, isConsistent)
        {
            Project = item => select.Where!.Holds(item) ? select.Columns?.Project(item) ?? item : Item.Empty,
        };
    }

    /// <param name="request">The object that contains the statement.</param>
    public static ParsedAction Write(WriteStatement write, DynamoTable table, Fields request)
    {
        var given = write.Item ?? KeyOf(write, table) ?? throw DynamoException.Validation("Where clause does not contain a mandatory equality on all key attributes");
        var isMissing = new Not(WhereParser.Compare(Comparator.Exists, new AttributePath(table.Key.All[0].Name)));
        return ParsedAction.Blind(write.Kind, given) with
        {
            // The WHERE clause compares the key, so it is false for a missing item. As in DynamoDB, that does not fail a DELETE.
            Condition = write.Kind switch
            {
                ActionKind.Put => isMissing,
                ActionKind.Delete => Conjuncts(write.Where).Count == given.Count ? null : new Or(isMissing, write.Where!),
                _ => write.Where,
            },
            Update = write.Update,
            IsInsert = write.Kind == ActionKind.Put,
            ReturnsItemOnFailure = ParsedAction.WantsItemOnFailure(request),
        };
    }

    /// <summary>Returns the key that the WHERE clause names, or null if it lacks an equality on a key attribute.</summary>
    private static Item? KeyOf(Statement statement, DynamoTable table)
    {
        var conjuncts = Conjuncts(statement.Where);
        var key = table.Key.All.SelectMany(part => conjuncts.Select(term => KeyRanges.EqualityOn(part, term)).OfType<ItemValue>().Take(1), static (part, value) => (part.Name, value))
            .ToDictionary();
        return key.Count == table.Key.All.Length ? new Item(key) : null;
    }

    private static List<Condition> Conjuncts(Condition? condition) => condition switch
    {
        null => [],
        And both => [.. Conjuncts(both.Left), .. Conjuncts(both.Right)],
        _ => [condition],
    };
}
