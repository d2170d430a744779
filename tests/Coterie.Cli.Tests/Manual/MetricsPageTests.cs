using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Coterie.Clients;
using Coterie.Testing;

namespace Coterie.Cli.Tests.Manual;

/// <summary>Checks the names, types and labels in the first column of <c>docs/metrics.md</c> against what is exported.</summary>
public sealed partial class MetricsPageTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coterie-metrics-");

    private readonly List<string> _documented =
    [
        .. RepositoryFiles.TableRows("docs/metrics.md").SelectMany(static row => row[0].Split(", ")).Select(static name => name.Trim('`')),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_page_has_each_metric_of_a_node_with_its_type_and_labels()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 2, Settings = Certificate() });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var (types, labels) = (new Dictionary<string, string>(), new Dictionary<string, string>());

        // Some metrics have no series until there is a Raft group, a compared table or a hint.
        const string Replication = "replication = {'class': 'SimpleStrategy', 'replication_factor': 2}";
        await cluster.ExecuteScriptAsync($"""
            CREATE KEYSPACE led WITH {Replication} AND consistency = 'global'; CREATE TABLE led.t (id int PRIMARY KEY);
            CREATE KEYSPACE k WITH {Replication}; CREATE TABLE k.t (id int PRIMARY KEY);
            INSERT INTO led.t (id) VALUES (1); INSERT INTO k.t (id) VALUES (1);
            """, Cancel);
        await cluster.WaitUntilReplicasAreEqualAsync(Cancel);

        // Wait for background repair before killing a node. Replicas can be equal before it has compared them, and it cannot
        // compare them once a node is dead.
        await ReadUntilSeriesOfAsync(["coterie_staleness_seconds"], minutes: 3);
        await cluster.Nodes[1].KillAsync();
        await using var db = new CoterieClient($"Contact Points={cluster.Nodes[0].ContactPoint};Consistency=ONE;Timeout=60");
        await db.ExecuteAsync($"INSERT INTO k.t (id) VALUES ({2})", Cancel);
        await ReadUntilSeriesOfAsync(types.Keys, minutes: 1);

        AssertSame(types.Keys.Select(name => name + labels[name]), _documented.Where(static name => !IsOfClient(name)));
        Assert.All(types, static metric => Assert.Equal(TypeByName(metric.Key), metric.Value));

        async Task ReadUntilSeriesOfAsync(IEnumerable<string> names, int minutes)
        {
            for (var deadline = TimeProvider.System.GetUtcNow().AddMinutes(minutes); ; await Task.Delay(50, Cancel))
            {
                foreach (var node in cluster.Nodes.Where(static node => node.IsRunning))
                {
                    await ReadAsync(node);
                }

                if (names.Except(labels.Keys).ToList() is not [_, ..] empty)
                {
                    return;
                }

                Assert.True(TimeProvider.System.GetUtcNow() < deadline, $"These metrics got no series: {string.Join(", ", empty)}");
            }
        }

        async Task ReadAsync(CoterieClusterNode node)
        {
            var text = await http.GetStringAsync(new Uri($"http://{node.AdminAddress}/metrics"), Cancel);
            foreach (Match metric in Metric().Matches(text))
            {
                var name = metric.Groups["name"].Value;
                types[name] = metric.Groups["type"].Value;
                if (metric.Groups["series"].Success)
                {
                    var names = metric.Groups["label"].Captures.Select(static label => label.Value).Except(["le"]).ToList();
                    labels[name] = names.Count == 0 ? "" : $"{{{string.Join(',', names)}}}";
                }
            }
        }
    }

    [Fact]
    public void The_page_has_each_metric_of_the_client()
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        foreach (var type in typeof(CoterieClient).Assembly.GetTypes())
        {
            if (type.GetFields(Static).Any(static field => field.FieldType.IsAssignableTo(typeof(Instrument))))
            {
                RuntimeHelpers.RunClassConstructor(type.TypeHandle);
            }
        }

        var published = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => published.Enqueue(instrument) };
        listener.Start();

        AssertSame(
            published.Where(static instrument => instrument.Meter.Name == "Coterie.Clients").Select(static instrument => instrument.Name),
            _documented.Where(IsOfClient));
    }

    private static bool IsOfClient(string name) => name.Contains('.', StringComparison.Ordinal);

    /// <summary>Derives a metric's type from its name, by the rule that the page states.</summary>
    private static string TypeByName(string name) =>
        name == "coterie_cql_request_seconds" ? "histogram" : name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";

    private static void AssertSame(IEnumerable<string> exported, IEnumerable<string> documented)
    {
        var (missing, extra) = (string.Join(", ", exported.Except(documented)), string.Join(", ", documented.Except(exported)));
        Assert.True(missing + extra == "", $"Add to docs/metrics.md: {missing}\nRemove from it: {extra}");
    }

    /// <summary>Returns the settings for a certificate. A node without one does not export the metric of its expiry.</summary>
    private Dictionary<string, string> Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddYears(1));
        var (pem, keyPem) = (Path.Combine(_folder.FullName, "node.pem"), Path.Combine(_folder.FullName, "node.key"));
        File.WriteAllText(pem, certificate.ExportCertificatePem());
        File.WriteAllText(keyPem, key.ExportPkcs8PrivateKeyPem());
        return new() { ["Cql:Tls"] = "Optional", ["Tls:Certificate"] = pem, ["Tls:Key"] = keyPem, ["Tls:Authorities"] = pem };
    }

    /// <summary>Matches a metric's TYPE line, and its first series if it has one.</summary>
    [GeneratedRegex("""# TYPE (?<name>coterie_\w+) (?<type>\w+)\n(?<series>\k<name>\w*(\{((?<label>\w+)="[^"]*",?)+\})? )?""")]
    private static partial Regex Metric();
}
