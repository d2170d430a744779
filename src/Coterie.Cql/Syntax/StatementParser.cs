namespace Coterie.Cql.Syntax;

/// <summary>A depth-limited recursive descent parser for CQL. Valid but unsupported statements are recognised by their first words, so that the client gets an
/// error that names the missing feature rather than a syntax error.</summary>
internal static class StatementParser
{
    /// <exception cref="CqlSyntaxException"/>
    /// <exception cref="CqlInvalidException"/>
    public static Statement Parse(string text)
    {
        if (text.Length > Limits.StatementBytesMax || System.Text.Encoding.UTF8.GetByteCount(text) > Limits.StatementBytesMax)
        {
            throw new CqlInvalidException($"The statement is longer than {Limits.StatementBytesMax} bytes");
        }

        var cursor = new Cursor(text);
        var statement = ParseStatement(cursor);
        if (statement is TruncateStatement or CreateTableStatement or AlterTableStatement or DropTableStatement or DropKeyspaceStatement
            && cursor.TryTakeKeyword("ignoring"))
        {
            cursor.ExpectKeyword("absent");
            cursor.ExpectKeyword("nodes");
            statement = statement with { IgnoresAbsentNodes = true };
        }

        while (cursor.TryTakeSymbol(";"))
        {
        }

        return cursor.Current.Kind == LexemeKind.End ? statement : throw cursor.Unexpected("end of statement expected");
    }

    private static Statement ParseStatement(Cursor cursor)
    {
        var terms = new TermParser(cursor);
        var relations = new RelationParser(cursor, terms);
        var schema = new SchemaParser(cursor, terms);
        if (cursor.Current.Kind != LexemeKind.Identifier)
        {
            throw cursor.Unexpected("statement expected");
        }

        switch (cursor.Current.Text)
        {
            case "select":
                return new SelectParser(cursor, terms, relations).Parse();
            case "insert" or "update" or "delete":
                return new ModificationParser(cursor, terms, relations).TryParse()!;
            case "begin":
                return new ModificationParser(cursor, terms, relations).ParseBatch();
            case "create":
                return schema.ParseCreate();
            case "drop":
                return schema.ParseDrop();
            case "truncate":
                return schema.ParseTruncate();
            case "use":
                return schema.ParseUse();
            case "alter":
                return schema.ParseAlter();
            case "describe" or "desc":
                return new DescribeParser(cursor).Parse();
            case "grant" or "revoke":
                return new AccessParser(cursor, schema).ParseGrant(isRevoked: cursor.Current.Text == "revoke");
            case "list":
                return new AccessParser(cursor, schema).ParseList();
            default:
                throw cursor.Unexpected("statement expected");
        }
    }
}
