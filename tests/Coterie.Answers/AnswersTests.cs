using System.Diagnostics;
using System.Net;
using Coterie.Testing;

[assembly: AssemblyFixture(typeof(Coterie.Answers.ClusterOfThree))]
[assembly: AssemblyFixture(typeof(Coterie.Answers.ClusterWithPasswords))]

namespace Coterie.Answers;

/// <summary>
/// Checks that each statement in the answer files gets the same answer as from Apache Cassandra 5.0.9, unless the statement is marked as a known difference.
/// A marked statement that no longer differs also fails the test. If COTERIE_ANSWERS names the files' directory, such marks are removed instead.
/// </summary>
public sealed class AnswersTests(ClusterOfThree cluster, ClusterWithPasswords guarded)
{
    /// <summary>The name prefix of the files that test roles and permissions.</summary>
    private const string Guarded = "auth-";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly string? Sources = Environment.GetEnvironmentVariable("COTERIE_ANSWERS");
    private static readonly string Directory = Sources ?? Path.Combine(AppContext.BaseDirectory, "Files");

    public static TheoryData<string> Files => [.. System.IO.Directory.GetFiles(Directory, "*.cql").Select(static file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Answers_match_those_of_Apache_Cassandra(string file)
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

    /// <summary>
    /// Runs a statement and retries on Unavailable or Overloaded, which mean that nothing was executed. A statement with an <c>until</c> option is
    /// retried for that many seconds, until its answer matches.
    /// </summary>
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

/// <summary>The three-node cluster that runs the statements.</summary>
public sealed class ClusterOfThree : IAsyncLifetime
{
    private CoterieCluster? _cluster;
    private int _next;

    /// <summary>The next node, in round-robin order.</summary>
    internal IPEndPoint Node => _cluster!.ContactPoints[Interlocked.Increment(ref _next) % _cluster.ContactPoints.Count];

    public async ValueTask InitializeAsync() => _cluster = await PatientCluster.StartAsync();

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
}

/// <summary>A cluster with password authentication enabled.</summary>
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
