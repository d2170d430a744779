using System.Diagnostics;
using System.Net;
using Coterie.Testing;

[assembly: AssemblyFixture(typeof(Coterie.Answers.ClusterOfThree))]
[assembly: AssemblyFixture(typeof(Coterie.Answers.ClusterWithPasswords))]

namespace Coterie.Answers;

/// <summary>
/// Every statement of the files is answered as Apache Cassandra 5.0.9 has answered it. What Coterie does not answer alike yet is marked there; a mark that is no longer true
/// fails too, so that there can only be fewer. With the files' directory in COTERIE_ANSWERS, those marks are taken away instead.
/// </summary>
public sealed class AnswersTests(ClusterOfThree cluster, ClusterWithPasswords guarded)
{
    /// <summary>Files of which the statements are about roles and permissions.</summary>
    private const string Guarded = "auth-";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly string? Sources = Environment.GetEnvironmentVariable("COTERIE_ANSWERS");
    private static readonly string Directory = Sources ?? Path.Combine(AppContext.BaseDirectory, "Files");

    public static TheoryData<string> Files => [.. System.IO.Directory.GetFiles(Directory, "*.cql").Select(static file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task What_Apache_Cassandra_answers_is_answered_here(string file)
    {
        var path = Path.Combine(Directory, $"{file}.cql");
        var keyspace = $"a_{file.Replace('-', '_')}";
        var isGuarded = file.StartsWith(Guarded, StringComparison.Ordinal);
        var node = isGuarded ? guarded.Node : cluster.Node;
        using var client = await AnswerClient.ConnectAsync(node, isGuarded ? ClusterWithPasswords.Superuser : null);
        using var others = new OtherUsers(node, keyspace);
        await client.AskAsync($"CREATE KEYSPACE {keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 1}}");
        await client.AskAsync($"USE {keyspace}");

        var problems = new List<string>();
        var blocks = Exchange.Blocks(path);
        for (var i = 0; i < blocks.Length; i++)
        {
            var exchange = Exchange.Parse(blocks[i]);
            if (exchange.Statement.Length == 0)
            {
                continue;
            }

            var answer = await AskAsync(client, others, exchange);
            var isMarked = exchange.Options.ContainsKey(Exchange.Missing);
            if (exchange.Options.ContainsKey("skip") || exchange.IsAnsweredAlike(answer) != isMarked)
            {
                continue;
            }

            if (isMarked && Sources is not null)
            {
                blocks[i] = blocks[i].Replace($"@ {Exchange.Missing}\n", "", StringComparison.Ordinal);
                continue;
            }

            problems.Add(isMarked
                ? $"{exchange.Statement}\n  is answered alike now: take the mark away"
                : $"{exchange.Statement}\n  Cassandra: {Lines(exchange.Answer)}\n  here:      {Lines(answer)}");
        }

        await client.AskAsync($"DROP KEYSPACE {keyspace}");
        if (Sources is not null)
        {
            await File.WriteAllTextAsync(path, string.Join("\n\n", blocks) + "\n");
        }

        Assert.True(problems.Count == 0, string.Join("\n", problems));
    }

    private static string Lines(IReadOnlyList<string> answer) => string.Join("\n             ", answer.Take(12));

    /// <summary>Again where nothing has been done, on a machine with much else to do; and until it is answered alike, where the file allows for time.</summary>
    private static async Task<IReadOnlyList<string>> AskAsync(AnswerClient client, OtherUsers others, Exchange exchange)
    {
        var allowed = exchange.Options.TryGetValue("until", out var seconds) && !exchange.Options.ContainsKey(Exchange.Missing) ? TimeSpan.FromSeconds(int.Parse(seconds, null)) : TimeSpan.Zero;
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var answer = exchange.Options.TryGetValue("as", out var user) ? await others.AskAsync(user, exchange) : await client.AskAsync(exchange);
            var maxWait = answer is ["error unavailable" or "error overloaded"] && allowed == TimeSpan.Zero ? MaxWait : allowed;
            if (exchange.IsAnsweredAlike(answer) || Stopwatch.GetElapsedTime(started) >= maxWait)
            {
                return answer;
            }

            await Task.Delay(Pause);
        }
    }
}

/// <summary>The cluster that is asked.</summary>
public sealed class ClusterOfThree : IAsyncLifetime
{
    private CoterieCluster? _cluster;
    private int _next;

    /// <summary>One after the other.</summary>
    internal IPEndPoint Node => _cluster!.ContactPoints[Interlocked.Increment(ref _next) % _cluster.ContactPoints.Count];

    public async ValueTask InitializeAsync() => _cluster = await PatientCluster.StartAsync();

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
}

/// <summary>One that asks clients who they are.</summary>
public sealed class ClusterWithPasswords : IAsyncLifetime
{
    internal const string Superuser = "cassandra:cassandra";

    private readonly string _file = Path.GetTempFileName();
    private CoterieCluster? _cluster;

    internal IPEndPoint Node => _cluster!.ContactPoints[0];

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllLinesAsync(_file, Superuser.Split(':'));
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            Settings = new Dictionary<string, string> { ["Authentication:Enabled"] = "true", ["Authentication:FirstRoleFile"] = _file },
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is { } cluster)
        {
            await cluster.DisposeAsync();
        }

        File.Delete(_file);
    }
}
