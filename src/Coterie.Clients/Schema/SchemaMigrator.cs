using Coterie.Clients.Connections;

namespace Coterie.Clients.Schema;

/// <summary>Applies schema scripts once and in order, however many instances of an application start together.</summary>
/// <param name="db">The client. Its default keyspace must exist.</param>
/// <param name="table">The table that records the scripts. It is created in that keyspace.</param>
public sealed class SchemaMigrator(CoterieClient db, string table = "schema_scripts")
{
    /// <summary>
    /// How long another instance may stay at one statement before its script counts as half applied. The default is a minute. Requests
    /// are repeated for half of this time while the cluster is unavailable.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns when all these scripts have been applied, by this instance or by another.</summary>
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
        var applied = new List<string>();
        foreach (var (index, script) in all.Index())
        {
            if (await new ScriptRun(db, new CqlName(keyspace, table), index + 1, script, StallTimeout).EnsureAsync(cancellationToken))
            {
                applied.Add(script.Name);
            }
        }

        return applied;
    }
}
