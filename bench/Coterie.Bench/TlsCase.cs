using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Certificates;
using Coterie.Model.Consistency;

namespace Coterie.Bench;

/// <summary>Compares throughput with TLS on all connections and with no TLS, in alternating runs. The client's encryption shares the nodes' CPUs.</summary>
internal static class TlsCase
{
    private const int Rounds = 5;
    private const int Connections = 6;
    private const int InFlight = 32;
    private const int Rows = 10_000;

    public static async Task RunAsync(int seconds)
    {
        await using var plain = await BenchCluster.StartAsync();
        CertificateTrust? trust = null;
        await using var secured = await BenchCluster.StartAsync((nodes, directory) =>
        {
            var maker = new CertificateMaker(TimeProvider.System);
            using var authority = maker.MakeAuthority("bench", TimeSpan.FromDays(2));
            using var node = maker.MakeNode(authority, [.. nodes.Select(static node => node.Address.ToString())], TimeSpan.FromDays(1));
            using var key = node.GetECDsaPrivateKey()!;
            File.WriteAllText(Path.Combine(directory, "node.pem"), node.ExportCertificatePem());
            File.WriteAllText(Path.Combine(directory, "node.key"), key.ExportPkcs8PrivateKeyPem());
            File.WriteAllText(Path.Combine(directory, "authority.pem"), authority.ExportCertificatePem());
            trust = CertificateTrust.Load(Path.Combine(directory, "authority.pem"));
            return
            [
                "--Cql:Tls=Optional", "--Peer:Tls=Required", $"--Tls:Certificate={directory}/node.pem", $"--Tls:Key={directory}/node.key", $"--Tls:Authorities={directory}/authority.pem",
            ];
        });
        await plain.CreateTableAsync(onePartition: false);
        await secured.CreateTableAsync(onePartition: false);
        await using var first = await Clients.OpenAsync([.. plain.Servers.Select(static server => new CqlServer(server))]);
        await using var second = await Clients.OpenAsync([.. secured.Servers.Select(server => new CqlServer(server) { Trust = trust })]);
        foreach (var (what, statement) in new[] { ("writes", "INSERT INTO k.t (id, v) VALUES (?, ?)"), ("reads", "SELECT v FROM k.t WHERE id = ?") })
        {
            var ratios = new List<double>();
            await first.RunAsync(statement, TimeSpan.FromSeconds(seconds));
            await second.RunAsync(statement, TimeSpan.FromSeconds(seconds));
            for (var round = 0; round < Rounds; round++)
            {
                var (without, with) = (await first.RunAsync(statement, TimeSpan.FromSeconds(seconds)), await second.RunAsync(statement, TimeSpan.FromSeconds(seconds)));
                ratios.Add(with / without);
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what} a second: {without:F0} without TLS, {with:F0} with it, {with / without:F2}"));
            }

            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: median {Figures.Median(ratios):F2}"));
        }
    }

    /// <summary>Connections to all nodes, with many requests in flight.</summary>
    private sealed class Clients : IAsyncDisposable
    {
        private readonly List<NodeClient> _connections = [];

        public static async Task<Clients> OpenAsync(IReadOnlyList<CqlServer> servers)
        {
            var clients = new Clients();
            for (var i = 0; i < Connections; i++)
            {
                clients._connections.Add(await NodeClient.ConnectAsync(servers[i % servers.Count], CancellationToken.None));
            }

            return clients;
        }

        /// <returns>Requests a second.</returns>
        public async Task<double> RunAsync(string statement, TimeSpan duration)
        {
            var (done, watch) = (0L, Stopwatch.StartNew());
            var value = new byte[100];
            await Task.WhenAll(_connections.SelectMany(connection => Enumerable.Range(0, InFlight).Select(async lane =>
            {
                var random = new Random(lane);
                while (watch.Elapsed < duration)
                {
                    await connection.ExecuteAsync(
                        [(statement, ValuesOf(random.Next(Rows), statement.StartsWith("INSERT", StringComparison.Ordinal) ? value : null))],
                        ConsistencyLevel.Quorum, timestamp: 0);
                    Interlocked.Increment(ref done);
                }
            })));
            return done / watch.Elapsed.TotalSeconds;
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var connection in _connections)
            {
                await connection.DisposeAsync();
            }
        }

        /// <summary>Encodes the bound values: their count, then each in the protocol's [value] format.</summary>
        private static ReadOnlyMemory<byte> ValuesOf(int id, byte[]? value)
        {
            var bytes = new byte[value is null ? 10 : 14 + value.Length];
            bytes[1] = value is null ? (byte)1 : (byte)2;
            bytes[5] = sizeof(int);
            System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(6), id);
            if (value is not null)
            {
                System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(10), value.Length);
                value.CopyTo(bytes, 14);
            }

            return bytes;
        }
    }
}
