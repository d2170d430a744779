using System.Collections.Immutable;
using System.Globalization;

namespace Coterie.Cql.Syntax;

/// <summary>Parses the rest of a statement after ALTER TABLE.</summary>
internal sealed class AlterTableParser(Cursor cursor, SchemaParser schema)
{
    public AlterTableStatement Parse()
    {
        var ifExists = schema.ParseIfExists();
        var table = cursor.TakeTableName();
        return new AlterTableStatement(table, ifExists, ParseAlteration());
    }

    private AlterationSyntax ParseAlteration()
    {
        if (cursor.TryTakeKeyword("add"))
        {
            var ifNotExists = schema.ParseIfNotExists();
            return new AddColumnsSyntax(ParseList(new ColumnParser(cursor).Parse), ifNotExists);
        }

        if (cursor.TryTakeKeyword("drop"))
        {
            var ifExists = schema.ParseIfExists();
            return new DropColumnsSyntax(ParseList(() => cursor.TakeName("name of a column")), ifExists, ParseTimestamp());
        }

        if (cursor.TryTakeKeyword("rename"))
        {
            schema.ParseIfExists();
            return ParseRename();
        }

        if (cursor.TryTakeKeyword("alter"))
        {
            cursor.TakeName("name of a column");
            new ColumnParser(cursor).RefuseMask();
            cursor.ExpectKeyword("type");
            new TypeParser(cursor).Parse();
            throw new CqlInvalidException("Altering column types is no longer supported");
        }

        return cursor.IsKeyword("with") ? new SetOptionsSyntax(schema.ParseOptions()) : throw cursor.Unexpected("ADD, DROP, RENAME or WITH expected");
    }

    /// <summary>Parses one item, or several in parentheses.</summary>
    private ImmutableArray<T> ParseList<T>(Func<T> parse)
    {
        if (!cursor.TryTakeSymbol("("))
        {
            return [parse()];
        }

        var list = ImmutableArray.CreateBuilder<T>();
        do
        {
            list.Add(list.Count < Limits.ColumnsMax ? parse() : throw new CqlInvalidException($"A table may have at most {Limits.ColumnsMax} columns"));
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(")");
        return list.DrainToImmutable();
    }

    private RenameColumnsSyntax ParseRename()
    {
        var names = ImmutableArray.CreateBuilder<(string, string)>();
        do
        {
            var from = cursor.TakeName("name of a column");
            cursor.ExpectKeyword("to");
            names.Add((from, cursor.TakeName("name of a column")));
        }
        while (cursor.TryTakeKeyword("and"));
        return new RenameColumnsSyntax(names.DrainToImmutable());
    }

    private long? ParseTimestamp()
    {
        if (!cursor.TryTakeKeyword("using"))
        {
            return null;
        }

        cursor.ExpectKeyword("timestamp");
        return cursor.Current.Kind == LexemeKind.Integer && long.TryParse(cursor.Current.Text, CultureInfo.InvariantCulture, out var microseconds)
            ? Taken(microseconds)
            : throw cursor.Unexpected("microseconds expected");
    }

    private long Taken(long value)
    {
        cursor.Take();
        return value;
    }
}
