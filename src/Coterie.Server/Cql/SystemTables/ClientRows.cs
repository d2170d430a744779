namespace Coterie.Server.Cql.SystemTables;

/// <summary>The rows of <c>system_views.clients</c>: this node's client connections and their drivers.</summary>
internal static class ClientRows
{
    /// <summary>Cassandra's user name for a client that has not logged in.</summary>
    private const string Anonymous = "anonymous";

    public static IEnumerable<SystemRow> Clients(SystemSource source) => source.Connections().Select(static connection =>
    {
        var (session, client) = (connection.Session, connection.RemoteEndPoint);
        return new SystemRow
        {
            ["address"] = SystemValue.Inet(client.Address),
            ["port"] = SystemValue.Int(client.Port),
            ["client_options"] = SystemValue.Map(session.StartupOptions),
            ["connection_stage"] = SystemValue.Text(session.IsReady ? "ready" : "established"),
            ["driver_name"] = Option("DRIVER_NAME"),
            ["driver_version"] = Option("DRIVER_VERSION"),
            ["hostname"] = SystemValue.Text(client.Address.ToString()),
            ["keyspace_name"] = session.Keyspace is { } keyspace ? SystemValue.Text(keyspace) : null,
            ["protocol_version"] = SystemValue.Int(session.Version),
            ["request_count"] = SystemValue.BigInt(connection.RequestCount),
            ["ssl_enabled"] = SystemValue.Boolean(connection.IsEncrypted),
            ["username"] = SystemValue.Text(session.Login?.Role ?? Anonymous),
        };

        byte[]? Option(string name) => session.StartupOptions.GetValueOrDefault(name) is { } value ? SystemValue.Text(value) : null;
    });
}
