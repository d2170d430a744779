using System.Buffers;
using Coterie.Model.Consistency;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql;

internal enum ShellCommandKind
{
    Exit,
    Help,
    Consistency,
    SerialConsistency,
    Staleness,
    Describe,
    Source,
    Copy,
    Tracing,
    Paging,
    Expand,
    Json,
    Elapsed,
    Show,
    Capture,
    Login,
    History,
    Clear,
    Unsupported,
}

/// <summary>Parses the shell's own commands, which are not CQL. Except for JSON and STALENESS, they have the same names as in cqlsh.</summary>
internal static class ShellCommand
{
    private static readonly SearchValues<char> WordEnds = SearchValues.Create(" \t\r\n';");

    public const string HelpText = """
        Statements end with a semicolon and can span several lines.
        Tab completes a word, Up recalls a statement, Ctrl-R searches the history.
          CONSISTENCY [LEVEL]   show or set the consistency level
          SERIAL CONSISTENCY [SERIAL | LOCAL_SERIAL]
                                show or set which replicas agree on writes with IF
          STALENESS [2min | OFF]
                                show or set the age that reads accept
          TRACING [ON | OFF]    show where each statement spends its time
          ELAPSED [ON | OFF]    show how long each statement takes
          PAGING [ON | OFF | n] stop after each page of n rows, or show all
          EXPAND [ON | OFF]     show each value of a row on its own line
          JSON [ON | OFF]       show each row as a JSON object
          DESCRIBE KEYSPACES | TABLES | TABLE t | ...
                                list objects, or show the statements that create them
          SOURCE 'file'         run the statements of a file
          COPY t [(a, b)] TO 'file.csv' [WITH HEADER = true AND ...];
                                export a table to a file
          COPY t [(a, b)] FROM 'file.csv' [WITH NULL = '-' AND ...];
                                import a file into a table; refused rows
                                go to a file next to it, with the reason
          COPY t FROM STDIN;    import the lines that follow, up to the line \.
          CAPTURE ['file' | OFF]
                                append results to a file instead of showing them
          SHOW VERSION | HOST | SESSION id
                                show the versions, the node, or a trace
          LOGIN name ['password']
                                continue as another role
          HISTORY [n]           show the last statements
          CLEAR                 clear the screen
          HELP                  this text
          EXIT                  leave the shell (or press Ctrl-D)

        """;

    /// <summary>The commands for completion, in the form of <see cref="CqlKeywords.Statements"/>.</summary>
    public static IReadOnlyDictionary<string, string> Phrases { get; } = new Dictionary<string, string>
    {
        ["CONSISTENCY"] = ConsistencyLevelNames.All,
        ["SERIAL"] = "SERIAL CONSISTENCY SERIAL, SERIAL CONSISTENCY LOCAL_SERIAL",
        ["STALENESS"] = "OFF",
        ["TRACING"] = "ON, OFF",
        ["PAGING"] = "ON, OFF",
        ["EXPAND"] = "ON, OFF",
        ["JSON"] = "ON, OFF",
        ["COPY"] = "TO STDOUT, FROM STDIN, WITH HEADER, AND",
        ["ELAPSED"] = "ON, OFF",
        ["SHOW"] = "VERSION, HOST, SESSION",
        ["CAPTURE"] = "OFF",
        ["LOGIN"] = "",
        ["HISTORY"] = "",
        ["CLEAR"] = "",
        ["SOURCE"] = "",
        ["HELP"] = "",
        ["EXIT"] = "",
    };

    /// <summary>Whether a command starts with this word, which is in upper case.</summary>
    public static bool IsName(string word) =>
        Phrases.ContainsKey(word) || word is "QUIT" or "?" or "DESCRIBE" or "DESC" or "CLS" or "DEBUG" or "UNICODE";

    public static string WithoutComments(string text) =>
        string.Concat(CqlTokens.Of(text).Select(static token => token.Kind == CqlTokenKind.Comment ? " " : token.Text));

