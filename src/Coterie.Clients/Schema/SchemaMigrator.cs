using Coterie.Clients.Connections;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Schema;

/// <summary>Applies schema scripts once and in order, however many instances of an application start together.</summary>
/// <param name="db">The client. Its default keyspace must exist, unless the first statement of the first script creates it.</param>
/// <param name="table">The table that records the scripts. It is created in that keyspace.</param>
public sealed class SchemaMigrator(CoterieClient db, string table = "schema_scripts")
{
    /// <summary>
    /// How long another instance may stay at one statement before its script counts as half applied. The default is a minute. Requests
    /// are repeated for half of this time while the cluster is unavailable.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns when all these scripts have been applied, by this instance or by another.</summary>
    /// <remarks>
    /// It leaves out scripts such as <c>1_NAME_down.cql</c> and Flyway's <c>U1__NAME.cql</c> if the script that they undo is among them,
    /// and the part of a script after a comment such as <c>-- down:</c>.
    /// </remarks>
    /// <param name="scripts">The whole history. Add new scripts only at its end; an older version of the application may lack them.</param>
    /// <param name="cancellationToken">Cancels the call between scripts, and while it waits for another instance.</param>
    /// <returns>The names of the scripts that this call has applied.</returns>
    /// <exception cref="SchemaScriptException">A script has failed, is half applied, has changed, or may be an undo script.</exception>
    public async Task<IReadOnlyList<string>> ApplyAsync(IEnumerable<SchemaScript> scripts, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(StallTimeout, TimeSpan.Zero);
        var keyspace = db.Runner.Topology.Keyspace ?? throw new InvalidOperationException("Schema scripts need a default keyspace");
        var all = scripts.ToList();
        if (all.CountBy(static script => script.Name).FirstOrDefault(static name => name.Value > 1).Key is { } repeated)
        {
            throw new ArgumentException($"Two scripts have the name {repeated}", nameof(scripts));
        }

        await Scheduling.LeaveContext();
        var names = new ScriptNames(all.ConvertAll(static script => script.Name));
        LogUndoScripts(scripts as ScriptFolder, all.Select(static script => script.Name).Where(names.IsUndo));
        all.RemoveAll(script => names.IsUndo(script.Name));
        var (history, applied) = (new CqlName(keyspace, table), new List<string>());
        var unpaired = all.Where(one => ScriptNames.LooksLikeUndo(one.Name) && !new ParsedScript(one.Text, keyspace, table).OnlyCreates);
        await RefuseUnlessRecordedAsync(history, [.. unpaired.Select(static script => script.Name)], cancellationToken);
        for (var (index, position) = (0, 1); index < all.Count; position++)
        {
            var run = new ScriptRun(db, history, position, all[index], StallTimeout)
            {
                Names = names,
                Parsed = new ParsedScript(all[index].Text, keyspace, table),
                Warning = ScriptNames.Surprise(all[index].Name, index > 0 ? all[index - 1].Name : null),
            };
            var outcome = await run.EnsureAsync(cancellationToken);
            if (outcome == ScriptOutcome.Applied)
            {
                applied.Add(all[index].Name);
            }

            index += outcome == ScriptOutcome.PositionOfUndo ? 0 : 1;
        }

        return applied;
    }

    /// <summary>Refuses what may be misnamed undo scripts, which would destroy what others have made.</summary>
    private async Task RefuseUnlessRecordedAsync(CqlName history, List<string> unpaired, CancellationToken cancellationToken)
    {
        try
        {
            if (unpaired.Count > 0)
            {
                var recorded = await db.QueryAsync<string>($"SELECT name FROM {history}", cancellationToken).ToListAsync(cancellationToken);
                unpaired.RemoveAll(recorded.Contains);
            }
        }
        catch (InvalidRequestException e) when (e.IsMissingTable())
        {
            // No script has been applied yet.
        }

        if (unpaired is [var name, ..])
        {
            throw new SchemaScriptException(name, "was not applied, nor was any other, because its name says that it undoes a script, and "
                + "there is none with a matching name. Name it after that script. If it undoes nothing, give it another name", null);
        }
    }

    private void LogUndoScripts(ScriptFolder? folder, IEnumerable<string> undoScripts)
    {
        if (undoScripts.Concat(folder?.UndoScripts ?? []).ToList() is [_, ..] undoing && ScriptFolder.List(undoing) is var names)
        {
            db.Runner.Topology.Log.UndoScriptsLeftOut(names);
        }
    }
}
