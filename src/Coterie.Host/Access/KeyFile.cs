using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Metadata.Access;

namespace Coterie.Host.Access;

/// <summary>The AES-256-GCM key that encrypts access key secrets. Every node reads the same key from a file, and never stores or sends that key.</summary>
public sealed class KeyFile
{
    /// <summary>The setting that names the file.</summary>
    public const string Setting = "DynamoDb:KeyFile";

    internal const string HowToMake = "make one with 'coterie access-key key-file FILE', and give every node a copy";

    private const int KeyBytes = 32;
    private const int FileBytesMax = 1_024;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly byte[] _key;

    private KeyFile(byte[] key)
    {
        _key = HKDF.Expand(HashAlgorithmName.SHA256, key, KeyBytes, "seal"u8.ToArray());
        Fingerprint = BinaryPrimitives.ReadInt64BigEndian(HKDF.Expand(HashAlgorithmName.SHA256, key, sizeof(long), "fingerprint"u8.ToArray()));
    }

    /// <summary>Identifies the key file without revealing anything about its key.</summary>
    internal long Fingerprint { get; }

    /// <exception cref="IOException">The file already exists or cannot be created.</exception>
    public static void Create(string path) =>
        PrivateFile.Write(path, $"{RandomNumberGenerator.GetHexString(2 * KeyBytes, lowercase: true)}\n");

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="FormatException">The file is not a key file.</exception>
    internal static KeyFile Read(string path)
    {
        using var file = File.OpenRead(path);
        var bytes = new byte[FileBytesMax];
        var text = Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)).Trim();
        return text.Length == 2 * KeyBytes && text.All(char.IsAsciiHexDigit)
            ? new KeyFile(Convert.FromHexString(text))
            : throw new FormatException($"must hold {2 * KeyBytes} hexadecimal digits and nothing else");
    }

    /// <summary>Encrypts a secret. The access key's id is authenticated with the secret, so the ciphertext cannot be moved to another access key.</summary>
    internal AccessKey Seal(string id, string secret, DateTimeOffset now)
    {
        var plain = Encoding.UTF8.GetBytes(secret);
        var box = new byte[NonceBytes + plain.Length + TagBytes].AsSpan();
        RandomNumberGenerator.Fill(box[..NonceBytes]);
        using var aes = new AesGcm(_key, TagBytes);
        aes.Encrypt(box[..NonceBytes], plain, box[NonceBytes..^TagBytes], box[^TagBytes..], Encoding.UTF8.GetBytes(id));
        return new AccessKey(id, now, Fingerprint, [.. box]);
    }

    /// <returns>The secret, or null if it was encrypted with another key file or has been altered.</returns>
    internal string? Open(AccessKey key)
    {
        var box = key.SealedSecret.AsSpan();
        if (key.SealedBy != Fingerprint || box.Length < NonceBytes + TagBytes)
        {
            return null;
        }

        try
        {
            var plain = new byte[box.Length - NonceBytes - TagBytes];
            using var aes = new AesGcm(_key, TagBytes);
            aes.Decrypt(box[..NonceBytes], box[NonceBytes..^TagBytes], box[^TagBytes..], plain, Encoding.UTF8.GetBytes(key.Id));
            return Encoding.UTF8.GetString(plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
