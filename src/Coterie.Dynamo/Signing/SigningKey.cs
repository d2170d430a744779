using System.Security.Cryptography;
using System.Text;

namespace Coterie.Dynamo.Signing;

/// <summary>A SigV4 signing key, derived from a secret for one day and one region.</summary>
public sealed class SigningKey
{
    private readonly byte[] _key;

    public SigningKey(string secret, string scope)
    {
        Scope = scope;
        _key = scope.Split('/').Aggregate(Encoding.UTF8.GetBytes($"AWS4{secret}"), static (key, part) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part)));
    }

    public string Scope { get; }

    /// <summary>Verifies the signature in constant time, so that it cannot be guessed byte by byte.</summary>
    public bool HasSigned(SignatureClaim claim, string canonicalRequest)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonicalRequest)));
        var signed = $"{SignatureClaim.Algorithm}\n{SignatureClaim.TextOf(claim.SignedAt)}\n{claim.Scope}\n{hash}";
        return CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(signed)), claim.Signature.AsSpan());
    }
}
