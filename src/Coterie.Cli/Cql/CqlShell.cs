using System.Text;
using Coterie.Cli.Cql.Copy;
using Coterie.Cli.Cql.Editing;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>
/// Runs statements and prints their results. If the connection breaks, the next statement reconnects. The statement that was in flight is
/// not retried, since it may have been applied.
/// </summary>
internal sealed class CqlShell(CqlServer server, ConsistencyLevel level, ShellOutput output) : IAsyncDisposable
{
    private const int PageRows = 100;
    private const int PipePageRows = 5_000;
    private const int SourcesOpenMax = 16;

    private NodeClient? _connection;
    private ConsistencyLevel _level = level;
    private ConsistencyLevel _serialLevel = ConsistencyLevel.Serial;
    private bool _isPaging = true;
    private bool _isTracing;
    private int _sourcesOpen;

    public string Keyspace { get; private set; } = "";

    public bool ExitRequested { get; private set; }

    /// <summary>Reads the key press that continues or ends the output after each page of rows. Null in a script.</summary>
    public Keyboard? Keyboard { get; set; }

    private bool StopsAtPages => Keyboard is not null && _isPaging && _sourcesOpen == 0;

    /// <summary>Runs one CQL statement or shell command. Returns false if it failed, after printing the error.</summary>
    public async Task<bool> RunAsync(string statement, CancellationToken cancellationToken)
    {
        try
        {
            if (ShellCommand.TryParse(statement, out var command, out var argument))
            {
                return await RunCommandAsync(command, statement, argument, cancellationToken);
            }

            await RunStatementAsync(statement, cancellationToken);
            return true;
        }
        catch (CqlErrorException e)
        {
            // Text copied from a web page often has no-break spaces, and the server's message seems to quote an ordinary one.
            var hint = e.Message.Contains("'\u00a0'", StringComparison.Ordinal) ? " (a no-break space: use an ordinary one)" : "";
            output.Error($"{e.CodeName}: {ValueText.Escape(e.Message)}{hint}");
            return false;
        }
        catch (Exception e) when (e is FormatException or UnauthorizedAccessException)
        {
            output.Error(e.Message);
            return false;
        }
        catch (IOException e)
        {
            await ForgetConnectionAsync();
            output.Error(e.Message);
            return false;
        }
        catch (OperationCanceledException)
        {
            await ForgetConnectionAsync();
            output.Error("interrupted; the statement may have run");
            return false;
        }
    }

    /// <param name="keyspace">The keyspace to use, as it is written in CQL.</param>
    /// <exception cref="IOException">The server does not respond.</exception>
    /// <exception cref="CqlErrorException">The login was refused, or there is no such keyspace.</exception>
    public async Task ConnectAsync(string? keyspace, CancellationToken cancellationToken)
    {
        await ConnectionAsync(cancellationToken);
        if (keyspace is not null)
        {
            await RunStatementAsync($"USE {keyspace}", cancellationToken);
        }
    }

    /// <summary>Reads rows of text columns for the shell's own use, without printing or tracing.</summary>
    public async Task<List<string[]>> ReadTextsAsync(string query, int rowsMax, CancellationToken cancellationToken)
    {
        var connection = await ConnectionAsync(cancellationToken);
        connection.IsTraced = false;
        var rows = new List<string[]>();
        CqlResult? page = null;
        do
        {
            page = await connection.QueryAsync(query, ConsistencyLevel.One, PipePageRows, page?.PagingState, cancellationToken);
            rows.AddRange(page.Rows.Select(static row =>
                Array.ConvertAll(row, static value => Encoding.UTF8.GetString(value.GetValueOrDefault().Span))));
        }
        while (page.PagingState is not null && rows.Count < rowsMax);
        return rows;
    }

    public ValueTask DisposeAsync() => ForgetConnectionAsync();

    private async Task<NodeClient> ConnectionAsync(CancellationToken cancellationToken)
    {
        if (_connection is null || _connection.Closed.IsCompleted)
        {
            await ForgetConnectionAsync();
            _connection = await NodeClient.ConnectAsync(server, cancellationToken);
            if (Keyspace.Length > 0)
            {
                await _connection.QueryAsync($"USE {CqlText.QuotedName(Keyspace)}", _level, cancellationToken);
            }
        }

        return _connection;
    }

    private async ValueTask ForgetConnectionAsync()
    {
        if (_connection is { } connection)
        {
            _connection = null;
            await connection.DisposeAsync();
        }
    }

