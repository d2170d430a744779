namespace Coterie.Cql.Syntax;

/// <summary>Parses DESCRIBE, which shells use to get the schema as statements that can be run again.</summary>
internal sealed class DescribeParser(Cursor cursor)
{
    public DescribeStatement Parse()
    {
        cursor.Take();
        var described = ParseWhat();
        if (cursor.TryTakeKeyword("with"))
        {
            cursor.ExpectKeyword("internals");
            described = described with { WithInternals = true };
        }

        return described;
    }

    private DescribeStatement ParseWhat()
    {
        if (cursor.IsKeyword("full") || cursor.IsKeyword("schema"))
        {
            var isFull = cursor.TryTakeKeyword("full");
            cursor.ExpectKeyword("schema");
            return new DescribeStatement(DescribedKind.Schema, null) { IsFull = isFull };
        }

        if (cursor.IsKeyword("only") && cursor.Peek(1).IsKeyword("keyspace"))
        {
            cursor.Take();
            return ParseKeyspace() with { IsOnly = true };
        }

        if (cursor.IsKeyword("keyspace"))
        {
            return ParseKeyspace();
        }

        DescribedKind? list = cursor.Current is not { Kind: LexemeKind.Identifier, Text: var word } ? null : word switch
        {
            "cluster" => DescribedKind.Cluster,
            "keyspaces" => DescribedKind.Keyspaces,
            "tables" or "columnfamilies" => DescribedKind.Tables,
            "types" => DescribedKind.Types,
            "functions" => DescribedKind.Functions,
            "aggregates" => DescribedKind.Aggregates,
            _ => null,
        };
        if (list is { } kind)
        {
            cursor.Take();
            return new DescribeStatement(kind, null);
        }

        return ParseOne();
    }

    private DescribeStatement ParseKeyspace()
    {
        cursor.ExpectKeyword("keyspace");
        return new DescribeStatement(
            DescribedKind.Keyspace,
            cursor.Current.Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier && !cursor.IsKeyword("with")
                ? new TableName(null, cursor.TakeName("name of a keyspace"))
                : null);
    }

    private DescribeStatement ParseOne()
    {
        if (cursor.TryTakeKeyword("materialized"))
        {
            cursor.ExpectKeyword("view");
            return new DescribeStatement(DescribedKind.View, cursor.TakeTableName());
        }

        DescribedKind? kind = cursor.Current is not { Kind: LexemeKind.Identifier, Text: var word } ? null : word switch
        {
            "table" or "columnfamily" => DescribedKind.Table,
            "index" => DescribedKind.Index,
            "type" when HasName() => DescribedKind.Type,
            "function" when HasName() => DescribedKind.Function,
            "aggregate" when HasName() => DescribedKind.Aggregate,
            _ => null,
        };
        if (kind is not null)
        {
            cursor.Take();
        }

        return new DescribeStatement(kind ?? DescribedKind.Any, cursor.TakeTableName());
    }

    /// <summary>Whether a name follows the current word, such as TYPE. If not, that word is itself the name of the object to describe.</summary>
    private bool HasName() => cursor.Peek(1).Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier && !cursor.Peek(1).IsKeyword("with");
}

internal enum DescribedKind : byte
{
    Cluster,
    Schema,
    Keyspaces,
    Keyspace,
    Tables,
    Table,
    Types,
    Type,
    Functions,
    Function,
    Aggregates,
    Aggregate,
    View,
    Index,

    /// <summary>Any object with this name, except a type.</summary>
    Any,
}

/// <param name="Name">The object to describe; null for the session's keyspace, or for everything.</param>
internal sealed record DescribeStatement(DescribedKind Kind, TableName? Name) : Statement
{
    /// <summary>FULL: includes the system keyspaces.</summary>
    public bool IsFull { get; init; }

    /// <summary>ONLY: describes a keyspace without its contents.</summary>
    public bool IsOnly { get; init; }

    /// <summary>WITH INTERNALS: includes table ids.</summary>
    public bool WithInternals { get; init; }
}
