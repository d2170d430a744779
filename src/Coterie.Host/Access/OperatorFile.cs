using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.Host.Access;

/// <summary>
/// A secret in a node's data directory, regenerated at each start, that authorizes creating the first role and resetting a lost password.
/// It is needed because any program on the machine can reach the admin address.
/// </summary>
/// <param name="Admin">The admin address at which to present the secret.</param>
public sealed record OperatorFile(string Admin, string Secret)
{
    private const string Name = "coterie.operator";
    private const int SecretBytes = 32;

    /// <exception cref="IOException">The file cannot be written.</exception>
    internal static OperatorFile Create(string dataDirectory, IPEndPoint admin)
    {
        var file = new OperatorFile(admin.ToString(), RandomNumberGenerator.GetHexString(2 * SecretBytes, lowercase: true));
        var path = Path.Combine(dataDirectory, Name);
        File.Delete(path);
        PrivateFile.Write(path, JsonSerializer.Serialize(file, OperatorJson.Default.OperatorFile));
        return file;
    }

    /// <exception cref="IOException">The file is missing or cannot be read.</exception>
    public static OperatorFile Read(string dataDirectory)
    {
        var path = Path.Combine(dataDirectory, Name);
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), OperatorJson.Default.OperatorFile) ?? throw new IOException($"{path} is empty");
        }
        catch (Exception e) when (e is UnauthorizedAccessException or JsonException)
        {
            throw new IOException(e.Message, e);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new IOException($"{dataDirectory} is not the data directory of a running node", e);
        }
    }

    internal bool Matches(string? secret) =>
        secret is not null && CryptographicOperations.FixedTimeEquals(System.Text.Encoding.UTF8.GetBytes(secret), System.Text.Encoding.UTF8.GetBytes(Secret));

    /// <summary>Omits the secret, which a record's default ToString would print.</summary>
    public override string ToString() => Admin;
}

[JsonSerializable(typeof(OperatorFile))]
internal sealed partial class OperatorJson : JsonSerializerContext;
