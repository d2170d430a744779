using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using K4os.Compression.LZ4;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>A client that sends exactly the bytes a test specifies, valid or not.</summary>
internal sealed class TestClient(INetworkConnection connection, byte version = ProtocolVersions.V4) : IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private PipeReader _input = connection.Input;
    private SegmentWriter? _segments;
    private short _stream;

    public static byte[] Body(Action<FrameWriter> write)
    {
        var writer = new FrameWriter();
        write(writer);
        var body = writer.Written.ToArray();
        writer.Clear();
        return body;
    }

    public static byte[] Int(int value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    public static byte[] Text(string value) => Encoding.UTF8.GetBytes(value);

    public async Task StartAsync(bool compresses = false, bool needsLogin = false)
    {
        var options = new SortedDictionary<string, string> { ["CQL_VERSION"] = "3.0.0", ["DRIVER_NAME"] = "test", ["SOMETHING_NEW"] = "ignored" };
        if (compresses)
        {
            options["COMPRESSION"] = "lz4";
        }

        var answer = await AskAsync(Opcode.Startup, Body(w => WriteMap(w, options)));
        Assert.Equal(needsLogin ? Opcode.Authenticate : Opcode.Ready, answer.Opcode);
        if (version >= ProtocolVersions.V5)
        {
            _input = new SegmentReader(connection.Input, compresses);
            _segments = new SegmentWriter(compresses, isStarted: true);
        }
    }

    public Task<Frame> LogInAsync(string name, string password) => AskAsync(Opcode.AuthResponse, Body(w => w.WriteBytes(Text($"\0{name}\0{password}"))));

    public static void WriteMap(FrameWriter writer, IReadOnlyDictionary<string, string> map)
    {
        writer.WriteShort(map.Count);
        foreach (var (key, value) in map)
        {
            writer.WriteString(key);
            writer.WriteString(value);
        }
    }

    public async Task SendRawAsync(ReadOnlyMemory<byte> bytes) => await connection.Output.WriteAsync(bytes);

    public Task SendAsync(Opcode opcode, short stream, byte[] body, FrameFlags flags = FrameFlags.None) =>
        SendFramesAsync(FrameOf(new FrameHeader(version, flags, stream, opcode, body.Length), body));

    /// <summary>Sends the frames, wrapped in segments if the protocol version uses them.</summary>
    public Task SendFramesAsync(ReadOnlyMemory<byte> frames)
    {
        if (_segments is null)
        {
            return SendRawAsync(frames);
        }

        var segments = new ArrayBufferWriter<byte>();
        for (var sent = 0; sent < frames.Length;)
        {
            sent += _segments.Write(segments, frames.Span[sent..]);
        }

        return SendRawAsync(segments.WrittenMemory);
    }

    public static byte[] FrameOf(FrameHeader header, byte[] body)
    {
        var frame = new byte[FrameHeader.Size + body.Length];
        header.Write(frame);
        body.CopyTo(frame, FrameHeader.Size);
        return frame;
    }

    /// <remarks>A node that gets no CPU for a second runs out of timestamps. It has then applied nothing, so the request is retried.</remarks>
    public async Task<Frame> AskAsync(Opcode opcode, byte[] body, FrameFlags flags = FrameFlags.None)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        while (true)
        {
            var stream = _stream;
            _stream = (short)((_stream + 1) & short.MaxValue);
            await SendAsync(opcode, stream, body, flags);
            var answer = await ReceiveAsync();
            Assert.Equal(stream, answer.Header.Stream);
            if (!answer.IsError || !answer.Error().Message.StartsWith("The clock is waiting for its new ceiling", StringComparison.Ordinal) || maxWait.IsCancellationRequested)
            {
                return answer;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }
    }

    public Task<Frame> QueryAsync(string text, params byte[]?[] values) => QueryAsync(text, ConsistencyLevel.Quorum, values);

    /// <summary>Runs statements that must succeed, and returns the last answer.</summary>
    public async Task<Frame> RunAsync(params string[] statements)
    {
        Frame? answer = null;
        foreach (var statement in statements)
        {
            answer = await QueryAsync(statement);
            Assert.False(answer.IsError, answer.IsError ? $"{statement[..Math.Min(statement.Length, 200)]}: {answer.Error()}" : "");
        }

        return answer!;
    }

    /// <summary>The first column of each row, which is an int.</summary>
    public async Task<List<int>> IntsAsync(string select) => [.. (await RunAsync(select)).Rows().Rows.Select(static row => System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(row[0]))];

    public Task<Frame> QueryAsync(string text, ConsistencyLevel level, params byte[]?[] values) =>
        AskAsync(Opcode.Query, Body(w =>
        {
            w.WriteBytes(Text(text));
            WriteParameters(w, level, values, version: version);
        }));

    public static void WriteQuery(FrameWriter w, string text, ConsistencyLevel level, params byte[]?[] values)
    {
        w.WriteBytes(Text(text));
        WriteParameters(w, level, values);
    }

    /// <param name="pageSize">0: no page size.</param>
    public static void WriteParameters(
        FrameWriter w,
        ConsistencyLevel level,
        byte[]?[] values,
        int pageSize = 0,
        byte[]? state = null,
        bool skipsMetadata = false,
        long? timestamp = null,
        byte version = ProtocolVersions.V4,
        string? keyspace = null,
        int? now = null)
    {
        w.WriteShort((int)level);
        var flags = (values.Length > 0 ? 1 : 0) | (skipsMetadata ? 2 : 0) | (pageSize != 0 ? 4 : 0) | (state is not null ? 8 : 0) | (timestamp is not null ? 0x20 : 0)
            | (keyspace is not null ? 0x80 : 0) | (now is not null ? 0x100 : 0);
        WriteFlags(w, flags, version);
        if (values.Length > 0)
        {
            WriteValues(w, values);
        }

        if (pageSize != 0)
        {
            w.WriteInt(pageSize);
        }

        if (state is not null)
        {
            w.WriteBytes(state);
        }

        if (timestamp is { } stamp)
        {
            w.WriteInt((int)(stamp >> 32));
            w.WriteInt((int)stamp);
        }

        if (keyspace is not null)
        {
            w.WriteString(keyspace);
        }

        if (now is { } seconds)
        {
            w.WriteInt(seconds);
        }
    }

    public static void WriteFlags(FrameWriter w, int flags, byte version)
    {
        if (version == ProtocolVersions.V4)
        {
            w.WriteByte((byte)flags);
        }
        else
        {
            w.WriteInt(flags);
        }
    }

    public static void WriteValues(FrameWriter w, byte[]?[] values)
    {
        w.WriteShort(values.Length);
        foreach (var value in values)
        {
            if (value is null)
            {
                w.WriteInt(-1);
            }
            else
            {
                w.WriteBytes(value);
            }
        }
    }

    /// <summary>Prepares and returns the id.</summary>
    public async Task<byte[]> PrepareAsync(string text) => (await PrepareAsync(text, null)).Id;

    /// <param name="keyspace">Sent only in protocol v5.</param>
    public async Task<(byte[] Id, byte[] Columns)> PrepareAsync(string text, string? keyspace)
    {
        var answer = await AskAsync(Opcode.Prepare, Body(w =>
        {
            w.WriteBytes(Text(text));
            if (version >= ProtocolVersions.V5)
            {
                w.WriteInt(keyspace is null ? 0 : 1);
            }

            if (keyspace is not null)
            {
                w.WriteString(keyspace);
            }
        }));
        if (answer.Opcode == Opcode.Error)
        {
            Assert.Fail($"{answer.Error()}");
        }

        return IdsOf(answer);
    }

    public Task<Frame> ExecuteAsync(byte[] id, params byte[]?[] values) => ExecuteAsync(id, [], values);

    /// <param name="columns">The client's result metadata id, sent only in protocol v5.</param>
    public Task<Frame> ExecuteAsync(byte[] id, byte[] columns, byte[]?[] values, bool skipsMetadata = false) => AskAsync(Opcode.Execute, Body(w =>
    {
        w.WriteShortBytes(id);
        if (version >= ProtocolVersions.V5)
        {
            w.WriteShortBytes(columns);
        }

        WriteParameters(w, ConsistencyLevel.Quorum, values, skipsMetadata: skipsMetadata, version: version);
    }));

    /// <summary>The next frame, decompressed.</summary>
    public async Task<Frame> ReceiveAsync() =>
        await TryReceiveAsync() ?? throw new IOException("The server has closed the connection.");

    /// <summary>The next frame, or null if the server has closed the connection.</summary>
    public async Task<Frame?> TryReceiveAsync()
    {
        while (true)
        {
            ReadResult result;
            try
            {
                result = await _input.ReadAsync().AsTask().WaitAsync(MaxWait);
            }
            catch (IOException)
            {
                return null;
            }

            if (TryTake(result.Buffer) is { } frame)
            {
                _input.AdvanceTo(result.Buffer.GetPosition(FrameHeader.Size + frame.Header.Length));
                return frame with { Body = Plain(frame) };
            }

            _input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
            if (result.IsCompleted)
            {
                return null;
            }
        }
    }

    /// <summary>Discards frames until the server closes the connection.</summary>
    public async Task ExpectCloseAsync()
    {
        while (await TryReceiveAsync() is not null)
        {
        }
    }

    public async ValueTask DisposeAsync() => await connection.DisposeAsync();

    private static Frame? TryTake(ReadOnlySequence<byte> buffer)
    {
        if (buffer.Length < FrameHeader.Size)
        {
            return null;
        }

        var header = FrameHeader.Read(buffer.Slice(0, FrameHeader.Size).ToArray());
        Assert.True(header.IsResponse);
        return buffer.Length < FrameHeader.Size + header.Length ? null : new Frame(header, buffer.Slice(FrameHeader.Size, header.Length).ToArray());
    }

    private static byte[] Plain(Frame frame)
    {
        if ((frame.Header.Flags & FrameFlags.Compressed) == 0)
        {
            return frame.Body;
        }

        var plain = new byte[BinaryPrimitives.ReadInt32BigEndian(frame.Body)];
        Assert.Equal(plain.Length, LZ4Codec.Decode(frame.Body.AsSpan(4), plain));
        return plain;
    }

    private (byte[] Id, byte[] Columns) IdsOf(Frame prepared)
    {
        var reader = prepared.Reader();
        Assert.Equal(4, reader.ReadInt());
        return (reader.ReadShortBytes().ToArray(), version >= ProtocolVersions.V5 ? reader.ReadShortBytes().ToArray() : []);
    }
}
