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
    /// <exception cref="SchemaScriptException">A script has failed, is half applied, or has changed.</exception>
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
        LogPassedOver(scripts as ScriptFolder, all.Select(static script => script.Name).Where(names.IsUndo));
        all.RemoveAll(script => names.IsUndo(script.Name));
        var applied = new List<string>();
        for (var (index, position) = (0, 1); index < all.Count; position++)
        {
            var run = new ScriptRun(db, new CqlName(keyspace, table), position, all[index], StallTimeout)
            {
                Names = names,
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

    private void LogPassedOver(ScriptFolder? folder, IEnumerable<string> undoScripts)
    {
        var log = db.Runner.Topology.Log;
        if (undoScripts.Concat(folder?.UndoScripts ?? []).ToList() is [_, ..] undoing && ScriptFolder.List(undoing) is var names)
        {
            log.UndoScriptsLeftOut(names);
        }

        if (folder is { Unread.Count: > 0 })
        {
            log.ScriptsNotRead(ScriptFolder.List(folder.Unread));
        }
    }
}
