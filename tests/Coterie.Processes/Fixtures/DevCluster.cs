using System.Globalization;
using System.Net;
using Coterie.Clients.Cql;

namespace Coterie.Processes.Fixtures;

/// <summary>A cluster started with <c>coterie dev</c>.</summary>
internal sealed class DevCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory? _ownDirectory;

    private DevCluster(CoterieProcess supervisor, IPAddress first, string data, TemporaryDirectory? ownDirectory)
    {
        Supervisor = supervisor;
        First = first;
        Data = data;
        _ownDirectory = ownDirectory;
    }

    public CoterieProcess Supervisor { get; }

    public IPAddress First { get; }

    public string Data { get; }

    /// <summary>Starts a cluster in a new temporary directory and waits until it is ready.</summary>
    public static Task<DevCluster> StartAsync(params string[] options) => StartAsync([], options);

    /// <summary>Starts a cluster in a new temporary directory, with extra environment variables for its nodes.</summary>
    public static async Task<DevCluster> StartAsync(Dictionary<string, string> environment, params string[] options)
    {
        var directory = new TemporaryDirectory();
        try
        {
            return await StartAsync(Addresses.First(), directory.Path, directory, environment, options);
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Starts a cluster in the given directory, which is not deleted afterwards.</summary>
    public static Task<DevCluster> StartAsync(IPAddress first, string data, params string[] options) => StartAsync(first, data, null, [], options);

    /// <summary>Starts a cluster in the given directory, with extra environment variables for its nodes.</summary>
    public static Task<DevCluster> StartAsync(IPAddress first, string data, Dictionary<string, string> environment, params string[] options) => StartAsync(first, data, null, environment, options);

    public IPEndPoint Cql(int node) => new(Addresses.Following(First, node - 1), Addresses.CqlPort);

    public IPEndPoint Admin(int node) => new(Addresses.Following(First, node - 1), Addresses.AdminPort);

    public int ProcessId(int node) =>
        int.Parse(File.ReadAllText(Path.Combine(Data, $"node{node}", "coterie.pid")), CultureInfo.InvariantCulture);

    public Task<NodeClient> ConnectAsync(int node = 1) => Client.ConnectAsync(Cql(node));

    /// <summary>Runs the CQL shell against the first node of this cluster.</summary>
    public Task<CommandResult> ShellAsync(params string[] arguments) => CoterieCommand.RunAsync(["cql", "--contact", Cql(1).ToString(), .. arguments]);

    public async ValueTask DisposeAsync()
    {
        await Supervisor.DisposeAsync();
        _ownDirectory?.Dispose();
    }

    private static async Task<DevCluster> StartAsync(
        IPAddress first, string data, TemporaryDirectory? ownDirectory, Dictionary<string, string> environment, string[] options)
    {
        var start = CoterieCommand.StartInfo(
            CoterieCommand.Path, ["dev", "--no-console", "--exit-with-parent", "--address", first.ToString(), "--data", data, .. options]);
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        var supervisor = new CoterieProcess(start);
        try
        {
            await supervisor.LineAsync(line => line.StartsWith("ready", StringComparison.Ordinal));
            return new DevCluster(supervisor, first, data, ownDirectory);
        }
        catch
        {
            await supervisor.DisposeAsync();
            throw;
        }
    }
}
