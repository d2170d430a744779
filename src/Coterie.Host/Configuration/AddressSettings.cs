using System.Net;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;

namespace Coterie.Host.Configuration;

/// <summary>Reads and checks where a node listens, and what it advertises. An address is null if it is absent or invalid.</summary>
internal sealed class AddressSettings
{
    private const string InUse = "is already used by another address setting";

    private readonly SettingReader _settings;
    private readonly IPEndPoint? _admin;

    public AddressSettings(SettingReader settings)
    {
        _settings = settings;
        Cql = settings.RequiredAddress("Cql:Address");
        Peer = settings.RequiredAddress("Peer:Address");
        _admin = settings.RequiredAddress("Admin:Address");
        Console = settings.Address("Console:Address");
        Metrics = settings.Address("Metrics:Address");
        Dynamo = settings.Address("DynamoDb:Address");
        AdvertisedPeer = Advertised("Peer", Peer, host: null);

        // Without a valid peer address, CQL's default is unknown and is no second problem.
        var lacksDefault = AdvertisedPeer is null && Cql is not null && Cql.IsWildcard();
        AdvertisedCql = Advertised("Cql", lacksDefault ? null : Cql, AdvertisedPeer?.Address);
    }

    public IPEndPoint? Cql { get; }

    public IPEndPoint? Peer { get; }

    public IPEndPoint? Console { get; }

    public IPEndPoint? Metrics { get; }

    public IPEndPoint? Dynamo { get; }

    public IPEndPoint? AdvertisedCql { get; }

    public IPEndPoint? AdvertisedPeer { get; }

    public IPEndPoint? RemoteAdmin => _admin is null || IPAddress.IsLoopback(_admin.Address) ? null : _admin;

    public IPEndPoint? LocalAdmin => RemoteAdmin is { } remote ? new IPEndPoint(IPAddress.Loopback, remote.Port) : _admin;

    /// <summary>Reports the listening addresses that other machines can reach without the required security.</summary>
    /// <param name="insecure">Waives the requirements, except those of the admin address and the console.</param>
    public void CheckSecurity(bool insecure, bool needsLogin, bool hasMetricsToken, TlsOptions tls)
    {
        var login = needsLogin ? null : "Authentication:Enabled=true";
        var certificate = tls.Files is null ? "Cql:Tls" : null;
        if (!insecure)
        {
            const string OrFlag = $", or {HostOptionsReader.InsecureFlag}";
            var clientTls = tls.Clients == ClientTls.Required ? null : "Cql:Tls=Required";
            CheckReach("Cql:Address", Cql, [login, clientTls], OrFlag);
            CheckReach("Peer:Address", Peer, [tls.Peers == PeerTls.Required ? null : "Peer:Tls=Required"], OrFlag);
            CheckReach("DynamoDb:Address", Dynamo, [login, clientTls], OrFlag);
            CheckReach("Metrics:Address", Metrics, [hasMetricsToken ? null : "Metrics:TokenFile", certificate], OrFlag);
        }

        CheckReach("Admin:Address", _admin, [login, certificate]);
        CheckReach("Console:Address", Console, [login, certificate]);
    }

    /// <summary>Reports the addresses that two settings claim.</summary>
    public void CheckApart()
    {
        IPEndPoint?[] ofNode = [Cql, Peer, _admin, LocalAdmin];
        CheckApart("Cql:Address", Cql, [Peer, _admin, LocalAdmin]);
        CheckApart("Peer:Address", Peer, [_admin, LocalAdmin], "is also the admin address");
        CheckApart("Console:Address", Console, ofNode);
        CheckApart("Metrics:Address", Metrics, [.. ofNode, Console]);
        CheckApart("DynamoDb:Address", Dynamo, [.. ofNode, Console, Metrics]);
        if (!Overlap(Cql, Peer))
        {
            var key = _settings.IsGiven("Cql:Advertise") ? "Cql:Advertise" : "Peer:Advertise";
            CheckApart(key, AdvertisedCql, [AdvertisedPeer], "is advertised both to clients and to other nodes");
        }
    }

    /// <param name="host">The default for a wildcard listening address, if there is one.</param>
    private IPEndPoint? Advertised(string section, IPEndPoint? listening, IPAddress? host)
    {
        var key = $"{section}:Advertise";
        var given = _settings.Address(key);
        if (given is not null && given.IsWildcard())
        {
            _settings.Report(key, "stands for every interface; name the address that others use to reach this node");
            return null;
        }

        if (_settings.IsGiven(key))
        {
            return given;
        }

        if (listening is null || !listening.IsWildcard())
        {
            return listening;
        }

        if (host is not null && new IPEndPoint(host, listening.Port) is var derived && listening.Covers(derived))
        {
            return derived;
        }

        _settings.Report($"{section}:Address", $"stands for every interface; set {key} to the address that others use to reach this node");
        return null;
    }

    /// <param name="missing">The settings that a reachable address needs, with null for each that is given.</param>
    private void CheckReach(string key, IPEndPoint? address, string?[] missing, string alternative = "")
    {
        var needed = string.Join(" and ", missing.OfType<string>());
        if (address is not null && !IPAddress.IsLoopback(address.Address) && needed.Length > 0)
        {
            _settings.Report(key, $"is not a loopback address, so others can reach it: this requires {needed}{alternative}");
        }
    }

    private void CheckApart(string key, IPEndPoint? address, IPEndPoint?[] others, string problem = InUse)
    {
        if (Array.Exists(others, other => Overlap(address, other)))
        {
            _settings.Report(key, problem);
        }
    }

    private static bool Overlap(IPEndPoint? one, IPEndPoint? other) =>
        one is not null && other is not null && (one.Covers(other) || other.Covers(one));
}
