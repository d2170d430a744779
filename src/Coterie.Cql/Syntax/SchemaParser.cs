using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

/// <summary>Parses CREATE, ALTER, DROP, TRUNCATE and USE. An unsupported kind of object is rejected with an error that names it.</summary>
internal sealed class SchemaParser(Cursor cursor, TermParser terms)
{
    public Statement ParseCreate()
    {
        cursor.ExpectKeyword("create");
        if (cursor.TryTakeKeyword("keyspace") || cursor.TryTakeKeyword("schema"))
        {
            return ParseCreateKeyspace();
        }

        return cursor.TryTakeKeyword("table") || cursor.TryTakeKeyword("columnfamily") ? ParseCreateTable()
            : cursor.TryTakeKeyword("type") ? new UserTypeParser(cursor, this).ParseCreate()
            : TryTakeIndex(out var isCustom) ? new IndexParser(cursor, this).ParseCreate(isCustom)
            : new AccessParser(cursor, this).TryParseCreate() ?? throw Refused("CREATE");
    }

    /// <summary>Parses ALTER KEYSPACE, TABLE, TYPE and ROLE. Any other ALTER statement is rejected with an error that names it.</summary>
    public Statement ParseAlter()
    {
        cursor.ExpectKeyword("alter");
        if (cursor.TryTakeKeyword("table") || cursor.TryTakeKeyword("columnfamily"))
        {
            return new AlterTableParser(cursor, this).Parse();
        }

        if (cursor.TryTakeKeyword("type"))
        {
            return new UserTypeParser(cursor, this).ParseAlter();
        }

        if (!cursor.TryTakeKeyword("keyspace") && !cursor.TryTakeKeyword("schema"))
        {
            return new AccessParser(cursor, this).TryParseAlter() ?? throw Refused("ALTER");
        }

        var ifExists = ParseIfExists();
        return new AlterKeyspaceStatement(cursor.TakeName("name of a keyspace"), ifExists, ParseOptions());
    }

    public Statement ParseDrop()
    {
        cursor.ExpectKeyword("drop");
        if (cursor.TryTakeKeyword("keyspace") || cursor.TryTakeKeyword("schema"))
        {
            var keyspaceIfExists = ParseIfExists();
            return new DropKeyspaceStatement(cursor.TakeName("name of a keyspace"), keyspaceIfExists);
        }

        if (cursor.TryTakeKeyword("type"))
        {
            return new UserTypeParser(cursor, this).ParseDrop();
        }

        if (cursor.TryTakeKeyword("index"))
        {
            return new IndexParser(cursor, this).ParseDrop();
        }

        if (!cursor.TryTakeKeyword("table") && !cursor.TryTakeKeyword("columnfamily"))
        {
            return TryParseDropOfUnsupported() ?? new AccessParser(cursor, this).TryParseDrop() ?? throw Refused("DROP");
        }

        var ifExists = ParseIfExists();
        return new DropTableStatement(cursor.TakeTableName(), ifExists);
    }

    private bool TryTakeIndex(out bool isCustom)
    {
        isCustom = cursor.IsKeyword("custom") && cursor.Peek(1).IsKeyword("index");
        if (isCustom)
        {
            cursor.Take();
        }

        return cursor.TryTakeKeyword("index");
    }

    /// <summary>Parses DROP of an unsupported kind of object (function, aggregate, trigger, view); null for other kinds.</summary>
    private DropNothingStatement? TryParseDropOfUnsupported()
    {
        var kind = cursor.Current switch
        {
            { Kind: LexemeKind.Identifier, Text: "function" or "aggregate" or "trigger" } word => word.Text,
            var word when word.IsKeyword("materialized") && cursor.Peek(1).IsKeyword("view") => "materialized view",
            _ => null,
        };
        if (kind is null)
        {
            return null;
        }

        cursor.Take();
        cursor.TryTakeKeyword("view");
        var ifExists = ParseIfExists();
        var name = cursor.TakeTableName();
        if (kind is "function" or "aggregate" && cursor.TryTakeSymbol("(") && !cursor.TryTakeSymbol(")"))
        {
            do
            {
                new TypeParser(cursor).Parse();
            }
            while (cursor.TryTakeSymbol(","));
            cursor.ExpectSymbol(")");
        }

        if (kind == "trigger")
        {
            cursor.ExpectKeyword("on");
            cursor.TakeTableName();
        }

        return new DropNothingStatement(kind, name, ifExists);
    }

