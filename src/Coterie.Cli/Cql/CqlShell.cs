using System.Diagnostics;
using System.Globalization;
using System.Text;
using Coterie.Cli.Cql.Copy;
using Coterie.Cli.Cql.Editing;
using Coterie.Cli.Cql.Scripts;
using Coterie.Clients.Cql;
using Coterie.Host.Configuration;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>
/// Runs statements and prints their results. If the connection breaks, the next statement reconnects. The statement that was in flight is
/// not retried, since it may have been applied.
/// </summary>
/// <param name="level">Null if the user has chosen none.</param>
internal sealed class CqlShell(CqlServer server, ConsistencyLevel? level, ShellOutput output) : IAsyncDisposable
{
    public const ConsistencyLevel DefaultLevel = ConsistencyLevel.LocalOne;

    private const int PageRows = 100;
    private const int PipePageRows = 5_000;
    private const int SourcesOpenMax = 16;
    private const int HistoryShown = 50;

    private CqlServer _server = server;
    private NodeLink _link = new(server);
    private ConsistencyLevel? _chosenLevel = level;
    private ConsistencyLevel _serialLevel = ConsistencyLevel.Serial;
    private TimeSpan? _maxStaleness;
    private bool _isPaging = true;
    private int? _pageRows;
    private bool _isTracing;
    private bool _showsElapsed;
    private int _sourcesOpen;

    public string Keyspace { get; private set; } = "";

    public ConsistencyLevel Level => _chosenLevel ?? DefaultLevel;

    public bool ExitRequested { get; private set; }

    /// <summary>Reads the key press that continues or ends the output after each page of rows. Null in a script.</summary>
    public Keyboard? Keyboard { get; set; }

    /// <summary>The statements that were typed. Empty in a script.</summary>
    public IReadOnlyList<string> History { get; set; } = [];

    /// <summary>Whether the statements come from standard input, so that nothing else may read it.</summary>
    public bool IsInputTheScript { get; set; }

    private bool StopsAtPages => Keyboard is not null && _isPaging && _sourcesOpen == 0 && output.CapturePath is null;

