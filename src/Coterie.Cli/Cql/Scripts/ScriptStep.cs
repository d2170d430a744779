using Coterie.Protocol;

namespace Coterie.Cli.Cql.Scripts;

/// <summary>A statement or command of a script.</summary>
/// <param name="Rows">The rows that follow a COPY FROM STDIN, in UTF-8. Null if they come from standard input.</param>
/// <param name="Problem">Why the statement must not run. No step follows one that has a problem.</param>
internal sealed record ScriptStep(ScriptStatement Statement, Stream? Rows = null, string? Problem = null)
{
    public string Text => Statement.Text;

    /// <summary>The statement for an error message, without the password of a LOGIN.</summary>
    public string Shown => Text.StartsWith("LOGIN", StringComparison.OrdinalIgnoreCase) ? "LOGIN" : ValueText.Escape(Statement.Shown);
}