    public TruncateStatement ParseTruncate()
    {
        cursor.ExpectKeyword("truncate");
        if (cursor.IsKeyword("table") || cursor.IsKeyword("columnfamily"))
        {
            cursor.Take();
        }

        return new TruncateStatement(cursor.TakeTableName());
    }

    public UseStatement ParseUse()
    {
        cursor.ExpectKeyword("use");
        return new UseStatement(cursor.TakeName("name of a keyspace"));
    }

    /// <summary>The exception for a CREATE, ALTER or DROP that is valid CQL but not supported.</summary>
    public Exception Refused(string verb)
    {
        var words = new List<string> { verb };
        if (cursor.TryTakeKeyword("or"))
        {
            cursor.ExpectKeyword("replace");
        }

        if (cursor.IsKeyword("custom") || cursor.IsKeyword("unique") || cursor.IsKeyword("materialized"))
        {
            words.Add(cursor.Take().Text.ToUpperInvariant());
        }

        var current = cursor.Current;
        if (current.Kind != LexemeKind.Identifier
            || current.Text is not ("index" or "type" or "function" or "aggregate" or "view" or "trigger"
                or "table" or "columnfamily" or "service_level" or "identity" or "generated"))
        {
            return cursor.Unexpected($"something to {verb} expected");
        }

        words.Add(current.Text.ToUpperInvariant());
        return new CqlInvalidException($"{string.Join(' ', words)} is not supported");
    }

    private CreateKeyspaceStatement ParseCreateKeyspace()
    {
        var ifNotExists = ParseIfNotExists();
        return new CreateKeyspaceStatement(cursor.TakeName("name of a keyspace"), ifNotExists, ParseOptions());
    }

    public ImmutableArray<OptionSyntax> ParseOptions()
    {
        cursor.ExpectKeyword("with");
        var options = ImmutableArray.CreateBuilder<OptionSyntax>();
        do
        {
            options.Add(ParseOption(cursor.TakeName("name of an option")));
        }
        while (cursor.TryTakeKeyword("and"));
        return options.DrainToImmutable();
    }

