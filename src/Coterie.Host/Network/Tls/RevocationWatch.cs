using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;

namespace Coterie.Host.Network.Tls;

/// <summary>Closes one connection as soon as a certificate in the other side's chain is revoked.</summary>
internal sealed class RevocationWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ITimer _timer;
    private CertificateTrust? _checked;

    /// <param name="chain">The encoded certificates of the other side and its issuers.</param>
    public RevocationWatch(NodeCertificates certificates, IReadOnlyList<byte[]> chain, Action close, TimeProvider time) =>
        _timer = time.CreateTimer(_ => CloseIfRevoked(certificates.Current.Trust, chain, close), null, Interval, Interval);

    public void Dispose() => _timer.Dispose();

    private void CloseIfRevoked(CertificateTrust trust, IReadOnlyList<byte[]> chain, Action close)
    {
        foreach (var encoded in Interlocked.Exchange(ref _checked, trust) == trust ? [] : chain)
        {
            using var certificate = X509CertificateLoader.LoadCertificate(encoded);
            if (trust.IsRevoked(certificate))
            {
                close();
                return;
            }
        }
    }
}