    /// <summary>Removes the single or double quotes around an argument, if it has them.</summary>
    public static string Unquote(string argument) => argument is [('\'' or '"') and var quote, .. var inner, var last] && last == quote
        ? inner.Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal)
        : argument;

    /// <param name="argument">The text after the command word.</param>
    public static bool TryParse(string statement, out ShellCommandKind command, out string argument)
    {
        var text = statement.Trim().TrimEnd(';').TrimEnd();
        var end = text.AsSpan().IndexOfAny(WordEnds);
        var word = end < 0 ? text : text[..end];
        argument = end < 0 || !IsName(word.ToUpperInvariant()) ? "" : WithoutComments(text[end..]).TrimEnd().TrimEnd(';').Trim();
        if (word.Equals("SERIAL", StringComparison.OrdinalIgnoreCase) && TryParse(argument, out command, out var level) && command == ShellCommandKind.Consistency)
        {
            (command, argument) = (ShellCommandKind.SerialConsistency, level);
            return true;
        }

        ShellCommandKind? found = (word.ToUpperInvariant(), argument.Length > 0) switch
        {
            ("EXIT" or "QUIT", false) => ShellCommandKind.Exit,
            ("HELP" or "?", _) when argument.All(CqlTokens.IsWordPart) => ShellCommandKind.Help,
            ("CONSISTENCY", _) when !argument.Contains(' ', StringComparison.Ordinal) => ShellCommandKind.Consistency,
            ("STALENESS", _) => ShellCommandKind.Staleness,
            ("DESCRIBE" or "DESC", true) => ShellCommandKind.Describe,
            ("SOURCE", true) => ShellCommandKind.Source,
            ("COPY", true) => ShellCommandKind.Copy,
            ("TRACING", _) when IsSwitch(argument) => ShellCommandKind.Tracing,
            ("PAGING", _) => ShellCommandKind.Paging,
            ("EXPAND", _) when IsSwitch(argument) => ShellCommandKind.Expand,
            ("JSON", _) when IsSwitch(argument) => ShellCommandKind.Json,
            ("ELAPSED", _) when IsSwitch(argument) => ShellCommandKind.Elapsed,
            ("SHOW", _) => ShellCommandKind.Show,
            ("CAPTURE", _) => ShellCommandKind.Capture,
            ("LOGIN", _) => ShellCommandKind.Login,
            ("HISTORY", _) => ShellCommandKind.History,
            ("CLEAR" or "CLS", false) => ShellCommandKind.Clear,
            ("DEBUG" or "UNICODE", false) => ShellCommandKind.Unsupported,
            _ => null,
        };
        command = found ?? default;
        return found is not null;
    }

    /// <summary>Parses ON or OFF. Returns null if there is no argument.</summary>
    public static bool? IsOn(string argument) => argument.Length == 0 ? null : argument.Equals("on", StringComparison.OrdinalIgnoreCase);

    public static bool IsSwitch(string argument) => argument.ToUpperInvariant() is "" or "ON" or "OFF";

    /// <summary>Whether the line is a shell command that needs no semicolon. COPY does need a semicolon, since its options can span lines.</summary>
    public static bool IsLine(string line) =>
        TryParse(line, out var command, out var argument) && command != ShellCommandKind.Copy
            && !CqlTokens.Of(argument).Any(static token =>
                token.Kind == CqlTokenKind.Plain && token.Text.Contains(';', StringComparison.Ordinal))
            && !CqlTokens.Of(line).Any(static token => token.Text is ['/', '*', ..] and not [_, _, .., '*', '/']);

    /// <summary>
    /// Like <see cref="IsLine"/>, but in a script DESCRIBE, and a command without its argument, may continue on the next line.
    /// </summary>
    public static bool IsScriptLine(string line) =>
        IsLine(line) && TryParse(line, out var command, out var argument)
            && (command is ShellCommandKind.Exit or ShellCommandKind.Clear
                || (command != ShellCommandKind.Describe && argument.Length > 0));
}
