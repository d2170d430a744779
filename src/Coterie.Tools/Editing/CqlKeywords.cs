using System.Collections.Frozen;

namespace Coterie.Tools.Editing;

/// <summary>The keywords that editors colour and complete.</summary>
public static class CqlKeywords
{
    private const string Values = "NULL, TRUE, FALSE";
    private const string Writes = $"USING TTL, USING TIMESTAMP, AND, {Values}";
    private const string Conditions = "WHERE, IN, IF EXISTS";
    private const string Columns = "PRIMARY KEY, STATIC, FROZEN, LIST, MAP, SET, TUPLE, VECTOR, ASCII, BIGINT, BLOB, BOOLEAN, COUNTER, "
        + "DATE, DECIMAL, DOUBLE, DURATION, FLOAT, INET, INT, SMALLINT, TEXT, TIME, TIMESTAMP, TIMEUUID, TINYINT, UUID, VARCHAR, VARINT";

    private const string Roles = "PASSWORD, LOGIN, SUPERUSER, TRUE, FALSE";
    private const string Permissions = "ALL PERMISSIONS, ALTER, AUTHORIZE, CREATE, DESCRIBE, DROP, MODIFY, SELECT, "
        + "ON KEYSPACE, ON TABLE, ON ROLE, ON ALL KEYSPACES";

    /// <summary>
    /// The phrases of each statement, by its first word. A word inside a phrase is suggested only after the word before it.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Statements { get; } = new Dictionary<string, string>
    {
        ["SELECT"] = "SELECT DISTINCT, SELECT JSON, SELECT COUNT, SELECT SUM, SELECT TTL, SELECT WRITETIME, TOKEN, AS, * FROM, FROM, WHERE, AND, IN, "
            + $"CONTAINS KEY, GROUP BY, ORDER BY, ASC, DESC, PER PARTITION LIMIT, LIMIT, ALLOW FILTERING, {Values}",
        ["INSERT"] = $"INSERT INTO, VALUES, JSON, UUID, IF NOT EXISTS, {Writes}",
        ["UPDATE"] = $"SET, {Conditions}, {Writes}",
        ["DELETE"] = $"DELETE FROM, FROM, {Conditions}, USING TIMESTAMP, AND, {Values}",
        ["BEGIN"] = "BEGIN BATCH, BEGIN UNLOGGED BATCH, BEGIN COUNTER BATCH, USING TIMESTAMP, INSERT INTO, UPDATE, DELETE",
        ["APPLY"] = "APPLY BATCH",
        ["CREATE"] = "CREATE KEYSPACE, CREATE TABLE, CREATE INDEX, CREATE TYPE, CREATE ROLE, IF NOT EXISTS, ON, WITH, AND, "
            + $"CLUSTERING ORDER BY, ASC, DESC, {Columns}, {Roles}",
        ["ALTER"] = "ALTER KEYSPACE, ALTER TABLE, ALTER TYPE, ALTER ROLE, IF EXISTS, ADD, DROP, RENAME, TO, WITH, AND, "
            + $"{Columns}, {Roles}",
        ["DROP"] = "DROP KEYSPACE, DROP TABLE, DROP INDEX, DROP TYPE, DROP ROLE, IF EXISTS",
        ["TRUNCATE"] = "TABLE",
        ["USE"] = "",
        ["DESCRIBE"] = "CLUSTER, FULL SCHEMA, SCHEMA, KEYSPACE, KEYSPACES, TABLE, TABLES, TYPE, TYPES, INDEX",
        ["GRANT"] = $"{Permissions}, TO",
        ["REVOKE"] = $"{Permissions}, FROM",
        ["LIST"] = $"ROLES, {Permissions}, OF",
    };

    /// <summary>The options that completion offers after WITH, for keyspaces and for tables.</summary>
    internal static IReadOnlyDictionary<string, string[]> Options { get; } = new Dictionary<string, string[]>
    {
        ["KEYSPACE"] = ["REPLICATION", "CONSISTENCY", "DURABLE_WRITES"],
        ["TABLE"] =
        [
            "CLUSTERING", "COMMENT", "CONFLICTS", "DEFAULT_TIME_TO_LIVE", "FEED", "GC_GRACE_SECONDS", "READ_REPAIR", "SWEEP_EXPIRED",
            "TIMESTAMPS",
        ],
    };

    public static FrozenSet<string> All { get; } = Statements
        .SelectMany(static statement => Phrases(statement.Value).SelectMany(static phrase => phrase).Append(statement.Key))
        .Append("REPLICATION")
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Splits a value of <see cref="Statements"/> into phrases, and those into words.</summary>
    internal static string[][] Phrases(string phrases) =>
        [.. phrases.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(static phrase => phrase.Split(' '))];
}
