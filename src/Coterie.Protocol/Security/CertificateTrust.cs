using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

// Released signatures of Coterie.Host name this namespace.
namespace Coterie.Clients.Cql;

/// <summary>Trusts only the given authorities, not the system's. Trusting two at once allows an authority to be rotated.</summary>
/// <param name="revoked">Null if no certificate is revoked.</param>
public sealed class CertificateTrust(X509Certificate2Collection authorities, RevokedCertificates? revoked = null)
{
    /// <summary>Extended key usages (RFC 5280, 4.2.1.12). A node's certificate needs both, a user's only the client usage.</summary>
    public const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";

    public const string ClientAuthOid = "1.3.6.1.5.5.7.3.2";

    /// <summary>The policy for all chain validation, including the system's own first pass. It never uses the network.</summary>
    public static X509ChainPolicy SystemPolicy => new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    /// <exception cref="IOException">The file contains no certificate.</exception>
    public static CertificateTrust Load(string file, RevokedCertificates? revoked = null)
    {
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPemFile(file);
        }
        catch (CryptographicException e)
        {
            throw new IOException($"{file}: {e.Message}", e);
        }

        return authorities.Count > 0 ? new CertificateTrust(authorities, revoked) : throw new IOException($"{file} has no certificate");
    }

    /// <summary>Returns the reason why the peer's certificate is not trusted, or null if it is trusted.</summary>
    /// <param name="presented">The chain that the peer sent with its certificate.</param>
    /// <param name="errors">The system's validation errors. Only a name mismatch counts.</param>
    /// <param name="usages">The extended key usages that the certificate must have.</param>
    public string? Problem(X509Certificate? certificate, X509Chain? presented, SslPolicyErrors errors, params IEnumerable<string> usages)
    {
        if (certificate is not X509Certificate2 shown)
        {
            return "no certificate was presented";
        }

        if ((errors & SslPolicyErrors.RemoteCertificateNameMismatch) != 0)
        {
            return $"the certificate belongs to someone else: {shown.Subject}";
        }

        return Problem(shown, presented?.ChainElements.Select(static sent => sent.Certificate) ?? [], usages);
    }

    /// <summary>Validates a certificate outside a handshake. Returns why it is not trusted, or null if it is.</summary>
    /// <param name="sent">The intermediate certificates that are sent with it.</param>
    public string? Problem(X509Certificate2 shown, IEnumerable<X509Certificate2> sent, params IEnumerable<string> usages)
    {
        foreach (var usage in usages)
        {
            using var chain = Chain(sent, authorities);
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid(usage));
            if (!chain.Build(shown))
            {
                return $"{shown.Subject}: {string.Join("; ", chain.ChainStatus.Select(static status => status.StatusInformation.Trim()).Distinct(StringComparer.Ordinal))}";
            }

            if (chain.ChainElements.FirstOrDefault(element => IsRevoked(element.Certificate)) is { } element)
            {
                return $"the certificate is revoked: {element.Certificate.Subject}";
            }
        }

        return null;
    }

    public bool IsRevoked(X509Certificate2 certificate) => revoked?.Has(certificate) == true;

    /// <summary>The certificate in the chain that expires first, and its expiry time. After that the chain is not trusted.</summary>
    /// <param name="sent">The intermediate certificates that are sent with it.</param>
    public (string Subject, DateTimeOffset At) FirstExpiry(X509Certificate2 certificate, IEnumerable<X509Certificate2> sent)
    {
        // If an authority was renewed with the same key, use its certificate that expires last.
        using var chain = Chain(sent, authorities.GroupBy(static one => (one.Subject, one.GetPublicKeyString())).Select(static same => same.MaxBy(static one => one.NotAfter)!));
        chain.Build(certificate);
        var first = chain.ChainElements.Select(static element => element.Certificate).Prepend(certificate).MinBy(static one => one.NotAfter)!;
        return (first.Subject, first.NotAfter);
    }

    private static X509Chain Chain(IEnumerable<X509Certificate2> sent, IEnumerable<X509Certificate2> roots)
    {
        var chain = new X509Chain { ChainPolicy = SystemPolicy };
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots.ToArray());
        chain.ChainPolicy.ExtraStore.AddRange(sent.ToArray());
        return chain;
    }
}