    private async Task RunStatementAsync(string statement, CancellationToken cancellationToken, bool describes = false)
    {
        string? lastKeyspace = null;
        ReadOnlyMemory<byte>? state = null;
        long shown = 0;
        do
        {
            var connection = await ConnectionAsync(cancellationToken);
            connection.IsTraced = _isTracing;
            connection.SerialLevel = _serialLevel;
            var result = await connection.QueryAsync(statement, _level, StopsAtPages ? PageRows : PipePageRows, state, cancellationToken);
            Keyspace = result.Keyspace ?? Keyspace;
            foreach (var warning in result.Warnings)
            {
                await Console.Error.WriteLineAsync($"warning: {ValueText.Escape(warning)}");
            }

            if (result.Columns is null)
            {
                await ShowTraceAsync(connection, result, cancellationToken);
                return;
            }

            if (describes && !output.IsJson && DescribeOutput.TryWrite(Console.Out, result, ref lastKeyspace))
            {
                state = result.PagingState;
                continue;
            }

            output.Rows(result, shown);
            await ShowTraceAsync(connection, result, cancellationToken);
            shown += result.Rows.Count;
            state = result.PagingState;
        }
        while (state is not null && (describes || await AskForMoreAsync(shown, cancellationToken)));
        if (!describes)
        {
            output.RowCount(shown);
        }
    }

    private async Task ShowTraceAsync(NodeClient connection, CqlResult traced, CancellationToken cancellationToken)
    {
        if (traced.TraceId is { } id)
        {
            connection.IsTraced = false;
            var trace = await connection.QueryAsync(
                $"SELECT activity, source, source_elapsed FROM system_traces.events WHERE session_id = {id}",
                ConsistencyLevel.One, cancellationToken);
            output.Trace(trace);
        }
    }

    private async Task<bool> AskForMoreAsync(long shown, CancellationToken cancellationToken)
    {
        if (!StopsAtPages)
        {
            return true;
        }

        output.Note($"-- {shown} rows so far; any key for more, q to stop --", end: "");
        try
        {
            return await Keyboard!.ReadAsync(cancellationToken)
                is { Text: not ("q" or "Q"), Action: not (KeyAction.Interrupt or KeyAction.EndOfInput) };
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            output.Note("");
        }
    }

    private async Task<bool> RunCommandAsync(ShellCommandKind command, string statement, string argument, CancellationToken cancellationToken)
    {
        switch (command)
        {
            case ShellCommandKind.Exit:
                ExitRequested = true;
                return true;
            case ShellCommandKind.Help:
                output.Help();
                return true;
            case ShellCommandKind.Consistency:
                return SetConsistency(argument);
            case ShellCommandKind.SerialConsistency:
                return SetSerialConsistency(argument);
            case ShellCommandKind.Tracing:
                _isTracing = ShellCommand.IsOn(argument) ?? _isTracing;
                return Say($"Tracing is {(_isTracing ? "on" : "off")}");
            case ShellCommandKind.Paging:
                _isPaging = ShellCommand.IsOn(argument) ?? _isPaging;
                return Say($"Paging is {(_isPaging ? "on" : "off")}");
            case ShellCommandKind.Expand:
                output.IsExpanded = ShellCommand.IsOn(argument) ?? output.IsExpanded;
                return Say($"Expanded output is {(output.IsExpanded ? "on" : "off")}");
            case ShellCommandKind.Json:
                output.IsJson = ShellCommand.IsOn(argument) ?? output.IsJson;
                return Say($"JSON output is {(output.IsJson ? "on" : "off")}");
            case ShellCommandKind.Copy:
                return await new CopyCommand(server, _level, Keyspace).RunAsync(statement, cancellationToken);
            case ShellCommandKind.Source:
                return await SourceAsync(argument, cancellationToken);
            default:
                await RunStatementAsync(statement, cancellationToken, describes: true);
                return true;
        }
    }

    private async Task<bool> SourceAsync(string argument, CancellationToken cancellationToken)
    {
        if (_sourcesOpen == SourcesOpenMax)
        {
            throw new FormatException($"SOURCE files cannot be nested deeper than {SourcesOpenMax}");
        }

        var path = FilePath.Expand(argument.Length > 2 && argument[0] == '\'' && argument[^1] == '\'' ? argument[1..^1].Replace("''", "'", StringComparison.Ordinal) : argument);
        _sourcesOpen++;
        try
        {
            return await Script.RunFileAsync(this, path, cancellationToken);
        }
        finally
        {
            _sourcesOpen--;
        }
    }

    private bool SetConsistency(string name)
    {
        if (name.Length > 0)
        {
            if (!ConsistencyLevelNames.TryParse(name, out var level))
            {
                output.Error($"{name} is not a consistency level; use one of {ConsistencyLevelNames.All}");
                return false;
            }

            _level = level;
        }

        return Say($"Consistency level {ConsistencyLevelNames.Format(_level)}");
    }

    private bool SetSerialConsistency(string name)
    {
        if (name.Length > 0)
        {
            if (!ConsistencyLevelNames.TryParse(name, out var level) || level is not (ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial))
            {
                output.Error($"{name} is not a serial consistency level; use SERIAL or LOCAL_SERIAL");
                return false;
            }

            _serialLevel = level;
        }

        return Say($"Serial consistency level {ConsistencyLevelNames.Format(_serialLevel)}");
    }

    private bool Say(string state)
    {
        output.Note(state);
        return true;
    }
}
