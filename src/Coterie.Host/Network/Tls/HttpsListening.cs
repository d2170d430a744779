using Coterie.Clients.Cql;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Coterie.Host.Network.Tls;

/// <summary>Configures a Kestrel listener for HTTPS with the node's certificate.</summary>
internal static class HttpsListening
{
    /// <param name="acceptsUserCertificates">Whether a client may present a user certificate. Any other certificate ends the connection.</param>
    public static void Serve(this NodeCertificates certificates, ListenOptions listen, bool acceptsUserCertificates = false) => listen.UseHttps(new HttpsConnectionAdapterOptions
    {
        ClientCertificateMode = acceptsUserCertificates ? ClientCertificateMode.AllowCertificate : ClientCertificateMode.NoCertificate,
        ClientCertificateValidation = (certificate, chain, errors) => certificates.Current.Trust.Problem(certificate, chain, errors, CertificateTrust.ClientAuthOid) is null,

        // Evaluated per connection, so that new connections use a renewed certificate.
        ServerCertificateSelector = (_, _) => certificates.Current.Own.TargetCertificate,
        OnAuthenticate = (_, tls) =>
        {
            (tls.ServerCertificateSelectionCallback, tls.ServerCertificateContext) = (null, certificates.Current.Own);
            tls.CertificateChainPolicy = CertificateTrust.SystemPolicy;
        },
    }).Use(next => async connection =>
    {
        using var watch = certificates.Watch(connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } user ? [user.RawData] : [], connection.Abort);
        await next(connection);
    });
}
