using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Network.Tls;

namespace Coterie.Host.Configuration;

/// <summary>Reads the TLS settings and loads the files that they name, so that unusable files are found before startup.</summary>
internal static class TlsSettings
{
    private const string AnyUsage = "2.5.29.37.0";

    public static TlsOptions Read(SettingReader settings, IPEndPoint? cql, IPEndPoint? peer, PeerLists lists)
    {
        var clients = settings.Choice("Cql:Tls", ClientTls.Off);
        var needsCertificate = settings.Boolean("Cql:ClientCertificates", false);
        var peers = settings.Choice("Peer:Tls", PeerTls.Off);
        var certificate = settings.Text("Tls:Certificate", "");
        var key = settings.Text("Tls:Key", "");
        var authorities = settings.Text("Tls:Authorities", "");
        var password = settings.Text("Tls:PasswordFile", "");
        var revoked = settings.Text("Tls:Revoked", "");
        if (needsCertificate && clients != ClientTls.Required)
        {
            settings.Report("Cql:ClientCertificates", "requires Cql:Tls=Required: without TLS a client cannot present a certificate");
        }

        if (clients == ClientTls.Off && peers == PeerTls.Off)
        {
            return TlsOptions.None;
        }

        if (certificate.Length == 0 || authorities.Length == 0)
        {
            settings.Report(
                certificate.Length == 0 ? "Tls:Certificate" : "Tls:Authorities",
                "is missing: TLS needs this node's certificate and those of the trusted authorities ('coterie cert' creates both)");
            return TlsOptions.None;
        }

        var files = new CertificateFiles(certificate, key.Length > 0 ? key : null, authorities, password.Length > 0 ? password : null) { Revoked = revoked.Length > 0 ? revoked : null };
        var options = new TlsOptions(clients, needsCertificate, peers, files);
        if (CanBeRead("Tls:Authorities", () => CertificateTrust.Load(authorities)) & CanBeRead("Tls:Revoked", () => files.Revoked is null ? null : RevokedCertificates.Load(files.Revoked)))
        {
            CanBeRead("Tls:Certificate", () =>
            {
                var loaded = NodeCertificates.Load(files);
                Check(settings, options, loaded, cql, peer, lists);
                return loaded;
            });
        }

        return options;

        bool CanBeRead(string key, Func<object?> read)
        {
            try
            {
                read();
                return true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                settings.Report(key, $"cannot be used: {e.Message}");
                return false;
            }
        }
    }

    /// <summary>Checks whether peers and clients will trust this node's certificate. It is an error only if no peer could ever accept the certificate. Other
    /// problems are warnings, because they may be harmless: clocks may be wrong during boot, new files load without a restart, clients may skip name checks,
    /// peers may trust other authorities, and peers can connect without TLS unless it is required.</summary>
    private static void Check(SettingReader settings, TlsOptions options, NodeCertificates.Loaded loaded, IPEndPoint? cql, IPEndPoint? peer, PeerLists lists)
    {
        const string Key = "Tls:Certificate";
        var own = loaded.Own.TargetCertificate;
        string[] usages = options.Peers == PeerTls.Off ? [CertificateTrust.ServerAuthOid] : [CertificateTrust.ServerAuthOid, CertificateTrust.ClientAuthOid];
        if (!Array.TrueForAll(usages, usage => IsFor(own, usage)))
        {
            var isUseless = options.Peers == PeerTls.Required && lists.HasOthers;
            Action<string, string> tell = isUseless ? settings.Report : settings.Doubt;
            tell(Key, $"is not a node certificate: it is for {(IsFor(own, CertificateTrust.ServerAuthOid) ? "servers only" : "a user")}, "
                + "and is refused where a node certificate is needed ('coterie cert node' creates one)");
        }
        else if (TimeProvider.System.GetUtcNow() is var now && (now >= loaded.FirstEnd.At || now < own.NotBefore))
        {
            settings.Doubt(Key, now < own.NotBefore
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"is not valid until {own.NotBefore.ToUniversalTime():u}: check this machine's clock, which says {now:u}")
                : string.Create(CultureInfo.InvariantCulture, $"will not be trusted: the certificate of {loaded.FirstEnd.Subject} expired at {loaded.FirstEnd.At.ToUniversalTime():u}"));
        }
        else if ((options.Peers != PeerTls.Off || settings.IsGiven("Console:Address")) && loaded.Trust.Problem(own, loaded.Own.IntermediateCertificates, usages) is { } problem)
        {
            // Skipped if only clients use TLS. Clients choose their own authorities, which need not be among the node's Tls:Authorities.
            settings.Doubt(Key, $"will not be trusted by nodes with the same Tls:Authorities and Tls:Revoked: {problem}");
        }

        var strange = new List<string>();
        if (cql is not null && options.Clients != ClientTls.Off && !own.MatchesHostname(cql.Address.ToString())
            && !own.MatchesHostname(CqlHost(settings, lists) ?? cql.Address.ToString()))
        {
            strange.Add($"{cql.Address} (Cql:Address)");
        }

        if (peer is not null && options.Peers != PeerTls.Off && !own.MatchesHostname(peer.Address.ToString())
            && !own.MatchesHostname(lists.Name?.Host ?? peer.Address.ToString()))
        {
            strange.Add($"{peer.Address} (Peer:Address)");
        }

        if (strange.Count > 0)
        {
            settings.Doubt(Key, $"is not valid for {string.Join(" and ", strange)}: clients that check host names will refuse it there");
        }
    }

    /// <summary>The host that is advertised to clients, as it was configured.</summary>
    private static string? CqlHost(SettingReader settings, PeerLists lists)
    {
        var host = AddressName.Parse(settings.Text("Cql:Advertise", settings.Text("Cql:Address", "")))?.Host;
        return host is "0.0.0.0" or "::" ? lists.Name?.Host : host;
    }

    /// <summary>Whether the certificate allows this usage. A certificate without the extended key usage extension allows every usage.</summary>
    private static bool IsFor(X509Certificate2 certificate, string usage) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } named || named.EnhancedKeyUsages.Cast<Oid>().Any(one => one.Value == usage || one.Value == AnyUsage);
}
