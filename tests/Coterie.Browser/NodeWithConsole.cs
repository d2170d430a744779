using Coterie.Processes.Fixtures;

namespace Coterie.Browser;

/// <summary>A fixture with one node that serves its own console, as on a server.</summary>
public sealed class NodeWithConsole : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private readonly NodeConfiguration _node;
    private CoterieProcess? _process;

    public NodeWithConsole() => _node = NodeConfiguration.Cluster(_directory.Path, 1)[0];

    public string Address => $"http://{_node.Address}:9080/";

    public async ValueTask InitializeAsync() => await StartAsync();

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _directory.Dispose();
    }

    public async Task StartAsync()
    {
        _process = _node.Start($"--Console:Address={_node.Address}:9080");
        await _process.LineAsync("The console is at");
    }

    public void Freeze() => _process!.Signal(PosixSignalNumber.Stop);

    public async Task KillAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await _process.DisposeAsync();
            _process = null;
        }
    }
}
