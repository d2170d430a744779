using Coterie.Clients.Cql;

namespace Coterie.Tools.Lab;

/// <summary>A pool of connections to one node, as in a driver. A lost connection is reopened.</summary>
internal sealed class LabNode : IAsyncDisposable
{
    private static readonly TimeSpan ReconnectPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly NodeLink[] _links;
    private readonly Task[] _keeping;
    private readonly CancellationTokenSource _stopping = new();

    public LabNode(CqlServer server, int connections)
    {
        Address = server.ToString();
        _links = [.. Enumerable.Range(0, connections).Select(_ => new NodeLink(server))];
        _keeping = [.. _links.Select(KeepConnectedAsync)];
    }

    public string Address { get; }

    public int Connected => _links.Count(static link => link.Current is not null);

    /// <summary>The number of requests in flight on all open connections, or null if none is open.</summary>
    public int? InFlight
    {
        get
        {
            int? sum = null;
            foreach (var link in _links)
            {
                if (link.Current is { } connection)
                {
                    sum = (sum ?? 0) + connection.InFlight;
                }
            }

            return sum;
        }
    }

    /// <summary>The open connection with the fewest requests in flight, or null if none is open.</summary>
    public NodeClient? Connection
    {
        get
        {
            NodeClient? best = null;
            foreach (var link in _links)
            {
                if (link.Current is { } connection && (best is null || connection.InFlight < best.InFlight))
                {
                    best = connection;
                }
            }

            return best;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_keeping);
        _stopping.Dispose();
    }

    private async Task KeepConnectedAsync(NodeLink link)
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
                maxWait.CancelAfter(ConnectTimeout);
                var connection = await link.GetAsync(maxWait.Token);
                await connection.Closed.WaitAsync(_stopping.Token);
            }
            catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
            {
                // The node is down or not up yet, or the lab is stopping.
            }

            await link.CloseAsync();
            await Task.WhenAny(Task.Delay(ReconnectPause, _stopping.Token));
        }
    }
}
