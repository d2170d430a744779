using Coterie.Clients.Cql;
using Coterie.Model.Schema;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql.Editing;

/// <summary>Completes CQL and the shell's commands. If the node does not answer in time, it uses the names that it read last.</summary>
internal sealed class ShellCompletion(CqlShell shell)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly Dictionary<string, string> Statements = new(CqlKeywords.Statements.Concat(ShellCommand.Phrases));

    private SchemaNames _names = SchemaNames.None;
    private bool _isStale = true;

    /// <summary>Makes the next completion read the schema again.</summary>
    public void Invalidate() => _isStale = true;

    public async Task<IReadOnlyList<Suggestion>> SuggestAsync(string text, int cursor)
    {
        // The first word is never a name, so it does not wait for the node.
        if (_isStale && !text.AsSpan(0, Completion.WordStart(text, cursor)).IsWhiteSpace())
        {
            await ReadNamesAsync();
        }

        return new Completion(_names, CqlText.Name(shell.Keyspace), Statements).All(text, cursor);
    }

    private async Task ReadNamesAsync()
    {
        using var timeout = new CancellationTokenSource(MaxWait);
        try
        {
            var keyspaces = await shell.ReadTextsAsync(
                "SELECT keyspace_name FROM system_schema.keyspaces", SchemaNames.RowsMax, timeout.Token);
            var columns = await shell.ReadTextsAsync(SchemaNames.ColumnsQuery, SchemaNames.RowsMax, timeout.Token);
            _names = SchemaNames.Of(columns, keyspaces.Select(static row => row[0]));
            _isStale = false;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            // The next completion tries again, and the next statement reports the problem.
        }
    }
}
