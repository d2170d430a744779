using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Coterie.Cli.Tests.Migrate;

/// <summary>A proxy that rewrites each protocol v4 QUERY, so that the node behaves like a different kind of source.</summary>
internal sealed class RewritingProxy : IDisposable
{
    private const int HeaderBytes = 9;
    private const byte Query = 7;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RewritingProxy(IPEndPoint node, Func<string, string> rewrite)
    {
        _listener.Start();
        _ = AcceptAsync(node, rewrite);
    }

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(IPEndPoint node, Func<string, string> rewrite)
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), node, rewrite);
        }
    }

    private static async Task ForwardAsync(TcpClient client, IPEndPoint node, Func<string, string> rewrite)
    {
        using var accepted = client;
        using var server = new TcpClient();
        await server.ConnectAsync(node);
        _ = server.GetStream().CopyToAsync(client.GetStream());
        var header = new byte[HeaderBytes];
        while (await client.GetStream().ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false) == HeaderBytes)
        {
            var body = new byte[BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5))];
            await client.GetStream().ReadExactlyAsync(body);
            if (header[4] == Query)
            {
                var length = BinaryPrimitives.ReadInt32BigEndian(body);
                var text = Encoding.UTF8.GetBytes(rewrite(Encoding.UTF8.GetString(body, sizeof(int), length)));
                body = [0, 0, 0, 0, .. text, .. body[(sizeof(int) + length)..]];
                BinaryPrimitives.WriteInt32BigEndian(body, text.Length);
                BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(5), body.Length);
            }

            await server.GetStream().WriteAsync((byte[])[.. header, .. body]);
        }
    }
}
