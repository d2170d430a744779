using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;

namespace Coterie.Host.Certificates;

/// <summary>Creates a cluster's own certificate authority and the certificates of its nodes and users. The extended key usage distinguishes the two kinds: a
/// node certificate allows server and client authentication, and a user certificate allows only client authentication.</summary>
public sealed class CertificateMaker(TimeProvider time)
{
    private static readonly TimeSpan ClockSkewAllowance = TimeSpan.FromHours(1);

    /// <summary>Creates a certificate authority with its private key. That key's holder can issue node certificates.</summary>
    public X509Certificate2 MakeAuthority(string name, TimeSpan lasts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(NameOf(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var now = time.GetUtcNow();
        return request.CreateSelfSigned(now - ClockSkewAllowance, now + lasts);
    }

    /// <param name="hosts">All addresses and host names by which the node is reached.</param>
    public X509Certificate2 MakeNode(X509Certificate2 authority, IReadOnlyList<string> hosts, TimeSpan lasts) =>
        Make(authority, hosts[0], hosts, lasts, CertificateTrust.ServerAuthOid, CertificateTrust.ClientAuthOid);

    public X509Certificate2 MakeUser(X509Certificate2 authority, string name, TimeSpan lasts) => Make(authority, name, [], lasts, CertificateTrust.ClientAuthOid);

    private static X500DistinguishedName NameOf(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name);
        return builder.Build();
    }

    private X509Certificate2 Make(X509Certificate2 authority, string name, IReadOnlyList<string> hosts, TimeSpan lasts, params string[] usages)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(NameOf(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. usages.Select(static usage => new Oid(usage))], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        if (hosts.Count > 0)
        {
            var names = new SubjectAlternativeNameBuilder();
            foreach (var host in hosts)
            {
                if (IPAddress.TryParse(host, out var address))
                {
                    names.AddIpAddress(address);
                }
                else
                {
                    names.AddDnsName(host);
                }
            }

            request.CertificateExtensions.Add(names.Build());
        }

        // Limit the certificate's validity period to the authority's, outside which the certificate would not be trusted.
        var now = time.GetUtcNow();
        var (from, until) = (now - ClockSkewAllowance, now + lasts);
        using var made = request.Create(
            authority, from < authority.NotBefore ? authority.NotBefore : from,
            until > authority.NotAfter ? authority.NotAfter : until, RandomNumberGenerator.GetBytes(16));
        return made.CopyWithPrivateKey(key);
    }
}
