using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Connections;

/// <summary>Client-visible features of native protocol v5 that v4 does not have.</summary>
public sealed class ProtocolV5Tests
{
    private const byte V5 = ProtocolVersions.V5;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Small_and_large_statements_are_sent_in_segments(bool compresses)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(compresses: compresses, version: V5);
        await Schema.CreateAsync(client);
        var large = new string('x', 500_000);
        (await client.QueryAsync("INSERT INTO k.t (id, v) VALUES (?, ?)", Int(1), Text(large))).ExpectVoid();
        (await client.QueryAsync("INSERT INTO k.t (id, v) VALUES (?, ?)", Int(2), Text("small"))).ExpectVoid();
        var rows = await client.QueryAsync("SELECT * FROM k.t");
        Assert.Equal(0x85, rows.Header.Version);
        Assert.Equal(["small", large], rows.Rows().Rows.Select(r => System.Text.Encoding.UTF8.GetString(r[1]!)).OrderBy(v => v.Length));
    }

    [Fact]
    public async Task Many_requests_in_one_segment_are_all_answered()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(version: V5);
        var frames = Enumerable.Range(0, 100).SelectMany(i => FrameOf(new FrameHeader(V5, FrameFlags.None, (short)i, Opcode.Options, 0), []));
        await client.SendFramesAsync(frames.ToArray());
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(Opcode.Supported, (await client.ReceiveAsync()).Opcode);
        }
    }

    [Fact]
    public async Task A_wrong_checksum_is_a_protocol_error_and_ends_the_connection()
    {
        await using var cluster = await TestCluster.StartAsync();
        foreach (var at in new[] { 1, 4, 8, 17 })
        {
            await using var client = await cluster.ConnectAsync(version: V5);
            var segment = Convert.FromHexString("090002A4C8C1050000010500000000B5557486");
            segment[at] ^= 1;
            await client.SendRawAsync(segment);
            var (code, message) = (await client.ReceiveAsync()).Error();
            Assert.Equal(ErrorCode.Protocol, code);
            Assert.Contains("checksum", message, StringComparison.Ordinal);
            await client.ExpectCloseAsync();
        }

        await using var other = await cluster.ConnectAsync();
        Assert.Single((await other.QueryAsync("SELECT key FROM system.local")).Rows().Rows);
    }

    [Fact]
    public async Task Random_bytes_between_or_in_segments_end_only_their_connection()
    {
        await using var cluster = await TestCluster.StartAsync();
        var random = new Random(13);
        for (var i = 0; i < 200; i++)
        {
            var compresses = random.Next(2) == 0;
            await using var client = await cluster.ConnectAsync(compresses: compresses, version: V5);
            var noise = new byte[random.Next(20, 3_000)];
            random.NextBytes(noise);
            await client.SendRawAsync(random.Next(2) == 0 ? noise : Segment(noise, compresses, random));
            await client.ExpectCloseAsync();
        }

        await using var other = await cluster.ConnectAsync(version: V5);
        Assert.Single((await other.QueryAsync("SELECT key FROM system.local")).Rows().Rows);
        Assert.False(cluster.Nodes[0].Failed.IsCompleted);
    }

    /// <summary>A segment with valid checksums.</summary>
    private static byte[] Segment(byte[] payload, bool compresses, Random random)
    {
        var header = new byte[SegmentHeader.SizeOf(compresses)];
        new SegmentHeader(payload.Length, compresses ? random.Next(SegmentHeader.PayloadBytesMax + 1) : 0, IsSelfContained: true).Write(header);
        return [.. header, .. payload, .. BitConverter.GetBytes(new SegmentChecksum().OfPayload(payload))];
    }

    [Theory]
    [InlineData(4, 5)]
    [InlineData(5, 4)]
    public async Task The_version_of_a_connection_is_that_of_STARTUP(byte first, byte then)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectRawAsync(version: first);

        // The version may change before STARTUP.
        await client.SendRawAsync(FrameOf(new FrameHeader(then, FrameFlags.None, 1, Opcode.Options, 0), []));
        Assert.Equal(then | 0x80, (await client.ReceiveAsync()).Header.Version);
        await client.StartAsync();
        await client.SendFramesAsync(FrameOf(new FrameHeader(then, FrameFlags.None, 1, Opcode.Options, 0), []));
        var refused = await client.ReceiveAsync();
        Assert.Equal(first | 0x80, refused.Header.Version);
        Assert.Contains($"Got {then}/v{then} but previous messages on this connection had version {first}/v{first}", refused.Error().Message, StringComparison.Ordinal);
        await client.ExpectCloseAsync();
    }

    [Fact]
    public async Task A_statement_prepared_before_ALTER_TABLE_returns_the_new_metadata_once()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(version: V5);
        await Schema.CreateAsync(client);
        await client.QueryAsync("INSERT INTO k.t (id, v) VALUES (1, 'x')");
        var (id, columns) = await client.PrepareAsync("SELECT * FROM k.t WHERE id = ?", null);
        Assert.False((await SelectAsync(columns)).HasMetadata);

        await client.QueryAsync("ALTER TABLE k.t ADD a int");
        var changed = await SelectAsync(columns);
        Assert.Equal(["id", "a", "v"], changed.Columns.Select(c => c.Name));
        Assert.NotEqual(columns, changed.NewColumns);

        var known = await SelectAsync(changed.NewColumns!);
        Assert.False(known.HasMetadata);
        Assert.Null(known.NewColumns);
        Assert.Equal(3, known.Rows[0].Length);

        async Task<TestRows> SelectAsync(byte[] known) => (await client.ExecuteAsync(id, known, [Int(1)], skipsMetadata: true)).Rows();
    }

    [Fact]
    public async Task A_requests_keyspace_overrides_the_connections()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(version: V5);
        await Schema.CreateAsync(client);
        await client.QueryAsync("USE system");
        await AskAsync(Opcode.Query, w => w.WriteBytes(Text("INSERT INTO t (id, v) VALUES (1, 'query')")));
        await AskAsync(Opcode.Batch, w =>
        {
            w.WriteByte(1);
            w.WriteShort(1);
            w.WriteByte(0);
            w.WriteBytes(Text("INSERT INTO t (id, v) VALUES (2, 'batch')"));
            w.WriteShort(0);
        });
        var (id, _) = await client.PrepareAsync("INSERT INTO t (id, v) VALUES (3, 'prepared')", "k");
        (await client.ExecuteAsync(id)).ExpectVoid();
        Assert.Equal(3, (await client.QueryAsync("SELECT * FROM k.t")).Rows().Rows.Count);
        Assert.Equal(ErrorCode.Invalid, (await client.QueryAsync("SELECT * FROM t")).Error().Code);

        async Task AskAsync(Opcode opcode, Action<FrameWriter> statement) => (await client.AskAsync(opcode, Body(w =>
        {
            statement(w);
            WriteParameters(w, ConsistencyLevel.One, [], version: V5, keyspace: "k");
        }))).ExpectVoid();
    }

    [Fact]
    public async Task A_requests_now_in_seconds_determines_expiry()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(version: V5);
        await Schema.CreateAsync(client);
        var now = (int)TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        (await AskAsync("INSERT INTO k.t (id, v) VALUES (1, 'x') USING TTL 1000", null)).ExpectVoid();
        (await AskAsync("INSERT INTO k.t (id, v) VALUES (2, 'y') USING TTL 1000", now + 5_000)).ExpectVoid();

        Assert.Equal("1 2", await IdsAsync(null));
        Assert.Equal("2", await IdsAsync(now + 3_000));
        Assert.Empty(await IdsAsync(now + 8_000));
        Assert.Equal("1 2", await IdsAsync(null));

        var (code, message) = (await AskAsync("INSERT INTO k.t (id, v) VALUES (3, 'z') USING TTL 10", now - 5_000)).Error();
        Assert.Equal(ErrorCode.Invalid, code);
        Assert.Contains("would have expired", message, StringComparison.Ordinal);

        await AskAsync("CREATE TABLE k.events (id int PRIMARY KEY) WITH max_ttl = 10", null);
        foreach (var condition in new[] { "", "IF NOT EXISTS" })
        {
            (_, message) = (await AskAsync($"INSERT INTO k.events (id) VALUES (1) {condition}", now + 5_000)).Error();
            Assert.Contains("cannot set now_in_seconds", message, StringComparison.Ordinal);
        }

        async Task<string> IdsAsync(int? at)
        {
            var rows = (await AskAsync("SELECT id FROM k.t", at)).Rows();
            return string.Join(' ', Enumerable.Range(0, rows.Rows.Count).Select(i => rows.Int(i, "id")).Order());
        }

        Task<Frame> AskAsync(string text, int? at) => client.AskAsync(Opcode.Query, Body(w =>
        {
            w.WriteBytes(Text(text));
            WriteParameters(w, ConsistencyLevel.Quorum, [], version: V5, now: at);
        }));
    }
}
