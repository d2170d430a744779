using System.Buffers.Text;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Coterie.Bench;

/// <summary>DynamoDB load clients that use little CPU, since they share cores with the nodes. Each has one socket and one request in flight.</summary>
internal static class DynamoLoad
{
    private static readonly TimeSpan Warmup = TimeSpan.FromSeconds(1);

    /// <exception cref="InvalidOperationException">The response status is not 200.</exception>
    public static async Task<string> AskAsync(IPEndPoint server, string operation, string body)
    {
        using var client = await Connection.OpenAsync(server);
        return Encoding.UTF8.GetString((await client.AskAsync(operation, body)).Span);
    }

    /// <param name="body">Returns the body of a client's next request, given the client's number.</param>
    /// <returns>Requests per second, the median latency in milliseconds, and the number of all responses, including those during warm-up.</returns>
    public static async Task<(double Rate, double Median, long All)> RunAsync(IReadOnlyList<IPEndPoint> servers, int clients, TimeSpan duration, string operation, Func<int, string> body)
    {
        var (watch, all) = (Stopwatch.StartNew(), 0L);
        var delays = await Task.WhenAll(Enumerable.Range(0, clients).Select(async number =>
        {
            using var client = await Connection.OpenAsync(servers[number % servers.Count]);
            var own = new List<double>();
            for (var began = watch.Elapsed; began < Warmup + duration; began = watch.Elapsed)
            {
                await client.AskAsync(operation, body(number));
                Interlocked.Increment(ref all);
                if (began >= Warmup)
                {
                    own.Add((watch.Elapsed - began).TotalMilliseconds);
                }
            }

            return own;
        }));
        return (delays.Sum(static own => own.Count) / duration.TotalSeconds, Figures.Median(delays.SelectMany(static own => own)), all);
    }

    public sealed class Connection(Socket socket) : IDisposable
    {
        private byte[] _answer = new byte[16 * 1024];

        public static async Task<Connection> OpenAsync(IPEndPoint server)
        {
            var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(server);
            return new Connection(socket);
        }

        /// <param name="body">Must be ASCII.</param>
        public async ValueTask<ReadOnlyMemory<byte>> AskAsync(string operation, string body)
        {
            await socket.SendAsync(Encoding.ASCII.GetBytes(
                $"POST / HTTP/1.1\r\nHost: bench\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
            for (var length = 0; ;)
            {
                Array.Resize(ref _answer, length < _answer.Length ? _answer.Length : 2 * length);
                length += await socket.ReceiveAsync(_answer.AsMemory(length)) is > 0 and var more ? more : throw new IOException("The node has closed the connection.");
                if (BodyStart(_answer.AsSpan(0, length)) is { } start)
                {
                    return _answer.AsSpan().StartsWith("HTTP/1.1 200"u8) ? _answer.AsMemory(start..length) : throw new InvalidOperationException(Encoding.UTF8.GetString(_answer, 0, length));
                }
            }
        }

        public void Dispose() => socket.Dispose();

        /// <summary>Returns the offset of the body, or null if the response is still incomplete.</summary>
        private static int? BodyStart(ReadOnlySpan<byte> answer)
        {
            var header = "Content-Length: "u8;
            var start = answer.IndexOf("\r\n\r\n"u8) + 4;
            return start >= 4 && Utf8Parser.TryParse(answer[(answer.IndexOf(header) + header.Length)..], out int length, out _) && answer.Length >= start + length ? start : null;
        }
    }
}
