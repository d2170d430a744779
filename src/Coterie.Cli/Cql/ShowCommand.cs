using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>Runs the shell's SHOW command.</summary>
internal sealed class ShowCommand(NodeClient connection, CqlServer server, ShellOutput output)
{
    /// <exception cref="FormatException">There is no such subject or trace.</exception>
    public async Task RunAsync(string subject, CancellationToken cancellationToken)
    {
        switch (subject.ToUpperInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            case ["VERSION"]:
                var local = await LocalAsync("release_version, cql_version, native_protocol_version", cancellationToken);
                output.Note($"[coterie {ProductVersion.Text} | Cassandra {local[0]} | CQL spec {local[1]} | Native protocol v{local[2]}]");
                break;
            case ["HOST"]:
                output.Note($"Connected to {(await LocalAsync("cluster_name", cancellationToken))[0]} at {server}");
                break;
            case ["SESSION", var text] when Guid.TryParse(text, out var id):
                var events = await EventsAsync(id, cancellationToken);
                output.Trace(id, events.Rows.Count > 0 ? events : throw new FormatException($"{server} has no trace {id}"));
                break;
            case ["REPLICAS", ..]:
                throw new FormatException("SHOW REPLICAS is not supported: 'coterie ring' lists the tokens, and the console locates a key");
            default:
                throw new FormatException("SHOW takes VERSION, HOST, or SESSION and the id of a trace");
        }
    }

    public Task<CqlResult> EventsAsync(Guid trace, CancellationToken cancellationToken) =>
        QueryAsync($"SELECT activity, source, source_elapsed FROM system_traces.events WHERE session_id = {trace}", cancellationToken);

    private async Task<string[]> LocalAsync(string columns, CancellationToken cancellationToken)
    {
        var local = await QueryAsync($"SELECT {columns} FROM system.local", cancellationToken);
        return Array.ConvertAll(local.Rows[0], static value => Encoding.UTF8.GetString(value.GetValueOrDefault().Span));
    }

    private Task<CqlResult> QueryAsync(string query, CancellationToken cancellationToken)
    {
        connection.IsTraced = false;
        return connection.QueryAsync(query, ConsistencyLevel.One, cancellationToken);
    }
}
