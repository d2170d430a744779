using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Coterie.Clients.Cql;

/// <summary>Whose certificates are believed: those of these authorities, and no others that the system may know. Two can be trusted at once, so that a new one can follow the old.</summary>
/// <param name="revoked">Null: none is.</param>
public sealed class CertificateTrust(X509Certificate2Collection authorities, RevokedCertificates? revoked = null)
{
    /// <summary>What a certificate must be for (RFC 5280, 4.2.1.12): a node's is for both, a user's for the second alone.</summary>
    public const string OfServers = "1.3.6.1.5.5.7.3.1";

    public const string OfClients = "1.3.6.1.5.5.7.3.2";

    /// <summary>For each look at a certificate, the first of which the system takes by itself: it asks nobody for anything, whatever address a certificate names.</summary>
    public static X509ChainPolicy SystemPolicy => new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    /// <exception cref="IOException">There is none in the file.</exception>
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

    /// <summary>Why what the other side has shown is not believed; null: it is.</summary>
    /// <param name="presented">With what it sent along.</param>
    /// <param name="errors">What the system says of it; only whether it has the right name counts.</param>
    /// <param name="usages">What it must be for.</param>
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

    /// <summary>The same of a certificate that nobody has shown yet.</summary>
    /// <param name="sent">What is sent along with it.</param>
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

    /// <summary>What ends first of a certificate and those that it is believed for: then it is believed no more.</summary>
    /// <param name="sent">What is sent along with it.</param>
    public (string Subject, DateTimeOffset At) FirstEnd(X509Certificate2 certificate, IEnumerable<X509Certificate2> sent)
    {
        // Of an authority that was renewed with its key the last counts.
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
