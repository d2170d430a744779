using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Syntax;

/// <summary>Parses the rest of CREATE TYPE, ALTER TYPE and DROP TYPE.</summary>
internal sealed class UserTypeParser(Cursor cursor, SchemaParser schema)
{
    /// <summary>Names that Cassandra reserves for future types.</summary>
    private static readonly string[] ReservedNames = ["byte", "complex", "enum", "date", "interval", "macaddr", "bitstring"];

    public CreateTypeStatement ParseCreate()
    {
        var ifNotExists = schema.ParseIfNotExists();
        var name = ParseNewName();
        var fields = ImmutableArray.CreateBuilder<(string, TypeSyntax)>();
        cursor.ExpectSymbol("(");
        do
        {
            fields.Add(ParseField());
            if (fields.Count > Limits.TypeFieldsMax)
            {
                throw new CqlInvalidException($"A type may have at most {Limits.TypeFieldsMax} fields");
            }
        }
        while (cursor.TryTakeSymbol(",") && !cursor.IsSymbol(")"));
        cursor.ExpectSymbol(")");
        return new CreateTypeStatement(name, ifNotExists, fields.DrainToImmutable());
    }

    private TableName ParseNewName()
    {
        var written = cursor.Peek(1).IsSymbol(".") ? cursor.Peek(2) : cursor.Current;
        return written.Kind == LexemeKind.Identifier && (ReservedNames.Contains(written.Text) || CqlTypeParser.FindNative(written.Text) is not null)
            ? throw cursor.Error($"Invalid (reserved) user type name {written.Text}")
            : cursor.TakeTableName();
    }

    public AlterTypeStatement ParseAlter()
    {
        var ifExists = schema.ParseIfExists();
        var name = cursor.TakeTableName();
        if (cursor.IsKeyword("alter"))
        {
            throw new CqlInvalidException("Altering field types is no longer supported");
        }

        if (cursor.TryTakeKeyword("add"))
        {
            var ifNotExists = schema.ParseIfNotExists();
            return new AlterTypeStatement(name, ifExists, new AddFieldSyntax(ParseField(), ifNotExists));
        }

        if (!cursor.TryTakeKeyword("rename"))
        {
            throw cursor.Unexpected("ADD or RENAME expected");
        }

        var fieldsIfExist = schema.ParseIfExists();
        var names = ImmutableArray.CreateBuilder<(string, string)>();
        do
        {
            var from = cursor.TakeName("name of a field");
            cursor.ExpectKeyword("to");
            names.Add((from, cursor.TakeName("name of a field")));
        }
        while (cursor.TryTakeKeyword("and"));
        return new AlterTypeStatement(name, ifExists, new RenameFieldsSyntax(names.DrainToImmutable(), fieldsIfExist));
    }

    public DropTypeStatement ParseDrop()
    {
        var ifExists = schema.ParseIfExists();
        return new DropTypeStatement(cursor.TakeTableName(), ifExists);
    }

    private (string Name, TypeSyntax Type) ParseField() => (cursor.TakeName("name of a field"), new TypeParser(cursor).Parse());
}
