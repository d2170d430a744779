using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Host.Access;

namespace Coterie.Cli.Dev;

/// <summary>The directory of a development cluster: one directory for each node, each with a generated configuration.</summary>
internal static class DevDirectory
{
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the numbers of the nodes that have been started in this directory.</summary>
    public static ImmutableArray<int> Started(string directory) =>
    [
        .. from node in Nodes(directory)
           where File.Exists(Path.Combine(node, "coterie.node"))
           let number = int.TryParse(Path.GetFileName(node.AsSpan())["node".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) ? parsed : 0
           where number > 0
           orderby number
           select number,
    ];

    /// <summary>Returns the numbers of the started nodes that have not left the cluster or been removed from it.</summary>
    public static ImmutableArray<int> Members(string directory) => [.. Started(directory).Where(number => !HasLeft(Path.Combine(directory, $"node{number}")))];

    /// <summary>Whether the node with this data directory has left the cluster. It can never start with that data again.</summary>
    public static bool HasLeft(string node) => File.Exists(Path.Combine(node, "coterie.left"));

    /// <summary>Returns the data centre of node1, or null if it has no configuration. A member never changes its data centre.</summary>
    public static string? DatacenterOf(string directory)
    {
        var path = Path.Combine(directory, "node1", "coterie.json");
        return File.Exists(path) ? JsonNode.Parse(File.ReadAllText(path))?["Datacenter"]?.GetValue<string>() : null;
    }

    /// <summary>Deletes the nodes' directories: those named <c>node*</c> that contain a <c>coterie.json</c>. Everything else is left alone.</summary>
    /// <remarks>Call <see cref="EnsureUnused"/> first.</remarks>
    public static void Clear(string directory)
    {
        foreach (var node in Nodes(directory))
        {
            Directory.Delete(node, recursive: true);
        }
    }

    /// <exception cref="IOException">A node runs in one of the directories.</exception>
    public static void EnsureUnused(string directory)
    {
        foreach (var node in Nodes(directory))
        {
            var lockPath = Path.Combine(node, "coterie.lock");
            try
            {
                if (File.Exists(lockPath))
                {
                    new FileStream(lockPath, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
                }
            }
            catch (IOException e)
            {
                var pidFile = Path.Combine(node, "coterie.pid");
                throw new IOException($"{node}: a node is running there{(File.Exists(pidFile) ? $", process {File.ReadAllText(pidFile).Trim()}" : "")}", e);
            }
        }
    }

    /// <summary>Returns the first role's credentials and their file. A random password is created on first use.</summary>
    public static (CqlCredentials Credentials, string File) FirstRole(string directory)
    {
        var file = Path.Combine(directory, "first-role");
        if (!File.Exists(file))
        {
            Directory.CreateDirectory(directory);
            PrivateFile.Write(file, $"root\n{RandomNumberGenerator.GetHexString(16, lowercase: true)}\n");
        }

        return File.ReadAllLines(file) is [var name, var password, ..]
            ? (new CqlCredentials(name, password), file)
            : throw new IOException($"{file} must have a name on its first line and a password on its second");
    }

    /// <summary>Returns the path of the key file that all nodes use to encrypt access keys, creating it on first use.</summary>
    public static string EnsureKeyFile(string directory)
    {
        var file = Path.Combine(directory, "key-file");
        if (!File.Exists(file))
        {
            KeyFile.Create(file);
        }

        return file;
    }

    /// <param name="firstRole">The file with the first role's credentials, or null to turn authentication off.</param>
    /// <param name="keyFile">The file that encrypts access keys, or null if access keys are not used.</param>
    public static void WriteConfiguration(DevNode node, ImmutableArray<DevNode> all, string clusterName, string? firstRole = null, string? keyFile = null)
    {
        Directory.CreateDirectory(node.Directory);
        var configuration = new JsonObject
        {
            ["ClusterName"] = clusterName,
            ["DataDirectory"] = node.Directory,
            ["Datacenter"] = node.Datacenter,
            ["Rack"] = "rack1",
            ["Cql"] = new JsonObject { ["Address"] = node.Listening(node.Cql).ToString() },
            ["Peer"] = new JsonObject { ["Address"] = node.Peer.ToString() },
            ["Admin"] = new JsonObject { ["Address"] = node.Admin.ToString() },
            ["Lab"] = new JsonObject { ["Enabled"] = true },
            ["InitialNodes"] = new JsonArray([.. all.Select(other => JsonValue.Create(other.Peer.ToString()))]),
        };
        if (node.IsPublished)
        {
            configuration["InsecureNoAuthNoTls"] = true;
        }

        if (node.Dynamo is not null)
        {
            configuration["DynamoDb"] = new JsonObject { ["Address"] = node.Listening(node.Dynamo).ToString() };
        }

        if (keyFile is not null)
        {
            (configuration["DynamoDb"] ??= new JsonObject())["KeyFile"] = keyFile;
        }

        if (firstRole is not null)
        {
            configuration["Authentication"] = new JsonObject { ["Enabled"] = true, ["FirstRoleFile"] = firstRole };
        }

        // The next start reads the file, so a kill must not leave it empty.
        var written = $"{node.ConfigPath}.new";
        File.WriteAllText(written, configuration.ToJsonString(Readable) + "\n");
        File.Move(written, node.ConfigPath, overwrite: true);
    }

    private static List<string> Nodes(string directory) => Directory.Exists(directory)
        ? [.. Directory.EnumerateDirectories(directory, "node*").Where(node => File.Exists(Path.Combine(node, "coterie.json"))).Order(StringComparer.Ordinal)]
        : [];
}
