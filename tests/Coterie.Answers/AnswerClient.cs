using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Answers;

/// <summary>Sends one statement at a time in native protocol v4, and formats the answer as in the answer files.</summary>
internal sealed class AnswerClient : IDisposable
{
    public const string NextPage = "-- page";

    private const byte RequestVersion = 4;

    private static readonly AnswerType Text = new("text", []);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private static readonly Dictionary<int, string> Errors = new()
    {
        [0x0000] = "server", [0x000A] = "protocol", [0x0100] = "credentials", [0x1000] = "unavailable", [0x1001] = "overloaded", [0x1100] = "write-timeout", [0x1200] = "read-timeout",
        [0x1300] = "read-failure", [0x1400] = "function-failure", [0x1500] = "write-failure", [0x2000] = "syntax", [0x2100] = "unauthorized", [0x2200] = "invalid",
        [0x2300] = "configuration", [0x2400] = "exists", [0x2500] = "unprepared",
    };

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly FrameWriter _frame = new();

    [Flags]
    private enum QueryFlags
    {
        Values = 0x01,
        PageSize = 0x04,
        PagingState = 0x08,
        SerialLevel = 0x10,
        Timestamp = 0x20,
    }

    /// <param name="user">NAME:PASSWORD, or null if authentication is off.</param>
    /// <exception cref="AnswerErrorException">The server rejected the credentials.</exception>
    public static async Task<AnswerClient> ConnectAsync(IPEndPoint node, string? user = null)
    {
        var client = new AnswerClient();
        await client._socket.ConnectAsync(node);
        client.BeginRequest();
        client._frame.WriteShort(1);
        client._frame.WriteString("CQL_VERSION");
        client._frame.WriteString("3.0.0");
        await client.SendAsync(Opcode.Startup);
        if (user is not null)
        {
            await client.LogInAsync(user);
        }

        return client;
    }

    /// <summary>Runs a statement and returns its answer as lines. An error becomes one line with its kind.</summary>
    public async Task<IReadOnlyList<string>> AskAsync(Exchange exchange)
    {
        try
        {
            var options = exchange.Options;
            if (options.ContainsKey("prepare"))
            {
                return (await PrepareAsync(exchange.Statement)).Lines;
            }

            var prepared = options.ContainsKey("bind") ? await PrepareAsync(exchange.Statement) : null;
            var lines = new List<string>();
            byte[]? state = null;
            do
            {
                (var page, state) = await RunAsync(exchange, prepared, state);
                lines.AddRange(lines.Count == 0 ? page : [NextPage, .. page.Skip(1)]);
            }
            while (state is not null && options.ContainsKey("page"));
            return lines;
        }
        catch (AnswerErrorException error)
        {
            return [error.Message];
        }
    }

    public Task<IReadOnlyList<string>> AskAsync(string statement) => AskAsync(new Exchange(statement, new Dictionary<string, string>(), []));

    public void Dispose() => _socket.Dispose();

    private async Task LogInAsync(string user)
    {
        try
        {
            var parts = user.Split(':', 2);
            BeginRequest();
            _frame.WriteBytes(Encoding.UTF8.GetBytes($"\0{parts[0]}\0{parts[1]}"));
            await SendAsync(Opcode.AuthResponse);
        }
        catch (AnswerErrorException)
        {
            Dispose();
            throw;
        }
    }

    private static ConsistencyLevel Level(string name) => Enum.Parse<ConsistencyLevel>(name.Replace("_", "", StringComparison.Ordinal), ignoreCase: true);

    private void BeginRequest()
    {
        _frame.Clear();
        _frame.BeginFrame(FrameFlags.None);
    }

    private async Task<(List<string> Lines, byte[]? State)> RunAsync(Exchange exchange, Prepared? prepared, byte[]? state)
    {
        var options = exchange.Options;
        var values = prepared is null ? [] : AnswerValue.Parse(options["bind"]);
        var page = options.GetValueOrDefault("page");
        var serial = options.GetValueOrDefault("serial");
        var timestamp = options.GetValueOrDefault("at");
        BeginRequest();
        if (prepared is null)
        {
            _frame.WriteBytes(Encoding.UTF8.GetBytes(exchange.Statement));
        }
        else
        {
            _frame.WriteShortBytes(prepared.Id);
        }

        _frame.WriteShort((int)Level(options.GetValueOrDefault("level", "QUORUM")));
        _frame.WriteByte((byte)((values.Count > 0 ? QueryFlags.Values : 0) | (page is null ? 0 : QueryFlags.PageSize) | (state is null ? 0 : QueryFlags.PagingState)
            | (serial is null ? 0 : QueryFlags.SerialLevel) | (timestamp is null ? 0 : QueryFlags.Timestamp)));
        if (values.Count > 0)
        {
            _frame.WriteShort(values.Count);
            for (var i = 0; i < values.Count; i++)
            {
                AnswerValue.Write(_frame, i < prepared!.Markers.Count ? prepared.Markers[i].Type : Text, values[i]);
            }
        }

        if (page is not null)
        {
            _frame.WriteInt(int.Parse(page, CultureInfo.InvariantCulture));
        }

        if (state is not null)
        {
            _frame.WriteBytes(state);
        }

        if (serial is not null)
        {
            _frame.WriteShort((int)Level(serial));
        }

        if (timestamp is not null)
        {
            BinaryPrimitives.WriteInt64BigEndian(_frame.GetSpan(sizeof(long)), long.Parse(timestamp, CultureInfo.InvariantCulture));
            _frame.Advance(sizeof(long));
        }

        return ReadResult(await SendAsync(prepared is null ? Opcode.Query : Opcode.Execute));
    }

