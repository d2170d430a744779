using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;

namespace Coterie.Dynamo.Signing;

/// <summary>The SigV4 signature fields in a request's headers. They are parsed before the body arrives, and not yet verified.</summary>
/// <param name="Scope">The day, region and service of the signing key: <c>20150830/us-east-1/dynamodb/aws4_request</c>.</param>
/// <param name="Headers">The lower-case names of the signed headers.</param>
public sealed record SignatureClaim(string KeyId, string Scope, DateTimeOffset SignedAt, ImmutableArray<string> Headers, ImmutableArray<byte> Signature)
{
    internal const string Algorithm = "AWS4-HMAC-SHA256";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const int HeaderLengthMax = 2_048;
    private const int SignatureBytes = 32;

    /// <summary>The maximum clock skew between client and node, and so how long a captured request can be replayed.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(15);
    private static readonly string[] TimeFormats = [TimeFormat, "r", "ddd, dd MMM yyyy HH:mm:ss zzz"];

    /// <param name="header">Returns a header's value by lower-case name, or null if it is absent.</param>
    /// <exception cref="DynamoException">The request has no SigV4 signature.</exception>
    public static SignatureClaim Read(Func<string, string?> header)
    {
        if (header("authorization") is not { Length: > 0 } text)
        {
            throw SignatureErrors.Missing();
        }

        if (text.Length > HeaderLengthMax || !text.StartsWith(Algorithm + " ", StringComparison.Ordinal))
        {
            throw SignatureErrors.Incomplete($"Authorization header must begin with {Algorithm}, and have at most {HeaderLengthMax} characters");
        }

        var parts = text[Algorithm.Length..].Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        var (credential, names, hex) = (Part(parts, "Credential="), Part(parts, "SignedHeaders=").Split(';'), Part(parts, "Signature="));
        if (credential.Split('/') is not [var keyId, _, _, _, "aws4_request"])
        {
            throw SignatureErrors.Incomplete("Credential must have exactly 5 slash-delimited elements: keyid/date/region/service/aws4_request");
        }

        // The target must be signed, or an attacker could turn a signed GetItem into a DeleteItem.
        if (!names.Contains("host") || (header("x-amz-target") is not null && !names.Contains("x-amz-target")) || names.Distinct().Count() < names.Length)
        {
            throw SignatureErrors.Incomplete("'SignedHeaders' must name 'host' and 'x-amz-target', and no header twice");
        }

        if (!DateTimeOffset.TryParseExact(header("x-amz-date") ?? header("date"), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var signedAt))
        {
            throw SignatureErrors.Incomplete("Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header, such as 20150830T123600Z");
        }

        var signature = new byte[SignatureBytes];
        return hex.Length == 2 * SignatureBytes && Convert.FromHexString(hex, signature, out _, out _) == OperationStatus.Done
            ? new SignatureClaim(keyId, credential[(keyId.Length + 1)..], signedAt, [.. names], [.. signature])
            : throw SignatureErrors.Mismatch();
    }

    /// <summary>The region in an Authorization header, whether or not its signature is checked; null if it names none.</summary>
    public static string? RegionIn(string authorization) =>
        authorization.Length <= HeaderLengthMax && authorization.Split('/') is [_, _, { Length: > 0 } region, _, ..]
            && region.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_') ? region : null;

    /// <summary>Checks the signature's time and service, not its region. Keep the time errors' wording: SDKs parse it to correct their clocks.</summary>
    /// <exception cref="DynamoException">The signature is for another time or service.</exception>
    public void CheckScope(DateTimeOffset now)
    {
        if (now - SignedAt > SkewMax)
        {
            throw SignatureErrors.Invalid($"Signature expired: {TextOf(SignedAt)} is now earlier than {TextOf(now - SkewMax)} ({TextOf(now)} - {SkewMax.Minutes} min.)");
        }

        if (SignedAt - now > SkewMax)
        {
            throw SignatureErrors.Invalid($"Signature not yet current: {TextOf(SignedAt)} is still later than {TextOf(now + SkewMax)} ({TextOf(now)} + {SkewMax.Minutes} min.)");
        }

        if (!Scope.StartsWith(SignedAt.UtcDateTime.ToString("yyyyMMdd'/'", CultureInfo.InvariantCulture), StringComparison.Ordinal))
        {
            throw SignatureErrors.Invalid("Date in Credential scope does not match the date of the request");
        }

        if (!Scope.EndsWith("/dynamodb/aws4_request", StringComparison.Ordinal))
        {
            throw SignatureErrors.Invalid("Credential should be scoped to correct service: 'dynamodb'");
        }
    }

    internal static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static string Part(string[] parts, string start) => Array.FindAll(parts, part => part.StartsWith(start, StringComparison.Ordinal)) is [var only]
        ? only[start.Length..]
        : throw SignatureErrors.Incomplete($"Authorization header requires one '{start[..^1]}' parameter");
}
