using System.Collections.Immutable;
using System.Net;
using Coterie.Dynamo;
using Coterie.Dynamo.Signing;
using Coterie.Host.Access;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Dynamo;

/// <summary>Authenticates signed requests against this node's copy of the roles, without contacting other nodes.</summary>
internal sealed class SignatureGate(Func<ClusterMetadata> metadata, KeyFile keyFile, SignatureLog log, TimeProvider time)
{
    private volatile Known? _known;

    /// <summary>Runs all checks that do not need the body, so that bodies from unknown callers use no memory.</summary>
    /// <exception cref="DynamoException">The request is rejected.</exception>
    public SignatureClaim CheckHeaders(HttpRequest request, IPEndPoint from)
    {
        Signer? signer = null;
        try
        {
            var claim = SignatureClaim.Read(name => request.Headers[name]);
            signer = Signers().GetValueOrDefault(claim.KeyId);
            if (signer is not { Role.CanLogin: true })
            {
                throw SignatureErrors.UnknownKey();
            }

            claim.CheckScope(time.GetUtcNow());
            return claim;
        }
        catch (DynamoException refusal)
        {
            log.Refused(from, signer, refusal);
            throw;
        }
    }

    /// <exception cref="DynamoException">The request is rejected.</exception>
    public Login Admit(SignatureClaim claim, HttpRequest request, IPEndPoint from, ReadOnlySpan<byte> body)
    {
        // Look the key up again, because it may have been revoked while the body was arriving.
        var signer = Signers().GetValueOrDefault(claim.KeyId);
        if (signer is not { Role.CanLogin: true })
        {
            throw Refused(from, signer, SignatureErrors.UnknownKey());
        }

        var kept = signer.DerivedFor(claim.Scope);
        var key = kept ?? new SigningKey(keyFile.Open(signer.Key) ?? throw Refused(from, signer, CannotOpen()), claim.Scope);
        if (!key.HasSigned(claim, CanonicalRequest.Of(claim, request.Method, request.Path.ToUriComponent(), request.QueryString.Value ?? "", name => request.Headers[name], body)))
        {
            throw Refused(from, signer, SignatureErrors.Mismatch());
        }

        if (kept is null)
        {
            signer.Keep(key);
        }

        log.Admitted(from, signer);
        return signer.Login;
    }

    /// <summary>Logs an error if this node has the wrong key file, before any client is affected.</summary>
    public void CheckKeyFile()
    {
        if (Signers().Values.Any(signer => signer.Key.SealedBy != keyFile.Fingerprint))
        {
            log.OtherKeyFile();
        }
    }

    /// <summary>Creates the error for a wrong key file. It is a server error, so that the client can retry and reach another node.</summary>
    private static DynamoException CannotOpen() => DynamoException.Internal($"This node cannot check the signature: its {KeyFile.Setting} is not the one that sealed the access key");

    private DynamoException Refused(IPEndPoint from, Signer? signer, DynamoException refusal)
    {
        log.Refused(from, signer, refusal);
        return refusal;
    }

    private Dictionary<string, Signer> Signers()
    {
        var (known, roles) = (_known, metadata().Roles);
        if (known is null || !ReferenceEquals(known.Roles, roles))
        {
            _known = known = new Known(roles, Signer.AllOf(roles));
        }

        return known.Signers;
    }

    private sealed record Known(ImmutableSortedDictionary<string, Role> Roles, Dictionary<string, Signer> Signers);
}
