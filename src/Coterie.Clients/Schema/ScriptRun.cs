using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Clients.Requests;
using Coterie.Protocol;

namespace Coterie.Clients.Schema;

internal enum ScriptOutcome
{
    Applied,
    AppliedEarlier,

    /// <summary>
    /// The position is taken by an undo script, which version 0.11.0 of the client ran like any other. This script belongs to a later
    /// position.
    /// </summary>
    PositionOfUndo,
}

/// <summary>
/// Applies one script, or waits while another instance applies it. The instance that inserts the row for the script's position applies it.
/// </summary>
/// <remarks>
/// No instance ever takes over another's row, because it could not know whether the last statement took effect, or still will.
/// </remarks>
internal sealed partial class ScriptRun(CoterieClient db, CqlName table, int position, SchemaScript script, TimeSpan stallTimeout)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly RequestOptions Serial = new() { Consistency = Consistency.Serial };
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };

    private readonly TimeProvider _time = db.Runner.Topology.Environment.Time;
    private readonly Guid _owner = Guid.NewGuid();

    public required ScriptNames Names { get; init; }

    public required ParsedScript Parsed { get; init; }

    /// <summary>A warning to log before the script is applied; null for none.</summary>
    public string? Warning { get; init; }

    private CqlStatement Select => $"SELECT * FROM {table} WHERE position = {position}";

    private string Checksum => Parsed.Checksum;

    public async Task<ScriptOutcome> EnsureAsync(CancellationToken cancellationToken)
    {
        var (last, since) = (default(Entry), 0L);
        while (true)
        {
            var entry = await ReadAsync(cancellationToken) ?? await ClaimAsync();
            if (entry?.Owner == _owner)
            {
                await ApplyAsync();
                return ScriptOutcome.Applied;
            }

            (last, since) = entry == last ? (last, since) : (entry, _time.GetTimestamp());
            if (entry is not null && IsFinished(entry, hasStalled: _time.GetElapsedTime(since) > stallTimeout))
            {
                return entry.Name == script.Name ? ScriptOutcome.AppliedEarlier : ScriptOutcome.PositionOfUndo;
            }

            await Task.Delay(Pause, _time, cancellationToken);
        }
    }

    /// <summary>
    /// Whether another instance has finished with this position. Throws if its row shows a different, changed or half applied script.
    /// </summary>
    private bool IsFinished(Entry entry, bool hasStalled) => entry switch
    {
        _ when Names.IsUndo(entry.Name) => entry.Finished || entry.Error is not null || hasStalled,
        _ when entry.Name != script.Name =>
            throw Problem($"is number {position}, but {entry.Name} was applied there. Keep the names, and add scripts only at the end"),
        { Finished: true } when entry.Checksum != Checksum =>
            throw Problem("has changed since it was applied. Restore its text, and put the change into a new script"),
        { Finished: true } => true,
        { Error: { } error } => throw HalfApplied(entry.Done, error),
        _ when hasStalled => throw HalfApplied(entry.Done, "its instance stopped making progress, and the next one may have been applied"),
        _ => false,
    };

    private async Task ApplyAsync()
    {
        if (Warning is not null)
        {
            db.Runner.Topology.Log.SurprisingScript(script.Name, Warning);
        }

        if (Parsed.Forward.UndoLine is { } line)
        {
            db.Runner.Topology.Log.UndoPartLeftOut(script.Name, line);
        }

        foreach (var (done, statement) in Parsed.Statements.Index())
        {
            await UpdateAsync($"done = {done}");
            try
            {
                var text = (position, done) is (1, 0) ? Parsed.KeyspaceCreation ?? statement.Text : statement.Text;
                await RetryAsync(() => db.ExecuteAsync(CqlStatement.FromText(text)), new StatementShape(text).OnlyAdds);
            }
            catch (CoterieException e) when (done == 0 && e is not UnknownOutcomeException)
            {
                await WriteAsync($"DELETE FROM {table} WHERE position = {position} IF owner = {_owner}");
                throw Problem($"was not applied, because {FailureOf(statement, e)}", e);
            }
            catch (CoterieException e)
            {
                var error = FailureOf(statement, e);
                await UpdateAsync($"error = {error}");
                throw HalfApplied(done, error, e);
            }
        }

        await UpdateAsync($"finished = true, done = {Parsed.Statements.Count}");
    }

    private async Task<Entry?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Read at the client's default level. A finished row never changes, so an application whose schema is current needs no majority
            // to start.
            return await RetryAsync(() => db.QueryFirstOrDefaultAsync<Entry>(Select, cancellationToken), isSafe: true);
        }
        catch (InvalidRequestException e) when (e.IsMissingTable())
        {
            ThrowIfMistaken();
            if (position == 1 && Parsed.KeyspaceCreation is { } creation)
            {
                await CreateKeyspaceAsync(creation);
            }

            await WriteAsync($"""
                CREATE TABLE IF NOT EXISTS {table} (
                    position int PRIMARY KEY, name text, checksum text, owner uuid, done int, finished boolean, error text)
                """);
            return null;
        }
    }

    private async Task CreateKeyspaceAsync(string creation)
    {
        try
        {
            await WriteAsync(CqlStatement.FromText(creation));
        }
        catch (CoterieException e) when (!e.IsOutage())
        {
            throw Problem($"was not applied, because {FailureOf(Parsed.Statements[0], e)}", e);
        }
    }

    private void ThrowIfMistaken()
    {
        if (Parsed.FindProblem() is { } problem)
        {
            throw Problem($"was not applied, because {problem}");
        }
    }

    /// <summary>Inserts the row if there is none, and returns the row that is stored.</summary>
    private async Task<Entry?> ClaimAsync()
    {
        ThrowIfMistaken();
        await WriteAsync($"""
            INSERT INTO {table} (position, name, checksum, owner, done, finished)
            VALUES ({position}, {script.Name}, {Checksum}, {_owner}, 0, false) IF NOT EXISTS
            """);
        return await RetryAsync(() => db.QueryFirstOrDefaultAsync<Entry>(Select, Serial), isSafe: true);
    }

    private async Task UpdateAsync(CqlStatement assignments)
    {
        if (!(await WriteAsync($"UPDATE {table} SET {assignments} WHERE position = {position} IF owner = {_owner}")).Applied)
        {
            throw Problem($"was stopped, because its row in {table} was changed while it ran");
        }
    }

    private Task<ExecuteResult> WriteAsync(CqlStatement write) => RetryAsync(() => db.ExecuteAsync(write, Quorum), isSafe: true);

    /// <param name="isSafe">Whether the request may also be repeated after an unknown outcome.</param>
    private async Task<T> RetryAsync<T>(Func<Task<T>> request, bool isSafe)
    {
        var began = _time.GetTimestamp();
        while (true)
        {
            try
            {
                return await request();
            }
            catch (Exception e) when ((isSafe ? e.IsOutage() : e is NotAppliedException) && _time.GetElapsedTime(began) < stallTimeout / 2)
            {
                await Task.Delay(Pause, _time);
            }
        }
    }

    private SchemaScriptException HalfApplied(int done, string reason, Exception? inner = null) => Problem(
        $"""
        is half applied: after {done} of its statements, {reason}
        Either apply the rest by hand, and then run
          UPDATE {table} SET finished = true, owner = null, checksum = '{Checksum}' WHERE position = {position} IF EXISTS
        or let the whole script run again, after undoing what cannot be repeated:
          DELETE FROM {table} WHERE position = {position} IF EXISTS
        """,
        inner);

    private SchemaScriptException Problem(string message, Exception? inner = null) => new(script.Name, message, inner);

    /// <summary>Describes a statement's error. A syntax error counts lines within the statement, so they become the script's.</summary>
    private static string FailureOf(ScriptStatement statement, CoterieException error) => $"line {statement.Line} failed: "
        + LineOfSyntaxError().Replace(error.Message, line => $"{statement.Line + int.Parse(line.Value, CultureInfo.InvariantCulture) - 1}");

    [GeneratedRegex("(?<=^line )[0-9]{1,9}(?=:[0-9]+ )")]
    private static partial Regex LineOfSyntaxError();

    /// <param name="Done">The number of statements that are known to be applied.</param>
    private sealed record Entry(string Name, string Checksum, Guid? Owner, int Done, bool Finished, string? Error);
}
