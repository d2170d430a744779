using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Runtime.CompilerServices;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Bench;

/// <summary>Sends QUORUM requests round-robin to all nodes, with no limit on concurrency, and records their latencies. Can also run clients that each repeat an
/// operation sequentially, by default 100 times a second.</summary>
internal sealed class BenchClients : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private readonly List<NodeClient> _connections = [];
    private readonly List<Task> _clients = [];
    private readonly CancellationTokenSource _ending = new();
    private ConcurrentQueue<double> _times = new();
    private int _next;

    public static async Task<BenchClients> StartAsync(IReadOnlyList<IPEndPoint> servers)
    {
        var clients = new BenchClients();
        foreach (var server in servers)
        {
            clients._connections.Add(await NodeClient.ConnectAsync(server, CancellationToken.None));
        }

        return clients;
    }

    /// <summary>Starts clients that call <paramref name="once"/> in a loop, each time with the next number.</summary>
    /// <param name="clients">The number of concurrent clients. They share one sequence of numbers.</param>
    /// <param name="isPaced">If false, each client sends its next request as soon as it has a reply.</param>
    public void Begin(int clients, Func<BenchClients, long, Task> once, bool isPaced = true)
    {
        var numbers = new StrongBox<long>(-1);
        _clients.AddRange(Enumerable.Range(0, clients).Select(_ => RepeatAsync(once, numbers, isPaced)));
    }

    public async Task<CqlResult> AskAsync(string statement, params IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        var began = Stopwatch.GetTimestamp();
        var connection = _connections[(int)((uint)Interlocked.Increment(ref _next) % _connections.Count)];
        var answer = await connection.ExecuteAsync(
            new WireStatement(statement, values), ConsistencyLevel.Quorum,
            (DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
        _times.Enqueue(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        return answer;
    }

    /// <summary>Returns the latencies since the last call, in ascending order. Throws if a client has failed.</summary>
    public List<double> TakeTimes()
    {
        foreach (var ended in _clients.Where(static client => client.IsFaulted))
        {
            ended.GetAwaiter().GetResult();
        }

        return [.. Interlocked.Exchange(ref _times, new ConcurrentQueue<double>()).Order()];
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAll(_clients);
        foreach (var connection in _connections)
        {
            await connection.DisposeAsync();
        }

        _ending.Dispose();
    }

    private async Task RepeatAsync(Func<BenchClients, long, Task> once, StrongBox<long> numbers, bool isPaced)
    {
        using var timer = new PeriodicTimer(Pace);
        while (!_ending.IsCancellationRequested)
        {
            if (isPaced)
            {
                await timer.WaitForNextTickAsync(CancellationToken.None);
            }

            await once(this, Interlocked.Increment(ref numbers.Value));
        }
    }
}
