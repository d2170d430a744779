using System.Text.RegularExpressions;
using Coterie.Clients.Cql;
using Coterie.Protocol;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql;

/// <summary>An option that was taken out of a statement.</summary>
/// <param name="Owner">The table or keyspace, as the statement names it.</param>
internal sealed record OmittedOption(string Owner, string Name, string Value, string Reason);

/// <summary>
/// Runs CREATE and ALTER statements from the schemas of other databases, for the shell and for <c>coterie migrate</c>. The server refuses
/// what Cassandra 5 refuses. If the cause is a storage option, the statement is sent again without that option. A statement that the server
/// accepts is never changed.
/// </summary>
internal static partial class ForeignSchema
{
    /// <summary>Storage options that Cassandra 5 has too, but for which other databases allow values that it refuses.</summary>
    private static readonly string[] Shared =
    [
        "bloom_filter_fp_chance", "caching", "compaction", "compression", "crc_check_chance", "max_index_interval", "memtable",
        "memtable_flush_period_in_ms", "min_index_interval",
    ];

    private static readonly string[] Foreign =
    [
        // ScyllaDB
        "in_memory", "scylla_encryption_options", "storage", "storage_engine", "tablets", "tombstone_gc",

        // Amazon Keyspaces
        "autoscaling_settings", "custom_properties", "tags",

        // Cassandra 1
        "compaction_strategy_class", "max_compaction_threshold", "min_compaction_threshold",
    ];

    /// <summary>Runs a statement. Each time the server refuses a storage option, removes that option and tries again.</summary>
    /// <param name="omitsUnknown">True to also leave out options that the server does not know, whatever they mean.</param>
    /// <returns>The options that were left out. The caller must report them.</returns>
    /// <exception cref="CqlErrorException">The statement was refused for another reason.</exception>
    public static async Task<IReadOnlyList<OmittedOption>> RunAsync(string statement, Func<string, Task> execute, bool omitsUnknown = false)
    {
        var omitted = new List<OmittedOption>();
        while (true)
        {
            try
            {
                await execute(statement);
                return omitted;
            }
            catch (CqlErrorException e) when ((ErrorCode)e.Code is ErrorCode.Syntax or ErrorCode.Configuration)
            {
                var outline = Outline(statement);
                var head = Head().Match(outline);
                List<Clause> options = head.Success ? [.. Option().Matches(outline).Select(match => new Clause(statement, match))] : [];
                if (Choose(options, e.Message, omitsUnknown) is not var (option, reason))
                {
                    throw;
                }

                var owner = statement.Substring(head.Groups["owner"].Index, head.Groups["owner"].Length);
                omitted.Add(new OmittedOption(owner, option.Name, option.Value, reason));
                if (option.IsAlone && head.Groups["alter"].Success)
                {
                    omitted[^1] = omitted[^1] with { Reason = $"{reason}. No option remains, so the ALTER was skipped" };
                    return omitted;
                }

                statement = option.Remove();
            }
        }
    }

    /// <summary>Why an option that Coterie does not know is left out.</summary>
    public static string Reason(string name) =>
        Foreign.Contains(name) ? StorageReason(name) : "Coterie has no such option; check whether your application needs it";

    /// <inheritdoc cref="AsksForProtection"/>
    public static bool IsProtection(string name, string value) => AsksForProtection().IsMatch($"{name} {value}");

    private static string StorageReason(string option) => option.Contains("encrypt", StringComparison.OrdinalIgnoreCase)
        ? "Coterie does not encrypt its files"
        : "it concerns only another database's storage";

    private static (Clause Option, string Reason)? Choose(List<Clause> options, string error, bool omitsUnknown)
    {
        if (!omitsUnknown && options.Find(static option => IsProtection(option.Name, option.Value)) is { } protection)
        {
            throw new CqlErrorException(
                (int)ErrorCode.Configuration,
                $"Coterie neither encrypts its files nor keeps a table's history, as the option '{protection.Name}' asks. "
                + "Use encrypted volumes and scheduled backups, and remove the option");
        }

        var shared = options.FindAll(static option => Shared.Contains(option.Name));
        var storage = options.Find(IsForeignStorage)
            ?? shared.Where(option => error.Contains(option.Name, StringComparison.Ordinal)).MaxBy(static option => option.Name.Length)
            ?? shared.Find(option => option.Keys.Any(key => error.Contains(key, StringComparison.Ordinal)));
        if (storage is not null)
        {
            return (storage, StorageReason(storage.Name + storage.Value));
        }

        if (options.Exists(static option => option is { Name: "cdc", Value: ['{', ..] })
            && error.Contains("'cdc'", StringComparison.Ordinal))
        {
            throw new CqlErrorException(
                (int)ErrorCode.Configuration, "Coterie has no CDC log tables: remove the option 'cdc', or use feed = {'shards': 4}");
        }

        var other = options.Find(option => error.EndsWith($"Unknown property '{option.Name}'", StringComparison.Ordinal));
        return omitsUnknown && other is not null ? (other, Reason(other.Name)) : null;
    }