    /// <summary>Runs one CQL statement or shell command. Returns false if it failed, after printing the error.</summary>
    public async Task<bool> RunAsync(ScriptStep step, CancellationToken cancellationToken)
    {
        try
        {
            if (step.Problem is not null)
            {
                output.Error(step.Problem);
                return false;
            }

            if (ShellCommand.TryParse(step.Text, out var command, out var argument))
            {
                return await RunCommandAsync(command, step, argument, cancellationToken);
            }

            var begun = Stopwatch.GetTimestamp();
            foreach (var option in await ForeignSchema.RunAsync(step.Text, text => RunStatementAsync(text, cancellationToken)))
            {
                Console.Error.WriteLine($"note: {option.Owner}: left out {option.Name} = {option.Value}: {option.Reason}");
            }

            return !_showsElapsed || Say($"({(long)Stopwatch.GetElapsedTime(begun).TotalMilliseconds} ms elapsed)");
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
            await _link.CloseAsync();
            output.Error(e.Message);
            return false;
        }
        catch (OperationCanceledException)
        {
            await _link.CloseAsync();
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

    public ValueTask DisposeAsync() => _link.DisposeAsync();

    private async Task<NodeClient> ConnectionAsync(CancellationToken cancellationToken)
    {
        var before = _link.Current;
        var connection = await _link.GetAsync(cancellationToken);
        if (connection != before && Keyspace.Length > 0)
        {
            await connection.QueryAsync($"USE {CqlText.QuotedName(Keyspace)}", Level, cancellationToken);
        }

        return connection;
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
            connection.MaxStaleness = _maxStaleness;
            var pageRows = (_isPaging ? _pageRows : null) ?? (StopsAtPages ? PageRows : PipePageRows);
            var result = await connection.QueryAsync(statement, Level, pageRows, state, cancellationToken);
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

            if (describes && !output.IsJson && DescribeOutput.TryWrite(output.Results, result, ref lastKeyspace))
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
            output.Trace(id, await new ShowCommand(connection, _server, output).EventsAsync(id, cancellationToken));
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

    private async Task<bool> RunCommandAsync(
        ShellCommandKind command, ScriptStep step, string argument, CancellationToken cancellationToken)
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
            case ShellCommandKind.Staleness:
                return SetStaleness(argument);
            case ShellCommandKind.Tracing:
                _isTracing = ShellCommand.IsOn(argument) ?? _isTracing;
                return Say($"Tracing is {(_isTracing ? "on" : "off")}");
            case ShellCommandKind.Paging:
                return SetPaging(argument);
            case ShellCommandKind.Elapsed:
                _showsElapsed = ShellCommand.IsOn(argument) ?? _showsElapsed;
                return Say($"Elapsed time is {(_showsElapsed ? "on" : "off")}");
            case ShellCommandKind.Expand:
                output.IsExpanded = ShellCommand.IsOn(argument) ?? output.IsExpanded;
                return Say($"Expanded output is {(output.IsExpanded ? "on" : "off")}");
            case ShellCommandKind.Json:
                output.IsJson = ShellCommand.IsOn(argument) ?? output.IsJson;
                return Say($"JSON output is {(output.IsJson ? "on" : "off")}");
            case ShellCommandKind.Copy:
                var copy = new CopyCommand(_server, _chosenLevel, Keyspace)
                {
                    InlineRows = step.Rows,
                    IsInputTheScript = IsInputTheScript,
                };
                return await copy.RunAsync(ShellCommand.WithoutComments(step.Text), cancellationToken);
            case ShellCommandKind.Show:
                await new ShowCommand(await ConnectionAsync(cancellationToken), _server, output).RunAsync(argument, cancellationToken);
                return true;
            case ShellCommandKind.Capture:
                return SetCapture(argument);
            case ShellCommandKind.Login:
                return await LogInAsync(argument, cancellationToken);
            case ShellCommandKind.History:
                var count = argument.Length == 0 ? HistoryShown : Number(argument, "HISTORY takes a number of statements");
                return Say(string.Join('\n', History.SkipLast(1).TakeLast(count)));
            case ShellCommandKind.Clear:
                output.Clear();
                return true;
            case ShellCommandKind.Unsupported:
                throw new FormatException($"{step.Shown} is not supported: it is for debugging cqlsh itself");
            case ShellCommandKind.Source:
                return await SourceAsync(argument, cancellationToken);
            default:
                await RunStatementAsync(step.Text, cancellationToken, describes: true);
                return true;
        }
    }

    private async Task<bool> SourceAsync(string argument, CancellationToken cancellationToken)
    {
        if (_sourcesOpen == SourcesOpenMax)
        {
            throw new FormatException($"SOURCE files cannot be nested deeper than {SourcesOpenMax}");
        }

        var path = FilePath.Expand(ShellCommand.Unquote(argument));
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

    /// <summary>If the login fails, the shell keeps its role.</summary>
    private async Task<bool> LogInAsync(string argument, CancellationToken cancellationToken)
    {
        var changed = _server with { Credentials = await LoginCommand.ReadAsync(argument, Keyboard, cancellationToken) };
        await using var accepted = await NodeClient.ConnectAsync(changed, cancellationToken);
        await _link.DisposeAsync();
        (_server, _link) = (changed, new NodeLink(changed));
        return true;
    }

    private static int Number(string argument, string usage) =>
        int.TryParse(argument, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw new FormatException(usage);

    private bool SetPaging(string argument)
    {
        if (ShellCommand.IsSwitch(argument))
        {
            _isPaging = ShellCommand.IsOn(argument) ?? _isPaging;
        }
        else
        {
            var rows = Number(argument, "PAGING takes ON, OFF or a number of rows");
            (_isPaging, _pageRows) = (rows > 0, rows > 0 ? rows : null);
        }

        return Say(!_isPaging ? "Paging is off" : _pageRows is null ? "Paging is on" : $"Paging is on, with {_pageRows} rows a page");
    }

    private bool SetCapture(string argument)
    {
        if (argument.Length > 0)
        {
            output.Capture(argument.ToUpperInvariant() switch
            {
                "OFF" => null,
                ['\'', _, .., '\''] => FilePath.Expand(ShellCommand.Unquote(argument)),
                _ => throw new FormatException("CAPTURE takes a file in single quotes, or OFF"),
            });
        }

        return Say(output.CapturePath is { } path ? $"Results are appended to {path}" : "Capture is off");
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

            _chosenLevel = level;
        }

        return Say($"Consistency level {ConsistencyLevelNames.Format(Level)}");
    }

    private bool SetStaleness(string age)
    {
        _maxStaleness = age.Length == 0 ? _maxStaleness
            : age.Equals("off", StringComparison.OrdinalIgnoreCase) ? null
            : Duration.TryParse(age, out var accepted) ? accepted
            : throw new FormatException("STALENESS takes a duration such as 2min, or OFF");
        return Say(_maxStaleness is { } most ? $"Reads may miss the writes of the last {Duration.Format(most)}" : "Reads accept no age");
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