    private static (List<string> Lines, byte[]? State) ReadResult(ReadOnlyMemory<byte> body)
    {
        var reader = new BodyReader(body);
        switch (reader.ReadInt())
        {
            case 5:
                return ([$"schema {reader.ReadString()} {reader.ReadString()}"], null);
            case 2:
                var (columns, state) = ReadColumns(ref reader, keys: null);
                var lines = new List<string> { string.Join(" | ", columns) };
                for (var rows = reader.ReadInt(); rows > 0; rows--)
                {
                    var texts = new string[columns.Count];
                    for (var i = 0; i < texts.Length; i++)
                    {
                        texts[i] = reader.ReadBytes() is { } value ? AnswerText.Of(columns[i].Type, value.Span) : "null";
                    }

                    lines.Add(string.Join(" | ", texts));
                }

                return (lines, state);
            default:
                return (["ok"], null);
        }
    }

    private async Task<Prepared> PrepareAsync(string statement)
    {
        BeginRequest();
        _frame.WriteBytes(Encoding.UTF8.GetBytes(statement));
        return ReadPrepared(await SendAsync(Opcode.Prepare));
    }

    private static Prepared ReadPrepared(ReadOnlyMemory<byte> body)
    {
        var reader = new BodyReader(body);
        reader.ReadInt();
        var id = reader.ReadShortBytes().ToArray();
        var keys = new List<int>();
        var (markers, _) = ReadColumns(ref reader, keys);
        var (columns, _) = ReadColumns(ref reader, keys: null);
        return new Prepared(id, markers, [$"markers {string.Join(", ", markers)}", $"keys {string.Join(", ", keys)}", $"columns {string.Join(", ", columns)}"]);
    }

    /// <param name="reader">Positioned at the metadata of a result or, if <paramref name="keys"/> is given, of bind markers.</param>
    /// <param name="keys">Receives the indexes of the bind markers that form the partition key.</param>
    private static (List<Column> Columns, byte[]? State) ReadColumns(ref BodyReader reader, List<int>? keys)
    {
        var flags = reader.ReadInt();
        var count = reader.ReadInt();
        for (var i = keys is null ? 0 : reader.ReadInt(); i > 0; i--)
        {
            keys!.Add(reader.ReadShort());
        }

        var columns = new List<Column>();
        var state = (flags & 2) != 0 ? reader.ReadBytes()?.ToArray() : null;
        if ((flags & 4) != 0)
        {
            return (columns, state);
        }

        if ((flags & 1) != 0)
        {
            reader.ReadString();
            reader.ReadString();
        }

        for (; count > 0; count--)
        {
            if ((flags & 1) == 0)
            {
                reader.ReadString();
                reader.ReadString();
            }

            columns.Add(new Column(reader.ReadString(), AnswerType.Read(ref reader)));
        }

        return (columns, state);
    }

    /// <exception cref="AnswerErrorException">The server answered with an error.</exception>
    private async Task<ReadOnlyMemory<byte>> SendAsync(Opcode opcode)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        _frame.EndFrame(opcode, stream: 0);
        var request = _frame.Written.ToArray();
        request[0] = RequestVersion;
        for (var sent = 0; sent < request.Length;)
        {
            sent += await _socket.SendAsync(request.AsMemory(sent), maxWait.Token);
        }

        var header = FrameHeader.Read(await ReceiveAsync(FrameHeader.Size, maxWait.Token));
        var answer = await ReceiveAsync(header.Length, maxWait.Token);
        return SkipPrelude(header, answer);
    }

    private static ReadOnlyMemory<byte> SkipPrelude(FrameHeader header, ReadOnlyMemory<byte> answer)
    {
        var reader = new BodyReader(answer);
        for (var i = (header.Flags & FrameFlags.Warning) != 0 ? reader.ReadShort() : 0; i > 0; i--)
        {
            reader.ReadString();
        }

        if (header.Opcode != Opcode.Error)
        {
            return answer[reader.Position..];
        }

        var code = reader.ReadInt();
        throw new AnswerErrorException($"error {Errors.GetValueOrDefault(code) ?? $"0x{code:x4}"}");
    }

    private async Task<byte[]> ReceiveAsync(int count, CancellationToken cancellationToken)
    {
        var bytes = new byte[count];
        for (var received = 0; received < count;)
        {
            var more = await _socket.ReceiveAsync(bytes.AsMemory(received), cancellationToken);
            received += more > 0 ? more : throw new IOException("The server closed the connection");
        }

        return bytes;
    }

    private sealed record Column(string Name, AnswerType Type)
    {
        public override string ToString() => $"{Name} {Type}";
    }

    private sealed record Prepared(byte[] Id, IReadOnlyList<Column> Markers, IReadOnlyList<string> Lines);
}

/// <summary>The server answered with an error. The message is the error kind, as written in the answer files.</summary>
internal sealed class AnswerErrorException(string kind) : Exception(kind);
