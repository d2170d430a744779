using System.Net;
using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Tests.Fixtures;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Connections;

/// <summary>Connections over a dispatcher whose responses the test releases.</summary>
public sealed class InFlightTests
{
    private static readonly IPEndPoint Address = new(IPAddress.Loopback, 9042);

    [Fact]
    public async Task Requests_are_answered_in_completion_order_not_arrival_order()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        for (short i = 0; i < 3; i++)
        {
            await client.SendAsync(Opcode.Query, i, []);
        }

        await server.Dispatcher.HasAsync(3);
        server.Dispatcher.Release(2);
        Assert.Equal(2, (await client.ReceiveAsync()).Header.Stream);
        server.Dispatcher.Release(0);
        Assert.Equal(0, (await client.ReceiveAsync()).Header.Stream);
        server.Dispatcher.Release(1);
        Assert.Equal(1, (await client.ReceiveAsync()).Header.Stream);
    }

    [Fact]
    public async Task A_stream_is_free_again_when_it_is_answered_and_not_before()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        for (var i = 0; i < 3; i++)
        {
            await client.SendAsync(Opcode.Query, 500, []);
            await server.Dispatcher.HasAsync(1);
            server.Dispatcher.Release(500);
            Assert.Equal(Opcode.Ready, (await client.ReceiveAsync()).Opcode);
        }

        await client.SendAsync(Opcode.Query, 500, []);
        await server.Dispatcher.HasAsync(1);
        await client.SendAsync(Opcode.Query, 500, []);
        var (code, message) = (await client.ReceiveAsync()).Error();
        Assert.Equal(ErrorCode.Protocol, code);
        Assert.Contains("500", message, StringComparison.Ordinal);
        server.Dispatcher.Release(500);
        await client.ExpectCloseAsync();
    }

    [Fact]
    public async Task One_request_more_than_allowed_in_flight_is_answered_with_Overloaded_and_its_stream_is_free()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        const short Last = Limits.CqlRequestsPerConnectionMax;

        // First let the server learn that responses are short. Otherwise it would hold back later requests to limit the size of their responses.
        for (short i = 0; i < 50; i++)
        {
            await client.SendAsync(Opcode.Query, i, []);
            await server.Dispatcher.HasAsync(1);
            server.Dispatcher.ReleaseAll();
            await client.ReceiveAsync();
        }

        for (short i = 0; i < Last; i++)
        {
            await client.SendAsync(Opcode.Query, i, []);
        }

        await server.Dispatcher.HasAsync(Last);
        await client.SendAsync(Opcode.Query, Last, []);
        var refused = await client.ReceiveAsync();
        Assert.Equal((Last, ErrorCode.Overloaded), (refused.Header.Stream, refused.Error().Code));
        Assert.Equal(1, server.Counters.Overloaded.Value);

        server.Dispatcher.Release(7);
        Assert.Equal(7, (await client.ReceiveAsync()).Header.Stream);
        await client.SendAsync(Opcode.Query, Last, []);
        await server.Dispatcher.HasAsync(Last);
        server.Dispatcher.ReleaseAll();
        for (var i = 0; i < Last; i++)
        {
            Assert.Equal(Opcode.Ready, (await client.ReceiveAsync()).Opcode);
        }
    }

    [Fact]
    public async Task An_overloaded_node_refuses_a_statement_but_answers_a_heartbeat_and_a_new_connection()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        for (var i = 0; i <= LoadShedder.InFlightMin; i++)
        {
            server.Shedder.Began();
        }

        server.Shedder.Answered(TimeSpan.FromHours(2));
        server.Shedder.Began();
        Assert.False(server.Shedder.HasRoom);

        for (short stream = 100; stream < 100 + LoadShedder.OpeningRequests; stream++)
        {
            await client.SendAsync(Opcode.Query, stream, []);
        }

        await server.Dispatcher.HasAsync(LoadShedder.OpeningRequests);
        Assert.Equal((ErrorCode.Overloaded, LoadShedder.Refusal), (await client.AskAsync(Opcode.Query, [])).Error());
        await client.SendAsync(Opcode.Options, 1, []);
        await server.Dispatcher.HasAsync(LoadShedder.OpeningRequests + 1);
        server.Dispatcher.ReleaseAll();
        Assert.Equal(Opcode.Ready, (await client.ReceiveAsync()).Opcode);
    }

    /// <summary>After one large answer, the connection runs out of room while it holds requests that have not started.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(4_000_000)]
    public async Task Requests_that_arrive_together_are_read_before_all_have_started_and_start_in_order(int answerBytes)
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        var starts = new List<(int Stream, long Read)>();
        server.Dispatcher.AnswersAtOnce = request =>
        {
            starts.Add((request.Header.Stream, server.Counters.Requests.Value));
            if (!request.Session.IsStarted)
            {
                request.Session.Start(compresses: false, new Dictionary<string, string>(), needsLogin: false);
            }

            return request.Header.Stream == CqlConnection.StartsPerRead - 1 ? answerBytes : 0;
        };

        var streams = Enumerable.Range(0, 200).ToList();
        await client.SendRawAsync(streams.SelectMany(static i => FrameOf(new FrameHeader(ProtocolVersions.V4, FrameFlags.None, (short)i, Opcode.Query, 0), [])).ToArray());
        foreach (var stream in streams)
        {
            Assert.Equal(stream, (await client.ReceiveAsync()).Header.Stream);
        }

        Assert.Equal(streams, starts.Select(static start => start.Stream));
        Assert.Equal(1, starts[0].Read);
        Assert.InRange(starts[CqlConnection.StartsPerRead].Read, answerBytes == 0 ? 200 : 0, 200);
    }

    [Fact]
    public async Task Concurrency_is_capped_until_the_response_size_is_known()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        for (short i = 0; i < 300; i++)
        {
            await client.SendAsync(Opcode.Query, i, []);
        }

        await server.Dispatcher.HasAsync(256);
        Assert.Equal(256, server.Dispatcher.Seen);
        server.Dispatcher.ReleaseAll();
        await server.Dispatcher.HasAsync(44);
        server.Dispatcher.ReleaseAll();
        for (var i = 0; i < 300; i++)
        {
            Assert.Equal(Opcode.Ready, (await client.ReceiveAsync()).Opcode);
        }
    }

    [Fact]
    public async Task Request_bytes_are_bounded_across_connections_and_released()
    {
        await using var server = await Server.StartAsync(bytesMax: 100_000);
        await using var first = await server.ConnectAsync();
        await using var second = await server.ConnectAsync();
        await first.SendAsync(Opcode.Query, 1, new byte[60_000]);
        await server.Dispatcher.HasAsync(1);

        await second.SendAsync(Opcode.Query, 2, new byte[60_000]);
        Assert.Equal(ErrorCode.Overloaded, (await second.ReceiveAsync()).Error().Code);

        server.Dispatcher.ReleaseAll();
        await first.ReceiveAsync();
        await server.GivenBackAsync();
        await second.SendAsync(Opcode.Query, 3, new byte[60_000]);
        await server.Dispatcher.HasAsync(1);
        server.Dispatcher.ReleaseAll();
        Assert.Equal(3, (await second.ReceiveAsync()).Header.Stream);
        await server.GivenBackAsync();
    }

    [Fact]
    public async Task A_frame_that_arrives_in_part_is_counted_and_skipped_when_there_is_no_room()
    {
        await using var server = await Server.StartAsync(bytesMax: 100_000);
        await using var client = await server.ConnectAsync();
        var frame = FrameOf(new FrameHeader(4, FrameFlags.None, 1, Opcode.Query, 500_000), new byte[500_000]);
        var sending = client.SendRawAsync(frame);
        Assert.Equal(ErrorCode.Overloaded, (await client.ReceiveAsync()).Error().Code);
        await sending;

        await client.SendAsync(Opcode.Query, 2, []);
        await server.Dispatcher.HasAsync(1);
        server.Dispatcher.ReleaseAll();
        Assert.Equal(2, (await client.ReceiveAsync()).Header.Stream);
        await server.GivenBackAsync();
    }

    [Fact]
    public async Task A_stalled_large_frame_ends_its_connection_and_releases_its_bytes()
    {
        await using var server = await Server.StartAsync(options: new ListenerOptions
        {
            FrameDeadline = TimeSpan.FromMilliseconds(100), SweepPeriod = TimeSpan.FromMilliseconds(20), HandshakeDeadline = TimeSpan.FromHours(1),
        });
        await using var client = await server.ConnectAsync();
        await client.SendRawAsync(FrameOf(new FrameHeader(4, FrameFlags.None, 1, Opcode.Query, 500_000), new byte[200_000]));
        await client.ExpectCloseAsync();
        await server.ClosedAsync();
        Assert.Equal((1, 0), (server.Counters.ConnectionsDropped.Value, server.Budget.Bytes));
    }

    [Fact]
    public async Task Stopping_drains_in_flight_requests_and_accepts_no_new_ones()
    {
        await using var server = await Server.StartAsync();
        await using var client = await server.ConnectAsync();
        await client.SendAsync(Opcode.Query, 1, []);
        await server.Dispatcher.HasAsync(1);

        var stopping = server.DisposeAsync();
        await client.SendAsync(Opcode.Query, 2, []);
        server.Dispatcher.Release(1);

        Assert.Equal(1, (await client.ReceiveAsync()).Header.Stream);
        await client.ExpectCloseAsync();
        await stopping;
        Assert.Equal(1, server.Dispatcher.Seen);
    }

    private sealed class Server : IAsyncDisposable
    {
        private readonly MemoryNetwork _network = new();
        private readonly CqlListener _listener;

        private Server(long bytesMax, ListenerOptions options)
        {
            Budget = new RequestBudget(bytesMax);
            _listener = new CqlListener(
                new ConnectionServices(Dispatcher, new RequestPool(Budget), TimeProvider.System, Counters, NullLogger.Instance) { Shedder = Shedder },
                options);
        }

        public StalledDispatcher Dispatcher { get; } = new();

        public ServerCounters Counters { get; } = new();

        public LoadShedder Shedder { get; } = new(TimeSpan.FromHours(1), TimeProvider.System);

        public RequestBudget Budget { get; }

        public static async Task<Server> StartAsync(long bytesMax = long.MaxValue, ListenerOptions? options = null)
        {
            var server = new Server(bytesMax, options ?? new ListenerOptions { HandshakeDeadline = TimeSpan.FromHours(1) });
            await server._listener.StartAsync(server._network, Address, CancellationToken.None);
            return server;
        }

        public async Task<TestClient> ConnectAsync() => new(await _network.ConnectAsync(Address, Address, CancellationToken.None));

        /// <summary>Waits for the budget to drain: a request's bytes are released just after its response is sent.</summary>
        public async Task GivenBackAsync()
        {
            using var maxWait = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            while (Budget.Bytes != 0)
            {
                maxWait.Token.ThrowIfCancellationRequested();
                await Task.Yield();
            }
        }

        public async Task ClosedAsync()
        {
            while (Counters.ConnectionsOpen.Value > 0)
            {
                await Task.Yield();
            }
        }

        public ValueTask DisposeAsync() => _listener.DisposeAsync();
    }

    private sealed class StalledDispatcher : IRequestDispatcher
    {
        private readonly Lock _gate = new();
        private readonly SortedDictionary<short, TaskCompletionSource> _waiting = [];

        public int Seen { get; private set; }

        /// <summary>If set, it gives the length of each answer, and nothing is stalled.</summary>
        public Func<ClientRequest, int>? AnswersAtOnce { get; set; }

        public async ValueTask AnswerAsync(ClientRequest request)
        {
            var length = AnswersAtOnce?.Invoke(request);
            await (length is null ? StallAsync(request) : Task.CompletedTask);
            request.Response.BeginFrame(FrameFlags.None);
            request.Response.GetSpan(length ?? 0);
            request.Response.Advance(length ?? 0);
            request.Response.EndFrame(Opcode.Ready, request.Header.Stream);
        }

        private Task StallAsync(ClientRequest request)
        {
            var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_gate)
            {
                Seen++;
                _waiting.Add(request.Header.Stream, release);
            }

            return release.Task;
        }

        public async Task HasAsync(int count)
        {
            using var maxWait = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            while (true)
            {
                lock (_gate)
                {
                    if (_waiting.Count == count)
                    {
                        return;
                    }
                }

                maxWait.Token.ThrowIfCancellationRequested();
                await Task.Yield();
            }
        }

        public void Release(short stream)
        {
            TaskCompletionSource release;
            lock (_gate)
            {
                _waiting.Remove(stream, out release!);
            }

            release.SetResult();
        }

        public void ReleaseAll()
        {
            List<TaskCompletionSource> all;
            lock (_gate)
            {
                all = [.. _waiting.Values];
                _waiting.Clear();
            }

            foreach (var release in all)
            {
                release.SetResult();
            }
        }
    }
}
