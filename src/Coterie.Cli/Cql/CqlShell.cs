using System.Globalization;
using Coterie.Cli.Cql.Copy;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Spectre.Console;

namespace Coterie.Cli.Cql;

/// <summary>
/// Runs statements and prints their results. If the connection breaks, the next statement reconnects. The statement that was in flight is
/// not retried, since it may have been applied.
/// </summary>
internal sealed class CqlShell(CqlServer server, ConsistencyLevel level, bool terminal) : IAsyncDisposable
{
    private const int PageRows = 100;
    private const int PipePageRows = 5_000;
    private const int SourcesOpenMax = 16;

    private static readonly Style Bad = new(foreground: Color.Red);
    private static readonly Style Dim = new(foreground: Color.Grey);

    private readonly IAnsiConsole _console = ResultTable.CreateConsole(terminal);
    private NodeClient? _connection;
    private ConsistencyLevel _level = level;
    private ConsistencyLevel _serialLevel = ConsistencyLevel.Serial;
    private bool _isPaging = true;
    private bool _isTracing;
    private int _sourcesOpen;

    public string Keyspace { get; private set; } = "";

    public bool ExitRequested { get; private set; }

    private bool StopsAtPages => terminal && _isPaging;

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
            ShowError($"{e.CodeName}: {ValueText.Escape(e.Message)}");
            return false;
        }
        catch (Exception e) when (e is FormatException or UnauthorizedAccessException)
        {
            ShowError(e.Message);
            return false;
        }
        catch (IOException e)
        {
            await ForgetConnectionAsync();
            ShowError(e.Message);
            return false;
        }
        catch (OperationCanceledException)
        {
            await ForgetConnectionAsync();
            ShowError("interrupted; the statement may have run");
            return false;
        }
    }

    /// <exception cref="IOException">The server does not respond.</exception>
    public async Task ConnectAsync(CancellationToken cancellationToken) => await ConnectionAsync(cancellationToken);

    public ValueTask DisposeAsync() => ForgetConnectionAsync();

    private async Task<NodeClient> ConnectionAsync(CancellationToken cancellationToken)
    {
        if (_connection is null)
        {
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

            if (describes && DescribeOutput.TryWrite(Console.Out, result, ref lastKeyspace))
            {
                state = result.PagingState;
                continue;
            }

            ResultTable.Write(_console, result);
            await ShowTraceAsync(connection, result, cancellationToken);
            shown += result.Rows.Count;
            state = result.PagingState;
        }
        while (state is not null && (describes || AskForMore(shown)));
        if (describes)
        {
            return;
        }

        _console.Write(new Text(string.Create(CultureInfo.InvariantCulture, $"({shown} row{(shown == 1 ? "" : "s")})\n"), Dim));
    }

    private async Task ShowTraceAsync(NodeClient connection, CqlResult traced, CancellationToken cancellationToken)
    {
        if (traced.TraceId is { } id)
        {
            connection.IsTraced = false;
            var trace = await connection.QueryAsync(
                $"SELECT activity, source, source_elapsed FROM system_traces.events WHERE session_id = {id}",
                ConsistencyLevel.One, cancellationToken);
            ResultTable.Write(_console, trace);
        }
    }

    private bool AskForMore(long shown)
    {
        if (!StopsAtPages)
        {
            return true;
        }

        _console.Write(new Text($"-- {shown} rows so far; any key for more, q to stop --", Dim));
        var key = Console.ReadKey(intercept: true);
        _console.WriteLine();
        return key.Key != ConsoleKey.Q && key.KeyChar != '\u0003';
    }

    private async Task<bool> RunCommandAsync(ShellCommandKind command, string statement, string argument, CancellationToken cancellationToken)
    {
        switch (command)
        {
            case ShellCommandKind.Exit:
                ExitRequested = true;
                return true;
            case ShellCommandKind.Help:
                _console.Write(new Text(ShellCommand.HelpText));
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
        await using var file = File.OpenRead(path);
        _sourcesOpen++;
        try
        {
            return await Script.RunAsync(this, file, path, cancellationToken);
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
                ShowError($"{name} is not a consistency level; use one of {ConsistencyLevelNames.All}");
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
                ShowError($"{name} is not a serial consistency level; use SERIAL or LOCAL_SERIAL");
                return false;
            }

            _serialLevel = level;
        }

        return Say($"Serial consistency level {ConsistencyLevelNames.Format(_serialLevel)}");
    }

    private bool Say(string state)
    {
        _console.Write(new Text(state + "\n", Dim));
        return true;
    }

    private void ShowError(string message)
    {
        if (terminal)
        {
            _console.Write(new Text(message + "\n", Bad));
        }
        else
        {
            Console.Error.WriteLine(message);
        }
    }
}