    private CreateTableStatement ParseCreateTable()
    {
        var ifNotExists = ParseIfNotExists();
        var table = cursor.TakeTableName();
        var columns = ImmutableArray.CreateBuilder<ColumnSyntax>();
        ImmutableArray<string> partitionKey = [], clustering = [];
        var hasKey = false;
        cursor.ExpectSymbol("(");
        do
        {
            // As in Cassandra, any definition after the first may be empty, typically after a trailing comma.
            if ((columns.Count > 0 || hasKey) && (cursor.IsSymbol(",") || cursor.IsSymbol(")")))
            {
                continue;
            }

            if (cursor.IsKeyword("primary"))
            {
                hasKey = hasKey ? throw MoreThanOneKey() : true;
                (partitionKey, clustering) = ParsePrimaryKey();
                continue;
            }

            var column = new ColumnParser(cursor).Parse();
            columns.Add(column);
            if (columns.Count > Limits.ColumnsMax)
            {
                throw new CqlInvalidException($"A table may have at most {Limits.ColumnsMax} columns");
            }

            if (cursor.TryTakeKeyword("primary"))
            {
                cursor.ExpectKeyword("key");
                hasKey = hasKey ? throw MoreThanOneKey() : true;
                partitionKey = [column.Name];
            }
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(")");
        var order = ImmutableArray.CreateBuilder<(string, bool)>();
        var options = ImmutableArray.CreateBuilder<OptionSyntax>();
        ParseTableOptions(order, options);
        return new CreateTableStatement(
            table, ifNotExists, columns.DrainToImmutable(), partitionKey, clustering, order.DrainToImmutable(), options.DrainToImmutable());
    }

    private static CqlInvalidException MoreThanOneKey() => new("Multiple PRIMARY KEY definitions (exactly one required)");

    private (ImmutableArray<string> PartitionKey, ImmutableArray<string> Clustering) ParsePrimaryKey()
    {
        cursor.ExpectKeyword("primary");
        cursor.ExpectKeyword("key");
        cursor.ExpectSymbol("(");
        var partitionKey = ImmutableArray.CreateBuilder<string>();
        if (cursor.TryTakeSymbol("("))
        {
            do
            {
                partitionKey.Add(cursor.TakeName("name of a column"));
            }
            while (cursor.TryTakeSymbol(","));
            cursor.ExpectSymbol(")");
        }
        else
        {
            partitionKey.Add(cursor.TakeName("name of a column"));
        }

        var clustering = ImmutableArray.CreateBuilder<string>();
        while (cursor.TryTakeSymbol(","))
        {
            clustering.Add(cursor.TakeName("name of a column"));
        }

        cursor.ExpectSymbol(")");
        return (partitionKey.DrainToImmutable(), clustering.DrainToImmutable());
    }

    private void ParseTableOptions(ImmutableArray<(string, bool)>.Builder order, ImmutableArray<OptionSyntax>.Builder options)
    {
        if (!cursor.TryTakeKeyword("with"))
        {
            return;
        }

        do
        {
            var name = cursor.TakeName("name of an option");
            if (name == "compact" && cursor.IsKeyword("storage"))
            {
                throw new CqlInvalidException("COMPACT STORAGE is not supported");
            }

            if (name == "clustering" && cursor.TryTakeKeyword("order"))
            {
                cursor.ExpectKeyword("by");
                ParseClusteringOrder(order);
            }
            else
            {
                options.Add(ParseOption(name));
            }
        }
        while (cursor.TryTakeKeyword("and"));
    }

    private void ParseClusteringOrder(ImmutableArray<(string, bool)>.Builder order)
    {
        cursor.ExpectSymbol("(");
        do
        {
            var column = cursor.TakeName("name of a column");
            var descending = cursor.TryTakeKeyword("desc");
            if (!descending)
            {
                cursor.ExpectKeyword("asc");
            }

            order.Add((column, descending));
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(")");
    }

    private OptionSyntax ParseOption(string name)
    {
        cursor.ExpectSymbol("=");
        return ParseOptionValue(name);
    }

    public OptionSyntax ParseOptionValue(string name) => terms.ParseTerm() switch
    {
        LiteralTerm literal => new OptionSyntax(name, literal, [], OptionText(literal)),
        SetTerm { Items.IsEmpty: true } => new OptionSyntax(name, null, [], "{}"),
        MapTerm map => MapOption(name, map),
        _ => throw cursor.Error($"the value of option '{name}' must be a constant or a map of constants"),
    };

    private OptionSyntax MapOption(string name, MapTerm map)
    {
        var entries = ImmutableArray.CreateBuilder<(LiteralTerm, LiteralTerm)>();
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (key, value) in map.Entries)
        {
            if ((key, value) is not (LiteralTerm literalKey, LiteralTerm literalValue))
            {
                throw cursor.Error($"the map of option '{name}' must hold constants");
            }

            entries.Add(keys.Add(literalKey.Text)
                ? (literalKey, literalValue)
                : throw new CqlSyntaxException($"Multiple definition for property {Model.Quoted.Of(literalKey.Text)} of option '{name}'"));
        }

        var text = string.Join(", ", entries.Select(e => $"{OptionText(e.Item1)}: {OptionText(e.Item2)}"));
        return new OptionSyntax(name, null, entries.DrainToImmutable(), $"{{{text}}}");
    }

    private static string OptionText(LiteralTerm literal) => literal.Kind switch
    {
        LiteralKind.String => $"'{literal.Text.Replace("'", "''", StringComparison.Ordinal)}'",
        LiteralKind.Hex => "0x" + literal.Text,
        _ => literal.Text,
    };

    public bool ParseIfNotExists()
    {
        if (!cursor.TryTakeKeyword("if"))
        {
            return false;
        }

        cursor.ExpectKeyword("not");
        cursor.ExpectKeyword("exists");
        return true;
    }

    public bool ParseIfExists()
    {
        if (!cursor.TryTakeKeyword("if"))
        {
            return false;
        }

        cursor.ExpectKeyword("exists");
        return true;
    }
}
