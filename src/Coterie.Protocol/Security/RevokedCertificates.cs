using System.Collections.Frozen;
using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Coterie.Clients.Cql;

/// <summary>Revoked certificates, listed as one SHA-256 certificate or public key fingerprint per line. # starts a comment.</summary>
public sealed class RevokedCertificates
{
    /// <summary>The orders of the curves P-256, P-384 and P-521 (FIPS 186-4, D.1.2).</summary>
    private static readonly BigInteger[] CurveOrders = Array.ConvertAll(
        [
            "00FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551",
            "00FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFC7634D81F4372DDF581A0DB248B0A77AECEC196ACCC52973",
            "01FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFA51868783BF2F966B7FCC0148F709A5D03BB5C9B8899C47AEBB6FB71E91386409",
        ],
        static order => new BigInteger(Convert.FromHexString(order), isBigEndian: true));

    private readonly FrozenSet<string> _fingerprints;

    private RevokedCertificates(FrozenSet<string> fingerprints) => _fingerprints = fingerprints;

    /// <exception cref="IOException">The file is unreadable or has a bad line, which could hide a revocation.</exception>
    public static RevokedCertificates Load(string file)
    {
        var fingerprints = new List<string>();
        foreach (var (index, line) in File.ReadLines(file).Index())
        {
            // Colons between the bytes, as other tools print them, are optional.
            var fingerprint = line.Split('#')[0].Replace(":", "", StringComparison.Ordinal).Trim();
            if (fingerprint.Length == 2 * SHA256.HashSizeInBytes && fingerprint.All(char.IsAsciiHexDigit))
            {
                fingerprints.Add(fingerprint);
            }
            else if (fingerprint.Length > 0)
            {
                throw new IOException($"{file}: line {index + 1} is not the SHA-256 fingerprint of a certificate");
            }
        }

        return new RevokedCertificates(fingerprints.ToFrozenSet(StringComparer.OrdinalIgnoreCase));
    }

    public static string FingerprintOf(X509Certificate2 certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);

    /// <summary>The SHA-256 hash of the SubjectPublicKeyInfo, which cannot be changed without the authority's key.</summary>
    public static string KeyFingerprintOf(X509Certificate2 certificate) => Convert.ToHexString(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));

    public bool Has(X509Certificate2 certificate) =>
        _fingerprints.Count > 0 && (_fingerprints.Contains(KeyFingerprintOf(certificate)) || FormsOf(certificate).Any(form => _fingerprints.Contains(Convert.ToHexString(SHA256.HashData(form)))));

    /// <summary>
    /// Returns the certificate as presented, and each encoding in which its authority may have issued it. Anyone can change the unsigned
    /// part: the encoding, and an ECDSA signature (r, s) into (r, n - s).
    /// </summary>
    private static List<byte[]> FormsOf(X509Certificate2 certificate)
    {
        List<byte[]> forms = [certificate.RawData];
        try
        {
            var outer = new AsnReader(certificate.RawData, AsnEncodingRules.BER).ReadSequence();
            var signed = outer.ReadEncodedValue();
            outer.ReadEncodedValue();
            var signature = outer.ReadBitString(out _);
            forms.Add(Encode(signed, signature));
            var pair = new AsnReader(signature, AsnEncodingRules.BER).ReadSequence();
            var (r, s) = (pair.ReadInteger(), pair.ReadInteger());
            forms.AddRange(CurveOrders.Select(order => Encode(signed, Signature(r, order - s))));
        }
        catch (AsnContentException)
        {
            // Not ECDSA: the signature has no second form.
        }

        return forms;
    }

    private static byte[] Signature(BigInteger r, BigInteger s)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(r);
            writer.WriteInteger(s);
        }

        return writer.Encode();
    }

    /// <summary>Encodes a certificate (RFC 5280, 4.1). The algorithm is copied from the signed part's first sequence.</summary>
    private static byte[] Encode(ReadOnlyMemory<byte> signed, byte[] signature)
    {
        var fields = new AsnReader(signed, AsnEncodingRules.BER).ReadSequence();
        while (fields.PeekTag() != Asn1Tag.Sequence)
        {
            fields.ReadEncodedValue();
        }

        var writer = new AsnWriter(AsnEncodingRules.BER);
        using (writer.PushSequence())
        {
            writer.WriteEncodedValue(signed.Span);
            writer.WriteEncodedValue(fields.ReadEncodedValue().Span);
            writer.WriteBitString(signature);
        }

        return writer.Encode();
    }
}
