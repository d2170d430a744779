using System.Net;
using System.Text.RegularExpressions;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Dev;

/// <summary>A dev cluster of real processes with its console, and an HTTP client that sends the token of a console page.</summary>
internal sealed partial class ConsoleOfCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly IPAddress _first = Addresses.First();

    private ConsoleOfCluster(IEnumerable<string> options) =>
        Supervisor = CoterieProcess.Start(["dev", .. options, "--exit-with-parent", "--address", _first.ToString(), "--data", _directory.Path]);

    public CoterieProcess Supervisor { get; }

    /// <summary>The cluster's data directory, with one subdirectory for each node.</summary>
    public string Directory => _directory.Path;

    public HttpClient Client { get; } = new(new SocketsHttpHandler { UseProxy = false });

    /// <param name="page">The console page to read the token from.</param>
    /// <param name="options">Extra options for <c>coterie dev</c>.</param>
    public static async Task<ConsoleOfCluster> StartAsync(string page, params IEnumerable<string> options)
    {
        var console = new ConsoleOfCluster(options);
        await console.Supervisor.LineAsync(line => line.StartsWith("console: ", StringComparison.Ordinal));
        var text = await console.Client.GetStringAsync(console.Address(page), TestContext.Current.CancellationToken);
        console.Client.DefaultRequestHeaders.Add("X-Coterie-Token", TokenInPage().Match(text).Groups[1].Value);
        return console;
    }

    public string Address(string path) => $"http://{_first}:9080{path}";

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Supervisor.DisposeAsync();
        _directory.Dispose();
    }

    [GeneratedRegex("name=\"coterie-token\" content=\"([^\"]+)\"")]
    public static partial Regex TokenInPage();
}
