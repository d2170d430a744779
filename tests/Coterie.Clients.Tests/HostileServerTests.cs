using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Coterie.Protocol;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

public sealed class HostileServerTests(Database database)
{
    private readonly FaultyLink _link = new();

    [Theory]
    [InlineData("485454502f312e312034303020426164", "does not speak CQL")]
    [InlineData("84000000027fffffff", "the limit is")]
    [InlineData("840000000280000000", "does not speak CQL")]
    [InlineData("8401000002000000057fffffff00", "cannot hold")]
    [InlineData("84000000000000000400", "did not answer")]
    [InlineData("840000", "did not answer")]
    [InlineData("", "did not answer")]
    [InlineData("8400000000000000020000", "ends too early")]
    [InlineData("840000630200000000", "unexpected response")]
    public async Task A_server_that_is_no_node_is_named_in_a_clear_error(string hex, string problem)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var waitsForSilence = problem == "did not answer";
        await using var db = new CoterieClient($"Contact Points={listener.LocalEndpoint};Max Attempts=1;Timeout=90;Connection Timeout={(waitsForSilence ? "0.2" : "60")}");

        var request = db.ExecuteAsync($"DELETE FROM k.t WHERE id = {1}", Cancel);
        using var accepted = hex == "" ? null : await AcceptAsync();

        Assert.Contains(problem, (await Assert.ThrowsAsync<NotAppliedException>(() => request)).Message, StringComparison.Ordinal);

        // On a busy machine, the client may give up before it has connected.
        async Task<Socket?> AcceptAsync()
        {
            var accepting = listener.AcceptSocketAsync(Cancel).AsTask();
            var socket = await Task.WhenAny(accepting, request) == accepting ? await accepting : null;
            await Record.ExceptionAsync(() => socket?.SendAsync(Convert.FromHexString(hex)) ?? Task.CompletedTask);
            return socket;
        }
    }

    /// <summary>Every byte of a result in turn is replaced, and the result is cut at every length.</summary>
    [Fact]
    public async Task A_damaged_result_gives_rows_or_one_of_the_documented_exceptions()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY, a frozen<address>, d decimal, m map<text, duration>, v vector<text, 1>)");
        await database.Client.ExecuteAsync($$"""INSERT INTO {{table}} (id, a, d, m, v) VALUES (1, {tags: {'t'} }, 1.5, {'k': 1h}, ['v'])""", Cancel);
        var (options, body, failures) = (database.Options(), Array.Empty<byte>(), 0);
        await using var db = _link.Connect(options);
        _link.ReplaceNext(frame => (body = frame[FrameHeader.Size..]) is [] ? null : frame);
        await db.QueryFirstOrDefaultAsync<object>($"SELECT * FROM {table}", Cancel);

        foreach (var damaged in Enumerable.Range(0, body.Length).SelectMany(at => new byte[][] { body[..at], With(at, 0xFF), With(at, 0x7F), With(at, 0) }))
        {
            var response = new Connections.Response(new FrameHeader(0x84, FrameFlags.None, 0, Opcode.Result, damaged.Length), damaged);
            var error = Record.Exception(() => Mapping.ResultReader<object>.Rows(response, new()));
            Assert.True(error is null or ConversionException or Model.MalformedDataException, error?.ToString());
            failures += error is null ? 0 : 1;
        }

        Assert.True(failures > body.Length);

        byte[] With(int at, byte value) => [.. body[..at], value, .. body[(at + 1)..]];
    }

    [Fact]
    public async Task A_malformed_answer_leaves_a_write_unknown_and_a_read_is_repeated()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY)");
        await using var db = _link.Connect(database.Options());
        _link.ReplaceNext(Truncated);
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => db.ExecuteAsync($"INSERT INTO {table} (id) VALUES ({1}) IF NOT EXISTS", Cancel));

        _link.ReplaceNext(Truncated);
        Assert.Equal(1, await db.QueryFirstOrDefaultAsync<int>($"SELECT id FROM {table}", Cancel));

        static byte[] Truncated(byte[] frame)
        {
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), 10);
            return frame[..(FrameHeader.Size + 10)];
        }
    }

    [Fact]
    public async Task A_request_without_an_answer_ends_by_its_timeout_or_its_cancellation_and_frees_its_permit()
    {
        var table = await database.TableAsync("(id int PRIMARY KEY)");
        var options = database.Options();
        options.MaxRequests = 1;
        await using var db = _link.Connect(options);
        CqlStatement insert = $"INSERT INTO {table} (id) VALUES ({1})";
        using var cancel = new CancellationTokenSource();
        var swallowed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _link.ReplaceNext(_ => swallowed.TrySetResult() ? [] : null);
        var first = db.ExecuteAsync(insert, cancel.Token);
        await swallowed.Task;

        var waiting = await Assert.ThrowsAsync<NotAppliedException>(() => db.ExecuteAsync(insert, new() { Timeout = TimeSpan.FromMilliseconds(50) }, Cancel));
        Assert.Contains("in flight", waiting.Message, StringComparison.Ordinal);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        // On a busy machine, the time may be up before the write is sent.
        _link.ReplaceNext(static _ => []);
        var late = await Assert.ThrowsAnyAsync<CoterieException>(() => db.ExecuteAsync(insert, new() { Timeout = TimeSpan.FromMilliseconds(300) }, Cancel));
        Assert.True(late is UnknownOutcomeException || (late is NotAppliedException && _link.Requests == 0), late.ToString());

        _link.ReplaceNext(static frame => frame);
        await db.ExecuteAsync(insert, Cancel);
        await db.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => db.ExecuteAsync(insert, Cancel));
    }
}