    /// <summary>
    /// Whether an option concerns only another database's storage, and so can be left out. ScyllaDB's options that change a table's
    /// behaviour qualify only while they are switched off.
    /// </summary>
    private static bool IsForeignStorage(Clause option) => option.Name switch
    {
        "cdc" or "per_partition_rate_limit" => SwitchedOff().IsMatch(option.Value),
        "scylla_tags" => !option.Keys.Contains("system:ttl_attribute"),
        _ => Foreign.Contains(option.Name),
    };

    /// <summary>Overwrites strings and quoted names with quotes, and comments with spaces. All positions stay the same.</summary>
    private static string Outline(string statement) => string.Concat(CqlTokens.Of(statement).Select(static token => token switch
    {
        { Kind: CqlTokenKind.Comment } => new string(' ', token.Text.Length),
        { Kind: CqlTokenKind.Text } => new string('\'', token.Text.Length),
        { Text: ['"', ..] } => new string('"', token.Text.Length),
        _ => token.Text,
    }));

    [GeneratedRegex(
        """\A\s*(CREATE|(?<alter>ALTER))\s+(TABLE|COLUMNFAMILY|KEYSPACE|SCHEMA)\s+(IF\s+(NOT\s+)?EXISTS\s+)?"""
            + """(?<owner>[\w".]+)(?(alter)\s+WITH\b)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Head();

    /// <summary>
    /// Matches one option after WITH or AND. Its value must be one constant or have balanced braces, so that a missing AND or semicolon
    /// remains an error.
    /// </summary>
    [GeneratedRegex(
        """
        \b((?<first>WITH)|AND) \s+ (?<name>\w+) \s*=\s*
        (?<value> '+ | [\w.+-]+\b | \{ (?>[^{}]+ | (?<open>\{) | (?<-open>\}))* (?(open)(?!)) \} )
        (?=\s*((?<next>AND)\b|IGNORING\b|\z))
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Option();

    [GeneratedRegex(@"(?<=')[\w:]+(?='\s*:)")]
    private static partial Regex MapKey();

    [GeneratedRegex(@"\A\{\s*\}|'enabled'\s*:\s*'?false", RegexOptions.IgnoreCase)]
    private static partial Regex SwitchedOff();

    /// <summary>Matches an option with which the schema's author has asked for encryption, or for point-in-time recovery.</summary>
    [GeneratedRegex(
        """
        \Ascylla_encryption_options\s\{\s*'(?!.*'none')
        | \Acompression\s.*Encrypt
        | \Acustom_properties\s.*(CUSTOMER_MANAGED_KMS_KEY | 'point_in_time_recovery'\s*:\s*\{\s*'status'\s*:\s*'enabled')
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex AsksForProtection();

    /// <summary>One <c>name = value</c> of a statement.</summary>
    private sealed class Clause(string statement, Match match)
    {
        public string Name => match.Groups["name"].Value.ToLowerInvariant();

        public string Value => statement.Substring(match.Groups["value"].Index, match.Groups["value"].Length);

        public IEnumerable<string> Keys => MapKey().Matches(Value).Select(static key => key.Value);

        public bool IsAlone => match.Groups["first"].Success && !match.Groups["next"].Success;

        /// <summary>Returns the statement with spaces for this option, so that the positions in a later error are still right.</summary>
        public string Remove()
        {
            var (start, end) = match.Groups["next"] is { Success: true } next
                ? (match.Groups["name"].Index, next.Index + next.Length)
                : (match.Index, match.Index + match.Length);
            return statement[..start] + string.Concat(statement[start..end].Select(static c => c == '\n' ? c : ' ')) + statement[end..];
        }
    }
}
