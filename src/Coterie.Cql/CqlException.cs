using Coterie.Model.Schema;

namespace Coterie.Cql;

/// <summary>The text is not valid CQL, or names an unknown option. Drivers see SyntaxError (0x2000).</summary>
public sealed class CqlSyntaxException : Exception
{
    public CqlSyntaxException(string message, int line, int column)
        : base($"line {line}:{column} {message}")
    {
    }

    /// <summary>For errors whose message names the faulty item, so that no position is needed.</summary>
    public CqlSyntaxException(string message)
        : base(message)
    {
    }
}

/// <summary>The statement parses, but has unknown names, wrong types or unsupported features. Drivers see Invalid (0x2200).</summary>
public sealed class CqlInvalidException(string message) : Exception(message)
{
    /// <summary>
    /// True if the statement needs a keyspace, table, column, type, field, index or role that the metadata lacks. The caller must confirm
    /// its metadata before reporting the error.
    /// </summary>
    public bool IsUnknownName { get; private init; }

    public static CqlInvalidException UnknownName(string message) => new(message) { IsUnknownName = true };

    /// <summary>The error for a column or index that a table lacks. A system table, which has no storage id, never gains one.</summary>
    internal static CqlInvalidException MissingIn(TableSchema table, string message) =>
        new(message) { IsUnknownName = table.StorageId != default };
}

/// <summary>The operation is forbidden for all users. Drivers see Unauthorized (0x2100).</summary>
public sealed class CqlUnauthorizedException(string message) : Exception(message);

/// <summary>A function or an operator cannot be computed for these values. Drivers see FunctionFailure (0x1400).</summary>
public sealed class CqlFunctionException(string function, IReadOnlyList<string> argumentTypes, string message) : Exception(message)
{
    public string Function { get; } = function;

    public IReadOnlyList<string> ArgumentTypes { get; } = argumentTypes;
}

/// <summary>A keyspace or table option is wrong. Drivers see ConfigError (0x2300).</summary>
public sealed class CqlConfigurationException(string message) : Exception(message);
