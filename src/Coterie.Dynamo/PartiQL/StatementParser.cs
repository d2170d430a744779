using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Parses one PartiQL statement. docs/guide/partiql/syntax.md has the grammar.</summary>
internal sealed class StatementParser(StatementReader reader, ValueParser values)
{
    /// <param name="request">The object with the members <c>Statement</c> and <c>Parameters</c>.</param>
    public static Statement Parse(Fields request)
    {
        var reader = new StatementReader(request.Required("Statement").AsString(1, DynamoLimits.StatementLengthMax));
        var values = new ValueParser(reader, request["Parameters"]?.Elements(1, DynamoLimits.StatementLengthMax) ?? []);
        var statement = new StatementParser(reader, values).Any();
        reader.TryTake(";");
        if (reader.Token.Length > 0)
        {
            throw reader.Is("LIMIT") ? DynamoException.Validation("Unsupported clause: LIMIT. Use the request's Limit parameter") : reader.Expected("the end of the statement");
        }

        values.CheckAllAreUsed();
        return statement;
    }

    private Statement Any() =>
        reader.Is("SELECT") ? Select()
        : reader.TryTake("INSERT") ? Insert()
        : reader.TryTake("UPDATE") ? Update()
        : reader.TryTake("FROM") ? new WriteStatement(ActionKind.Update, Table(), Where()) { Update = Assignments(), Returns = Returning() }
        : reader.TryTake("DELETE") ? Delete()
        : reader.TryTake("EXISTS") ? Exists()
        : throw StatementReader.Malformed("Expected data manipulation");

    private SelectStatement Select()
    {
        reader.Expect("SELECT");
        var columns = reader.TryTake("*") ? null : new SelectList(reader.List(() => reader.IsCall ? throw reader.UnknownFunction() : reader.Path()));
        var (table, index) = (reader.After("FROM", reader.Name), reader.TryTake(".") ? reader.Name() : null);
        if (reader.Token == ".")
        {
            throw DynamoException.Validation("A path may contain at most 2 components in the FROM clause");
        }

        return new SelectStatement(table, index, columns, Where(), reader.TryTake("ORDER") ? reader.After("BY", () => reader.List(OrderTerm)) : []);
    }

    private OrderTerm OrderTerm() => new(reader.Name(), IsDescending: !reader.TryTake("ASC") && reader.TryTake("DESC"));

    private WriteStatement Insert() => new(ActionKind.Put, reader.After("INTO", Table), Where: null)
    {
        Item = reader.After("VALUE", () => values.Value(depth: 0)) is { Kind: ItemKind.M } item ? item.Members
            : throw DynamoException.Validation("The VALUE of an INSERT must be one item, written as a map"),
    };

    private WriteStatement Update()
    {
        var (table, update) = (Table(), Assignments());
        return new WriteStatement(ActionKind.Update, table, Where()) { Update = update, Returns = Returning() };
    }

    private WriteStatement Delete()
    {
        var delete = new WriteStatement(ActionKind.Delete, reader.After("FROM", Table), Where()) { Returns = Returning() };
        var clause = delete.Returns switch
        {
            ReturnValues.AllNew => "ALL NEW",
            ReturnValues.UpdatedOld => "MODIFIED OLD",
            ReturnValues.UpdatedNew => "MODIFIED NEW",
            _ => null,
        };
        return clause is null ? delete
            : throw DynamoException.Validation($"Invalid returning clause: RETURNING {clause} *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
    }

    private WriteStatement Exists() => reader.Enclosed(Select) is { Index: null } select ? new WriteStatement(ActionKind.Check, select.Table, select.Where) : throw OnIndex();

    private static DynamoException OnIndex() => DynamoException.Validation("This operation is not supported on an index");

    private string Table() => reader.Name() is var name && reader.Token != "." ? name : throw OnIndex();

    private Update Assignments() => new AssignmentParser(reader, values).Clauses();

    private Condition? Where() => reader.TryTake("WHERE") ? new WhereParser(reader, values).Alternatives() : null;

    private ReturnValues Returning()
    {
        if (!reader.TryTake("RETURNING"))
        {
            return ReturnValues.None;
        }

        var (isAll, isOld) = (IsFirstOf("ALL", "MODIFIED"), IsFirstOf("OLD", "NEW"));
        reader.Expect("*");
        return isAll ? isOld ? ReturnValues.AllOld : ReturnValues.AllNew : isOld ? ReturnValues.UpdatedOld : ReturnValues.UpdatedNew;
    }

    /// <summary>Consumes one of two keywords, and returns true if it was the first.</summary>
    private bool IsFirstOf(string first, string second) => reader.TryTake(first) || (reader.TryTake(second) ? false : throw reader.Expected($"{first} or {second}"));
}
