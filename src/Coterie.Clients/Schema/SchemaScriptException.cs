namespace Coterie.Clients.Schema;

/// <summary>A script has failed, is half applied, or has changed since it was applied. No later script was run.</summary>
/// <param name="script">The script's name.</param>
/// <param name="message">What is wrong, and what to do.</param>
/// <param name="inner">The error of the statement, if it failed in this call.</param>
public sealed class SchemaScriptException(string script, string message, Exception? inner = null)
    : CoterieException($"The script {script} {message}", inner)
{
    /// <summary>The script's name.</summary>
    public string Script { get; } = script;
}
