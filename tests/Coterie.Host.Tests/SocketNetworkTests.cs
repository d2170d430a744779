using System.Buffers;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Host.Network;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests;

public sealed class EventLoopSocketTests() : SocketNetworkTests(loops: 1);

/// <summary>The two ends of a connection are on different loops.</summary>
public sealed class SeveralEventLoopsSocketTests() : SocketNetworkTests(loops: 4);

/// <summary>Sockets as they work on systems other than Linux.</summary>
public sealed class ThreadPoolSocketTests() : SocketNetworkTests(loops: 0);

public abstract class SocketNetworkTests(int loops) : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private readonly SocketNetwork _network = new(NullLoggerFactory.Instance, TimeProvider.System, int.MaxValue, loops);

    public void Dispose()
    {
        _network.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Bytes_round_trip_over_a_socket()
    {
        var address = FreeAddress.Take();
        await using var listener = await _network.ListenAsync(address, EchoAsync, default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);

        await client.Output.WriteAsync("hello"u8.ToArray());
        var back = await client.Input.ReadAtLeastAsync(5).AsTask().WaitAsync(Deadline);

        Assert.Equal("hello"u8.ToArray(), back.Buffer.ToArray());
        client.Abort();
    }

    [Fact]
    public async Task An_outgoing_connection_comes_from_the_nodes_own_address()
    {
        var address = FreeAddress.Take();
        var seen = new TaskCompletionSource<IPEndPoint>();
        await using var listener = await _network.ListenAsync(
            address,
            connection =>
            {
                seen.SetResult(connection.RemoteEndPoint);
                return Task.CompletedTask;
            },
            default);

        await using var client = await _network.ConnectAsync(IPEndPoint.Parse("127.0.0.1:7000"), address, default);

        Assert.Equal(IPAddress.Loopback, (await seen.Task.WaitAsync(Deadline)).Address);
        Assert.Equal(IPAddress.Loopback, client.LocalEndPoint.Address);
        Assert.NotEqual(7000, client.LocalEndPoint.Port);
        client.Abort();
    }

    [Fact]
    public async Task A_taken_address_is_an_IO_error_that_names_it()
    {
        var address = FreeAddress.Take();
        await using var listener = await _network.ListenAsync(address, EchoAsync, default);

        var error = await Assert.ThrowsAsync<IOException>(async () => await _network.ListenAsync(address, EchoAsync, default));

        Assert.Contains(address.ToString(), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_connection_is_an_IO_error_that_names_the_address()
    {
        var address = FreeAddress.Take();

        var error = await Assert.ThrowsAsync<IOException>(async () => await _network.ConnectAsync(Loopback, address, default));

        Assert.Contains(address.ToString(), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Aborting_ends_a_pending_read_on_both_sides_without_a_cancellation()
    {
        var address = FreeAddress.Take();
        var serverRead = new TaskCompletionSource<string>();
        await using var listener = await _network.ListenAsync(address, async connection => serverRead.SetResult(await ReadEndAsync(connection)), default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);
        var clientRead = ReadEndAsync(client);

        client.Abort();
        client.Abort();

        Assert.Contains(await clientRead.WaitAsync(Deadline), new[] { "end", "IOException" });
        Assert.Contains(await serverRead.Task.WaitAsync(Deadline), new[] { "end", "IOException" });
    }

    [Fact]
    public async Task Disposing_the_listener_aborts_open_connections_and_waits_for_the_handlers()
    {
        var address = FreeAddress.Take();
        var entered = new TaskCompletionSource();
        var left = false;
        var listener = await _network.ListenAsync(
            address,
            async connection =>
            {
                entered.SetResult();
                await ReadEndAsync(connection);
                left = true;
            },
            default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);
        await entered.Task.WaitAsync(Deadline);

        await listener.DisposeAsync().AsTask().WaitAsync(Deadline);

        Assert.True(left);
        await Assert.ThrowsAsync<IOException>(async () => await _network.ConnectAsync(Loopback, address, default));
        client.Abort();
    }

    [Fact]
    public async Task A_handler_that_fails_costs_only_its_own_connection()
    {
        var address = FreeAddress.Take();
        var first = true;
        await using var listener = await _network.ListenAsync(
            address,
            connection =>
            {
                if (first)
                {
                    first = false;
                    throw new InvalidOperationException("broken");
                }

                return EchoAsync(connection);
            },
            default);
        await using (var broken = await _network.ConnectAsync(Loopback, address, default))
        {
            await ReadEndAsync(broken).WaitAsync(Deadline);
        }

        await using var client = await _network.ConnectAsync(Loopback, address, default);
        await client.Output.WriteAsync(new byte[] { 1 });
        var back = await client.Input.ReadAsync().AsTask().WaitAsync(Deadline);

        Assert.Equal(1, back.Buffer.Length);
        client.Abort();
    }

    [Fact]
    public async Task A_handler_that_blocks_its_thread_does_not_delay_another_connection()
    {
        var address = FreeAddress.Take();
        using var release = new ManualResetEventSlim();
        var (waiting, blocking) = (new TaskCompletionSource(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var slow = await _network.ListenAsync(
            address,
            async connection =>
            {
                var read = connection.Input.ReadAsync().AsTask().ContinueWith(
                    _ =>
                    {
                        blocking.SetResult();
                        release.Wait();
                    },
                    default,
                    TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default);
                waiting.SetResult();
                await read;
            },
            default);
        try
        {
            await using var client = await _network.ConnectAsync(Loopback, address, default);
            await waiting.Task.WaitAsync(Deadline);
            await client.Output.WriteAsync(new byte[] { 1 });
            await blocking.Task.WaitAsync(Deadline);

            await Bytes_round_trip_over_a_socket().WaitAsync(Deadline);
        }
        finally
        {
            release.Set();
        }
    }

    /// <summary>The larger size exceeds the kernel's buffers. The smaller one often arrives together with the end of the connection.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(20_000_000)]
    public async Task All_bytes_that_were_sent_before_a_close_arrive_and_then_the_end(int size)
    {
        var (address, sent) = (FreeAddress.Take(), new byte[size]);
        new Random(size).NextBytes(sent);
        await using var listener = await _network.ListenAsync(address, async connection => await connection.Output.WriteAsync(sent), default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);

        using var received = new MemoryStream();
        await client.Input.CopyToAsync(received).WaitAsync(6 * Deadline);

        Assert.True(sent.AsSpan().SequenceEqual(received.ToArray()));
    }

    /// <summary>The bytes exceed the kernel's buffers, so the sender ends only if they are read while the first are delayed.</summary>
    [Fact]
    public async Task A_delay_does_not_limit_the_bandwidth()
    {
        const int Size = 20_000_000;
        var (address, sent) = (FreeAddress.Take(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var listener = await _network.ListenAsync(address, async connection =>
        {
            for (var left = Size; left > 0; left -= Size / 100)
            {
                await connection.Output.WriteAsync(new byte[Size / 100]);
            }

            sent.SetResult();
        }, default);
        var cable = new Cable(_network, Loopback) { Delay = TimeSpan.FromHours(1) };
        await using var client = new FaultyConnection(cable, await _network.ConnectAsync(Loopback, address, default));
        using var received = new MemoryStream();
        var receiving = client.Input.CopyToAsync(received);

        await sent.Task.WaitAsync(6 * Deadline);

        Assert.Equal(0, received.Length);
        cable.Delay = TimeSpan.Zero;
        await receiving.WaitAsync(6 * Deadline);
        Assert.Equal(Size, received.Length);
    }

    [Fact]
    public async Task A_cancelled_read_loses_no_later_bytes()
    {
        var address = FreeAddress.Take();
        await using var listener = await _network.ListenAsync(address, EchoAsync, default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);
        var pending = client.Input.ReadAsync().AsTask();
        client.Input.CancelPendingRead();
        Assert.True((await pending.WaitAsync(Deadline)).IsCanceled);

        await client.Output.WriteAsync(new byte[] { 7 });

        Assert.Equal([7], (await client.Input.ReadAsync().AsTask().WaitAsync(Deadline)).Buffer.ToArray());
        client.Abort();
    }

    [Fact]
    public async Task Flushing_waits_while_the_peer_does_not_read()
    {
        var address = FreeAddress.Take();
        var release = new TaskCompletionSource();
        await using var listener = await _network.ListenAsync(
            address,
            async connection =>
            {
                await release.Task;
                await ReadEndAsync(connection);
            },
            default);
        await using var client = await _network.ConnectAsync(Loopback, address, default);
        var block = new byte[1024 * 1024];
        var blocked = false;
        for (var i = 0; i < 64 && !blocked; i++)
        {
            // The kernel buffers a few MiB on loopback, far less than this loop writes.
            var flush = client.Output.WriteAsync(block).AsTask();
            blocked = await Record.ExceptionAsync(() => flush.WaitAsync(TimeSpan.FromMilliseconds(500))) is TimeoutException;
        }

        Assert.True(blocked);
        client.Abort();
        release.SetResult();
    }

    private static IPEndPoint Loopback => new(IPAddress.Loopback, 0);

    private static async Task EchoAsync(INetworkConnection connection)
    {
        while (true)
        {
            var read = await connection.Input.ReadAsync();
            foreach (var segment in read.Buffer)
            {
                connection.Output.Write(segment.Span);
            }

            connection.Input.AdvanceTo(read.Buffer.End);
            await connection.Output.FlushAsync();
            if (read.IsCompleted)
            {
                return;
            }
        }
    }

    private static async Task<string> ReadEndAsync(INetworkConnection connection)
    {
        try
        {
            while (true)
            {
                var read = await connection.Input.ReadAsync();
                connection.Input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                {
                    return "end";
                }
            }
        }
        catch (IOException)
        {
            return "IOException";
        }
        catch (Exception e)
        {
            return e.GetType().Name;
        }
    }
}
