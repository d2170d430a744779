using System.Data.Common;
using System.Globalization;
using System.Net.Security;
using Coterie.Clients.Nodes;
using Microsoft.Extensions.Logging;

namespace Coterie.Clients;

/// <summary>The settings of a <see cref="CoterieClient"/>, which copies them when it is created.</summary>
public sealed class CoterieClientOptions
{
    /// <summary>The nodes to ask first: host names or addresses, each with an optional port. The client finds the others.</summary>
    public IList<string> ContactPoints { get; private set; } = [];

    /// <summary>The port of contact points that name none.</summary>
    public int Port { get; set; } = 9042;

    /// <summary>
    /// Where to reach nodes whose advertised addresses are unreachable. A key is an advertised IP address with an optional port, a
    /// member's host name, or <c>*</c> for all other nodes. A value is a host name or an address, by default with the advertised port.
    /// </summary>
    public IDictionary<string, string> AddressMap { get; private set; } = new Dictionary<string, string>();

    /// <summary>The keyspace of tables that a statement names without one. It need not exist yet.</summary>
    public string? Keyspace { get; set; }

    /// <summary>The data centre whose nodes the client uses. By default it is that of the contact points, which must then all be in one.</summary>
    public string? LocalDatacenter { get; set; }

    /// <summary>
    /// The rack, or zone, in which the client runs. Requests then go to a replica there unless it is slow or down, which saves traffic
    /// between zones. By default they go to the least busy replica.
    /// </summary>
    public string? LocalRack { get; set; }

    /// <summary>The name that the cluster must have. By default, every node must have the name of the first one that answers.</summary>
    public string? ClusterName { get; set; }

    /// <summary>The role to log in as.</summary>
    public string? Username { get; set; }

    /// <summary>The role's password. It is sent in clear text unless TLS is on.</summary>
    public string? Password { get; set; }

    /// <summary>Whether to use TLS. Setting a certificate or <see cref="ConfigureTls"/> also turns it on.</summary>
    public bool Tls { get; set; }

    /// <summary>A PEM file with the authorities to trust, in place of the system's.</summary>
    public string? RootCertificate { get; set; }

    /// <summary>A further host name that the nodes' certificates may have, as through a forwarded port. It turns TLS on.</summary>
    public string? TlsHost { get; set; }

    /// <summary>A PEM file with the client's certificate.</summary>
    public string? ClientCertificate { get; set; }

    /// <summary>A PEM file with the key of <see cref="ClientCertificate"/>, if that file does not contain it.</summary>
    public string? ClientKey { get; set; }

    /// <summary>Adjusts the TLS options of each new connection.</summary>
    public Action<SslClientAuthenticationOptions>? ConfigureTls { get; set; }

    /// <summary>Whether to compress frames with LZ4.</summary>
    public bool Lz4 { get; set; }

    /// <summary>The consistency level of requests that set none.</summary>
    public Consistency Consistency { get; set; } = Consistency.LocalQuorum;

    /// <summary>The time for a request with all its attempts, or for each page of a query. It is checked every 100 ms.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a node may take to accept a connection, or ignore a heartbeat, before the client gives that connection up.</summary>
    public TimeSpan ConnectionTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>The most attempts for one request. 1 turns retries off.</summary>
    public int MaxAttempts { get; set; } = 6;

    /// <summary>The most requests in flight, up to 2,048. Further requests wait, within their timeout.</summary>
    public int MaxRequests { get; set; } = 1_024;

    /// <summary>The most rows in one page.</summary>
    public int PageSize { get; set; } = 1_000;

    /// <summary>Receives lost connections and the server's warnings, and retries at the Debug level.</summary>
    public ILoggerFactory? Logging { get; set; }

    internal bool UsesTls => Tls || (RootCertificate ?? ClientCertificate ?? TlsHost) is not null || ConfigureTls is not null;

    /// <summary>Reads a connection string such as <c>Contact Points=db1,db2;Port=9042;Default Keyspace=shop</c>.</summary>
    /// <param name="connectionString">Its keys are the names of these properties, in any case and with any spaces. Times are in seconds.</param>
    /// <exception cref="ArgumentException">A key is unknown, or a value is invalid.</exception>
    public static CoterieClientOptions Parse(string connectionString)
    {
        var (options, pairs) = (new CoterieClientOptions(), new DbConnectionStringBuilder { ConnectionString = connectionString });
        foreach (string key in pairs.Keys)
        {
            try
            {
                options.Set(key.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant(), (string)pairs[key]);
            }
            catch (Exception e) when (e is FormatException or OverflowException or ArgumentException)
            {
                throw new ArgumentException($"The connection string's key '{key}' is invalid: {e.Message}", nameof(connectionString), e);
            }
        }

        return options;
    }

    /// <summary>Returns a copy that later changes to this instance do not affect.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    internal CoterieClientOptions Validated()
    {
        var copy = (CoterieClientOptions)MemberwiseClone();
        copy.ContactPoints = [.. ContactPoints];
        copy.AddressMap = AddressTranslation.Normalized(AddressMap);
        if (TlsHost is not null && Uri.CheckHostName(TlsHost) == UriHostNameType.Unknown)
        {
            throw new ArgumentException($"{nameof(TlsHost)} must be a host name without a port, not '{TlsHost}'.");
        }

        ArgumentOutOfRangeException.ThrowIfZero(ContactPoints.Count);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Port, ushort.MaxValue);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ConnectionTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ConnectionTimeout, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxRequests);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxRequests, Connections.Streams.InFlightMax / 2);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(PageSize);
        return copy;
    }

    private static int Number(string value) => int.Parse(value, CultureInfo.InvariantCulture);

    private static TimeSpan Seconds(string value) => TimeSpan.FromSeconds(double.Parse(value, CultureInfo.InvariantCulture));

    private void Set(string key, string value) => _ = key switch
    {
        "CONTACTPOINTS" => (object)(ContactPoints = [.. value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)]),
        "PORT" => Port = Number(value),
        "ADDRESSMAP" => AddressMap = AddressTranslation.Parse(value),
        "KEYSPACE" or "DEFAULTKEYSPACE" => Keyspace = value,
        "LOCALDATACENTER" => LocalDatacenter = value,
        "LOCALRACK" => LocalRack = value,
        "CLUSTERNAME" => ClusterName = value,
        "USERNAME" => Username = value,
        "PASSWORD" => Password = value,
        "TLS" => Tls = bool.Parse(value),
        "TLSHOST" => TlsHost = value,
        "ROOTCERTIFICATE" => RootCertificate = value,
        "CLIENTCERTIFICATE" => ClientCertificate = value,
        "CLIENTKEY" => ClientKey = value,
        "LZ4" => Lz4 = bool.Parse(value),
        "CONSISTENCY" => Consistency = value.All(static c => char.IsAsciiLetter(c) || c == '_')
            ? Enum.Parse<Consistency>(value.Replace("_", "", StringComparison.Ordinal), ignoreCase: true)
            : throw new FormatException("It is not the name of a consistency level."),
        "TIMEOUT" => Timeout = Seconds(value),
        "CONNECTIONTIMEOUT" => ConnectionTimeout = Seconds(value),
        "MAXATTEMPTS" => MaxAttempts = Number(value),
        "MAXREQUESTS" => MaxRequests = Number(value),
        "PAGESIZE" => PageSize = Number(value),
        _ => throw new FormatException($"The keys are the properties of {nameof(CoterieClientOptions)}."),
    };
}
