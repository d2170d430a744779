using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Coterie.Protocol;

/// <summary>Loads a certificate and its private key from PEM files, for either side of a TLS connection.</summary>
public static class PemCertificate
{
    /// <param name="key">Null if the certificate's file also has the key.</param>
    /// <param name="password">Null if the key is not encrypted.</param>
    /// <exception cref="CryptographicException">A file is malformed, or the key or the password does not match.</exception>
    public static X509Certificate2 Load(string certificate, string? key, string? password = null)
    {
        using var read = Read(certificate, key, password);

        // Reload the certificate as PKCS#12, which puts its key into the system's key store. A key from PEM is ephemeral, and TLS on
        // Windows cannot use an ephemeral key.
        return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), password: null);
    }

    private static X509Certificate2 Read(string certificate, string? key, string? password)
    {
        try
        {
            return password is null
                ? X509Certificate2.CreateFromPemFile(certificate, key)
                : X509Certificate2.CreateFromEncryptedPemFile(certificate, password, key);
        }
        catch (ArgumentException e)
        {
            // .NET reports another certificate's elliptic-curve key in this way.
            throw new CryptographicException($"the key in {key ?? certificate} does not belong to this certificate", e);
        }
    }
}
