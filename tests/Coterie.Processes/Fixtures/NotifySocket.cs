using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;

namespace Coterie.Processes.Fixtures;

/// <summary>The socket at which systemd takes a service's reports.</summary>
internal sealed class NotifySocket : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();
    private readonly string _path;

    public NotifySocket(string path)
    {
        _socket.Bind(new UnixDomainSocketEndPoint(_path = path));

        // Disposing of the socket ends this task.
        _ = ReadAllAsync();
    }

    /// <summary>Starts a node, or a machine's nodes, as a service that reports here.</summary>
    public CoterieProcess Start(NodeConfiguration node)
    {
        var start = CoterieCommand.StartInfo(CoterieCommand.Path, ["start", "--exit-with-parent", "--config", node.Write()]);
        start.Environment["NOTIFY_SOCKET"] = _path;
        return new CoterieProcess(start);
    }

    /// <summary>Waits for a state, such as <c>READY=1</c>, and skips those before it.</summary>
    public Task ReceiveAsync(string state) => ReceiveAsync(received => received == state);

    /// <inheritdoc cref="ReceiveAsync(string)"/>
    public async Task ReceiveAsync(Func<string, bool> isIt)
    {
        using var maxWait = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!isIt(await _received.Reader.ReadAsync(maxWait.Token)))
        {
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Reads all the time, as systemd does. With ten reports unread, the service would block in the next.</summary>
    private async Task ReadAllAsync()
    {
        var buffer = new byte[1024];
        try
        {
            while (true)
            {
                var message = Encoding.UTF8.GetString(buffer, 0, await _socket.ReceiveAsync(buffer.AsMemory()));
                Array.ForEach(message.Split('\n'), state => _received.Writer.TryWrite(state));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            _received.Writer.Complete(e);
        }
    }
}
