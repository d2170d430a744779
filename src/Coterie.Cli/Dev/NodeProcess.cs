namespace Coterie.Cli.Dev;

/// <summary>A node of a development cluster, with its log. It is a child process, so that it can really be killed.</summary>
internal sealed class NodeProcess : ChildNode
{
    private readonly NodeLog _log;

    private NodeProcess(DevNode node, NodeLog log)
        : base(ArgumentsOf(node), log.Add, log.Add) =>
        (Node, _log) = (node, log);

    public DevNode Node { get; }

    public static NodeProcess Start(DevNode node) => new(node, new NodeLog(node.LogPath));

    public IReadOnlyList<string> LastLines() => _log.LastLines();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _log.DisposeAsync();
    }

    private static string[] ArgumentsOf(DevNode node) =>
        ["--config", node.ConfigPath, $"--Storage:NodesOnMachine={node.NodesOnMachine}", $"--Storage:NodesOnDisk={node.NodesOnMachine}"];

    /// <summary>Appends lines to a file, and keeps the most recent ones in memory.</summary>
    private sealed class NodeLog(string path) : IAsyncDisposable
    {
        private const int LastLinesMax = 5;

        private readonly Queue<string> _lastLines = new();
        private readonly Lock _gate = new();
        private readonly StreamWriter _file =
            new(new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete)) { AutoFlush = true };

        public void Add(string line)
        {
            lock (_gate)
            {
                _lastLines.Enqueue(line);
                if (_lastLines.Count > LastLinesMax)
                {
                    _lastLines.Dequeue();
                }

                try
                {
                    _file.WriteLine(line);
                }
                catch (IOException)
                {
                    // The disk is full. The line is still among those in memory.
                }
            }
        }

        public IReadOnlyList<string> LastLines()
        {
            lock (_gate)
            {
                return [.. _lastLines];
            }
        }

        public async ValueTask DisposeAsync()
        {
            try
            {
                await _file.DisposeAsync();
            }
            catch (IOException)
            {
                // The disk is full.
            }
        }
    }
}
