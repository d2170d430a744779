using Coterie.Model.Consistency;

namespace Coterie.Cli.Cql;

internal enum ShellCommandKind
{
    Exit,
    Help,
    Consistency,
    SerialConsistency,
    Describe,
    Source,
    Copy,
    Tracing,
    Paging,
    Expand,
    Json,
}

/// <summary>Parses the shell's own commands, which are not CQL. Except for JSON, they have the same names as in cqlsh.</summary>
internal static class ShellCommand
{
    public const string HelpText = """
        Statements end with a semicolon and can span several lines.
        Tab completes a word, Up recalls a statement, Ctrl-R searches the history.
          CONSISTENCY [LEVEL]   show or set the consistency level
          SERIAL CONSISTENCY [SERIAL | LOCAL_SERIAL]
                                show or set which replicas agree on writes with IF
          TRACING [ON | OFF]    show where each statement spends its time
          PAGING [ON | OFF]     stop after each page of rows, or show all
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
          HELP                  this text
          EXIT                  leave the shell (or press Ctrl-D)

        """;

    /// <summary>The commands for completion, in the form of <see cref="Tools.Editing.CqlKeywords.Statements"/>.</summary>
    public static IReadOnlyDictionary<string, string> Phrases { get; } = new Dictionary<string, string>
    {
        ["CONSISTENCY"] = ConsistencyLevelNames.All,
        ["SERIAL"] = "SERIAL CONSISTENCY SERIAL, SERIAL CONSISTENCY LOCAL_SERIAL",
        ["TRACING"] = "ON, OFF",
        ["PAGING"] = "ON, OFF",
        ["EXPAND"] = "ON, OFF",
        ["JSON"] = "ON, OFF",
        ["COPY"] = "TO STDOUT, FROM STDIN, WITH HEADER, AND",
        ["SOURCE"] = "",
        ["HELP"] = "",
        ["EXIT"] = "",
    };

    /// <param name="argument">The text after the command word.</param>
    public static bool TryParse(string statement, out ShellCommandKind command, out string argument)
    {
        var text = statement.Trim().TrimEnd(';').TrimEnd();
        var end = text.AsSpan().IndexOfAny(" \t\r\n'");
        var word = end < 0 ? text : text[..end];
        argument = end < 0 ? "" : text[end..].Trim();
        if (word.Equals("SERIAL", StringComparison.OrdinalIgnoreCase) && TryParse(argument, out command, out var level) && command == ShellCommandKind.Consistency)
        {
            (command, argument) = (ShellCommandKind.SerialConsistency, level);
            return true;
        }

        ShellCommandKind? found = (word.ToUpperInvariant(), argument.Length > 0) switch
        {
            ("EXIT" or "QUIT", false) => ShellCommandKind.Exit,
            ("HELP" or "?", false) => ShellCommandKind.Help,
            ("CONSISTENCY", _) when !argument.Contains(' ', StringComparison.Ordinal) => ShellCommandKind.Consistency,
            ("DESCRIBE" or "DESC", true) => ShellCommandKind.Describe,
            ("SOURCE", true) => ShellCommandKind.Source,
            ("COPY", true) => ShellCommandKind.Copy,
            ("TRACING", _) when IsSwitch(argument) => ShellCommandKind.Tracing,
            ("PAGING", _) when IsSwitch(argument) => ShellCommandKind.Paging,
            ("EXPAND", _) when IsSwitch(argument) => ShellCommandKind.Expand,
            ("JSON", _) when IsSwitch(argument) => ShellCommandKind.Json,
            _ => null,
        };
        command = found ?? default;
        return found is not null;
    }

    /// <summary>Parses ON or OFF. Returns null if there is no argument.</summary>
    public static bool? IsOn(string argument) => argument.Length == 0 ? null : argument.Equals("on", StringComparison.OrdinalIgnoreCase);

    private static bool IsSwitch(string argument) => argument.ToUpperInvariant() is "" or "ON" or "OFF";

    /// <summary>Whether the line is a shell command that needs no semicolon. COPY does need a semicolon, since its options can span lines.</summary>
    public static bool IsLine(string line) =>
        TryParse(line, out var command, out var argument) && command != ShellCommandKind.Copy && !argument.Contains(';', StringComparison.Ordinal);

    /// <summary>
    /// Like <see cref="IsLine"/>, but in a script DESCRIBE, and a command without its argument, may continue on the next line.
    /// </summary>
    public static bool IsScriptLine(string line) =>
        IsLine(line) && TryParse(line, out var command, out var argument)
            && (command == ShellCommandKind.Exit || (command != ShellCommandKind.Describe && argument.Length > 0));
}
