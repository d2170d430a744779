using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Network.Tls;

namespace Coterie.Host.Configuration;

/// <summary>The keys of TLS, which are read with the files that they name: what cannot be used is known before the node starts.</summary>
internal static class TlsSettings
{
    private const string AnyUsage = "2.5.29.37.0";

    /// <param name="isAlone">There are no other nodes that would have to believe this one.</param>
    public static TlsOptions Read(SettingReader settings, IPEndPoint? cql, IPEndPoint? peer, bool isAlone)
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
            settings.Report(certificate.Length == 0 ? "Tls:Certificate" : "Tls:Authorities", "is missing: TLS needs this node's certificate and those of the trusted authorities ('coterie cert' creates both)");
            return TlsOptions.None;
        }

        var files = new CertificateFiles(certificate, key.Length > 0 ? key : null, authorities, password.Length > 0 ? password : null) { Revoked = revoked.Length > 0 ? revoked : null };
        var options = new TlsOptions(clients, needsCertificate, peers, files);
        if (CanBeRead("Tls:Authorities", () => CertificateTrust.Load(authorities)) & CanBeRead("Tls:Revoked", () => files.Revoked is null ? null : RevokedCertificates.Load(files.Revoked)))
        {
            CanBeRead("Tls:Certificate", () =>
            {
                var loaded = NodeCertificates.Load(files);
                Check(settings, options, loaded, cql, peer, isAlone);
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

    /// <summary>
    /// Whether others will believe this node. Refused is only what no other node can ever take. The rest is a doubt: clocks may be wrong while a machine starts, new files count without a restart, clients may not look at names,
    /// other nodes may know an authority that this one does not, and while TLS is not required they come without.
    /// </summary>
    private static void Check(SettingReader settings, TlsOptions options, NodeCertificates.Loaded loaded, IPEndPoint? cql, IPEndPoint? peer, bool isAlone)
    {
        const string Key = "Tls:Certificate";
        var own = loaded.Own.TargetCertificate;
        string[] usages = options.Peers == PeerTls.Off ? [CertificateTrust.OfServers] : [CertificateTrust.OfServers, CertificateTrust.OfClients];
        if (!Array.TrueForAll(usages, usage => IsFor(own, usage)))
        {
            var isUseless = options.Peers == PeerTls.Required && !isAlone;
            Action<string, string> tell = isUseless ? settings.Report : settings.Doubt;
            tell(Key, $"is not a node certificate: it is for {(IsFor(own, CertificateTrust.OfServers) ? "servers only" : "a user")}, and is refused where a node certificate is needed ('coterie cert node' creates one)");
        }
        else if (TimeProvider.System.GetUtcNow() is var now && (now >= loaded.FirstEnd.At || now < own.NotBefore))
        {
            settings.Doubt(Key, now < own.NotBefore
                ? string.Create(CultureInfo.InvariantCulture, $"is not valid until {own.NotBefore.ToUniversalTime():u}: it will not be trusted before then")
                : string.Create(CultureInfo.InvariantCulture, $"will not be trusted: the certificate of {loaded.FirstEnd.Subject} expired at {loaded.FirstEnd.At.ToUniversalTime():u}"));
        }
        else if ((options.Peers != PeerTls.Off || settings.IsGiven("Console:Address")) && loaded.Trust.Problem(own, loaded.Own.IntermediateCertificates, usages) is { } problem)
        {
            // Whom clients believe is for them to say: a public authority need not be among those that make users.
            settings.Doubt(Key, $"will not be trusted by nodes with the same Tls:Authorities and Tls:Revoked: {problem}");
        }

        var strange = new List<string>();
        if (cql is not null && options.Clients != ClientTls.Off && !own.MatchesHostname(cql.Address.ToString()) && !own.MatchesHostname(AddressName.Parse(settings.Text("Cql:Address", ""))?.Host ?? ""))
        {
            strange.Add($"{cql.Address} (Cql:Address)");
        }

        // Nodes go to each other by IP address, whatever names they were given.
        if (peer is not null && options.Peers != PeerTls.Off && !own.MatchesHostname(peer.Address.ToString()))
        {
            strange.Add($"{peer.Address} (Peer:Address)");
        }

        if (strange.Count > 0)
        {
            settings.Doubt(Key, $"is not valid for {string.Join(" and ", strange)}: clients that check host names will refuse it there");
        }
    }

    /// <summary>One that names no purpose is for all.</summary>
    private static bool IsFor(X509Certificate2 certificate, string usage) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } named || named.EnhancedKeyUsages.Cast<Oid>().Any(one => one.Value == usage || one.Value == AnyUsage);
}
