using Coterie.Model.Schema;

namespace Coterie.Cql.Syntax;

/// <summary>Parses the rest of CREATE [CUSTOM] INDEX and DROP INDEX.</summary>
internal sealed class IndexParser(Cursor cursor, SchemaParser schema)
{
    public CreateIndexStatement ParseCreate(bool isCustom)
    {
        var ifNotExists = schema.ParseIfNotExists();
        var name = cursor.IsKeyword("on") ? "" : cursor.TakeName("name of an index");
        cursor.ExpectKeyword("on");
        var table = cursor.TakeTableName();
        cursor.ExpectSymbol("(");
        var (column, target) = ParseTarget();
        cursor.ExpectSymbol(")");
        string? className = null;
        if (cursor.TryTakeKeyword("using"))
        {
            className = cursor.Current.Kind == LexemeKind.String ? cursor.Take().Text : throw cursor.Unexpected("the kind of the index as a string expected");
        }

        OptionSyntax? options = null;
        if (cursor.TryTakeKeyword("with"))
        {
            cursor.ExpectKeyword("options");
            cursor.ExpectSymbol("=");
            options = schema.ParseOptionValue("options");
        }

        return new CreateIndexStatement(table, name, ifNotExists, column, target, className, isCustom, options);
    }

    public DropIndexStatement ParseDrop()
    {
        var ifExists = schema.ParseIfExists();
        return new DropIndexStatement(cursor.TakeTableName(), ifExists);
    }

    private (string Column, IndexTarget? Target) ParseTarget()
    {
        if (!cursor.Peek(1).IsSymbol("("))
        {
            return (cursor.TakeName("name of a column"), null);
        }

        IndexTarget target = cursor.Current.Text switch
        {
            "keys" => IndexTarget.Keys,
            "values" => IndexTarget.Values,
            "entries" => IndexTarget.Entries,
            "full" => IndexTarget.Full,
            _ => throw cursor.Unexpected("a column, or keys, values, entries or full of one, expected"),
        };
        cursor.Take();
        cursor.ExpectSymbol("(");
        var column = cursor.TakeName("name of a column");
        cursor.ExpectSymbol(")");
        return (column, target);
    }
}
