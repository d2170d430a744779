namespace Coterie.Host.Network.Tls;

/// <summary>Whether clients may or must use TLS.</summary>
public enum ClientTls
{
    Off,

    /// <summary>Both TLS and plaintext are accepted on the same port.</summary>
    Optional,
    Required,
}

/// <summary>
/// The TLS mode between nodes. A running cluster moves through the modes in order, node by node; all nodes must reach one mode before any
/// moves to the next.
/// </summary>
public enum PeerTls
{
    Off,

    /// <summary>Incoming connections may use TLS; outgoing ones do not.</summary>
    Accepted,

    /// <summary>Outgoing connections use TLS; incoming ones may still be plaintext.</summary>
    Offered,
    Required,
}

/// <summary>Which connections use TLS, and with which certificate files.</summary>
/// <param name="Files">The certificate files, or null if TLS is off.</param>
public sealed record TlsOptions(ClientTls Clients, bool NeedsClientCertificate, PeerTls Peers, CertificateFiles? Files)
{
    /// <summary>How long before a certificate expires operators are warned.</summary>
    public static TimeSpan WarnsBefore { get; } = TimeSpan.FromDays(30);

    public static TlsOptions None { get; } = new(ClientTls.Off, false, PeerTls.Off, null);
}

/// <summary>The paths of a node's TLS files. The certificate is PEM, or PKCS#12 if there is no separate key file.</summary>
/// <param name="Certificate">The node's certificate and any intermediate certificates.</param>
/// <param name="Authorities">The authorities that issue node and user certificates: one, or two during a rotation.</param>
/// <param name="PasswordFile">The file whose first line is the password of the PKCS#12 file or encrypted key.</param>
public sealed record CertificateFiles(string Certificate, string? Key, string Authorities, string? PasswordFile)
{
    /// <summary>The file that lists revoked certificates, or null if there is none.</summary>
    public string? Revoked { get; init; }
}
