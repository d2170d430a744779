using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Nodes;

namespace Coterie.Processes.Fixtures;

/// <summary>One node for <c>coterie start</c>: its addresses, its directory and its configuration file.</summary>
internal sealed class NodeConfiguration
{
    private NodeConfiguration(IPAddress address, string directory, JsonObject settings)
    {
        Address = address;
        Directory = directory;
        Settings = settings;
    }

    public IPAddress Address { get; }

    /// <summary>The directory that contains the node's configuration file and its data directory.</summary>
    public string Directory { get; }

    public string DataDirectory => Path.Combine(Directory, "data");

    public string StoreDirectory => Path.Combine(DataDirectory, "store");

    public JsonObject Settings { get; }

    public IPEndPoint Cql => new(Address, Addresses.CqlPort);

    public IPEndPoint Peer => new(Address, Addresses.PeerPort);

    public IPEndPoint Admin => new(Address, Addresses.AdminPort);

    /// <summary>Nodes that form one cluster, each in a directory of its own under the given one.</summary>
    public static ImmutableArray<NodeConfiguration> Cluster(string directory, int nodes)
    {
        var first = Addresses.First();
        var peers = Enumerable.Range(0, nodes).Select(i => new IPEndPoint(Addresses.Following(first, i), Addresses.PeerPort)).ToList();
        return [.. Enumerable.Range(0, nodes).Select(i => Create(Addresses.Following(first, i), Path.Combine(directory, $"node{i + 1}"), peers))];
    }

    /// <summary>Nodes of which the first <paramref name="first"/> form a cluster; the others can join it.</summary>
    public static ImmutableArray<NodeConfiguration> Growing(string directory, int first, int joining)
    {
        var nodes = Cluster(directory, first + joining);
        foreach (var node in nodes[..first])
        {
            node.Settings["InitialNodes"]!.AsArray().RemoveRange(first, joining);
        }

        foreach (var node in nodes[first..])
        {
            node.Settings.Remove("InitialNodes");
        }

        return nodes;
    }

    /// <summary>The same node and data at another address. Its peers keep their addresses.</summary>
    public NodeConfiguration MovedTo(IPAddress address)
    {
        var peers = Settings["InitialNodes"]!.AsArray().Select(static peer => IPEndPoint.Parse(peer!.GetValue<string>()));
        return Create(address, Directory, [.. peers.Select(peer => peer.Equals(Peer) ? new IPEndPoint(address, Addresses.PeerPort) : peer)]);
    }

    /// <summary>Writes the configuration file and returns its path.</summary>
    public string Write()
    {
        System.IO.Directory.CreateDirectory(Directory);
        var path = Path.Combine(Directory, "coterie.json");
        File.WriteAllText(path, Settings.ToJsonString());
        return path;
    }

    /// <summary>Starts the node without waiting until it serves clients.</summary>
    public CoterieProcess Start(params string[] settings) => StartProgram(CoterieCommand.Path, settings);

    /// <summary>Like <see cref="Start"/>, with the given <c>coterie</c> executable.</summary>
    public CoterieProcess StartProgram(string program, params string[] settings) =>
        new(CoterieCommand.StartInfo(program, ["start", "--exit-with-parent", "--config", Write(), .. settings]));

    /// <summary>Starts the node and waits until it serves clients.</summary>
    public async Task<CoterieProcess> StartUpAsync(params string[] settings)
    {
        var process = Start(settings);
        try
        {
            await process.LineAsync(" Up: ");
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    private static NodeConfiguration Create(IPAddress address, string directory, List<IPEndPoint> peers) => new(address, directory, new JsonObject
    {
        ["ClusterName"] = "test",
        [nameof(DataDirectory)] = Path.Combine(directory, "data"),
        [nameof(Cql)] = new JsonObject { [nameof(Address)] = $"{address}:{Addresses.CqlPort}" },
        [nameof(Peer)] = new JsonObject { [nameof(Address)] = $"{address}:{Addresses.PeerPort}" },
        [nameof(Admin)] = new JsonObject { [nameof(Address)] = $"{address}:{Addresses.AdminPort}" },
        ["InitialNodes"] = new JsonArray([.. peers.Select(peer => JsonValue.Create(peer.ToString()))]),
    });
}
