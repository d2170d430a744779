using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Host.Admin;
using Coterie.Testing;

namespace Coterie.Cli.Tests.Erasure;

/// <summary>Follows docs/guide/events/erased-bytes.md with the default retentions, and searches the nodes' files.</summary>
public sealed class ErasedBytesTests : IAsyncLifetime
{
    private static readonly string[] Keyspaces = ["leaderless", "led"];
    private static readonly string[] Streams = ["erased", "masked", "kept"];
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(3);

    /// <summary>The secrets by their names, which begin with that of their stream.</summary>
    private readonly Dictionary<string, string> _secrets = [];
    private readonly Dictionary<string, CoterieClient> _clients = [];
    private CoterieCluster _cluster = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static JsonTypeInfo<Note> Json => JsonSerializerOptions.Default.GetTypeInfo<Note>();

    public async ValueTask InitializeAsync()
    {
        var settings = new Dictionary<string, string> { ["Lab:Enabled"] = "true", ["Repair:Interval"] = "5s" };
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Settings = settings });
        await _cluster.ExecuteScriptAsync(
            """
            CREATE KEYSPACE leaderless WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
            CREATE KEYSPACE led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global';
            """,
            Cancel);
        foreach (var keyspace in Keyspaces)
        {
            _clients[keyspace] = new CoterieClient($"{_cluster.ConnectionString};Default Keyspace={keyspace};Timeout=90");
            await StoreOf(keyspace).CreateTableAsync(Cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Values.Select(static client => client.DisposeAsync().AsTask()));
        await _cluster.DisposeAsync();
    }

    [Theory, Long]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erased_and_masked_data_leaves_every_file(bool replicaMissesErasure)
    {
        // The first secrets lie in the last level of files. The later ones are also in hints, and in commits that Paxos keeps whole.
        await AppendAsync("early");
        await RunAsync("compact");
        await WithoutNodeAsync(2, () => AppendAsync("late"));
        AssertOnEveryNode(_secrets.Keys);
        await RunAsync("snapshot", "--name", "before");

        await (replicaMissesErasure ? WithoutNodeAsync(1, EraseAsync) : EraseAsync());
        AssertOnEveryNode(_secrets.Keys);
        if (replicaMissesErasure)
        {
            await ReplacePaxosStateAsync();
        }

        await AdvanceClocksAsync(TimeSpan.FromDays(13));
        await CompactUntilStoresAreCleanAsync();
        Assert.NotEmpty(Leftovers());
        await RunAsync("snapshot", "--clear", "before");
        Assert.Empty(Leftovers());

        // A stop writes out what was only in memory.
        await Task.WhenAll(_cluster.Nodes.Select(static node => node.StopAsync()));
        Assert.Empty(Leftovers());
        AssertOnEveryNode(_secrets.Keys.Where(IsKept));
    }

    [Fact, Integration]
    public async Task Compactions_beside_appends_lose_nothing_and_the_nodes_start_on_empty_Raft_logs()
    {
        var (store, compaction, count) = (StoreOf("led"), RunAsync("compact"), 0L);
        do
        {
            count = await store.AppendAsync("kept", [new Note("text")], count, null, Cancel);
        }
        while (!compaction.IsCompleted);

        await compaction;
        await RunAsync("compact");
        await Task.WhenAll(_cluster.Nodes.Select(static node => node.KillAsync()));
        await Task.WhenAll(_cluster.Nodes.Select(static node => node.StartAsync(Cancel)));
        await _cluster.WaitUntilSettledAsync(Cancel);

        await store.AppendAsync("kept", [new Note("text")], count, null, Cancel);
        Assert.Equal(count + 1, await store.ReadAsync("kept", 1, Cancel).CountAsync(Cancel));
    }

    [Fact]
    public async Task A_compaction_needs_a_known_node_and_all_members()
    {
        await RunAsync("compact", "--node", $"{_cluster.Nodes[1].ContactPoint}");
        Assert.Contains("has no node", await FailureOfAsync("compact", "--node", "nobody"), StringComparison.Ordinal);

        await _cluster.Nodes[2].KillAsync();
        await _cluster.WaitUntilSettledAsync(Cancel);
        Assert.Contains("is down", await FailureOfAsync("compact"), StringComparison.Ordinal);
    }

    private static bool IsKept(string name) => name.StartsWith("kept", StringComparison.Ordinal);

    private EventStore<Note> StoreOf(string keyspace) => new(_clients[keyspace], Json, "events");

    /// <summary>Gives each stream an event, metadata and a snapshot, each with a secret of its own.</summary>
    private async Task AppendAsync(string when)
    {
        foreach (var (keyspace, stream) in Keyspaces.SelectMany(static _ => Streams, ValueTuple.Create))
        {
            string Secret(string what) => _secrets[$"{stream} {keyspace} {when} {what}"] = FileSearch.NewSecret();

            var (store, state) = (StoreOf(keyspace), new Note(Secret("snapshot")));
            await store.WriteAsync(stream, [new Note(Secret("event"))], null, null, new() { CorrelationId = Secret("metadata") }, Cancel);
            var aggregate = new Aggregate<Note, Note>(() => state, (_, _) => state) { Snapshots = new(when, 1, Json) { Every = 1 } };
            await store.LoadAsync(stream, aggregate, Cancel);
        }
    }

    private async Task EraseAsync()
    {
        foreach (var store in Keyspaces.Select(StoreOf))
        {
            await store.EraseAsync("erased", Cancel);
            await store.MaskAsync("masked", static stored => stored with { Data = new("***"), Metadata = EventMetadata.Empty }, Cancel);
        }
    }

    /// <summary>Neither hints nor repair change Paxos state, so the replica still has the last write before the erasure.</summary>
    private async Task ReplacePaxosStateAsync()
    {
        foreach (var stream in Streams.Where(static stream => !IsKept(stream)))
        {
            await _clients["leaderless"].ExecuteAsync(
                $"DELETE FROM events WHERE stream = {stream} AND version = -2 AND append_id = {Guid.Empty} IF stream_version >= 0",
                new RequestOptions { Consistency = Consistency.All },
                Cancel);
        }
    }

    private async Task WithoutNodeAsync(int index, Func<Task> write)
    {
        await _cluster.Nodes[index].KillAsync();
        await _cluster.WaitUntilSettledAsync(Cancel);
        await write();
        await _cluster.Nodes[index].StartAsync(Cancel);
        await _cluster.WaitUntilSettledAsync(Cancel);
        await _cluster.WaitUntilReplicasAreEqualAsync(Cancel);
    }

    /// <summary>Steps the nodes' wall clocks. <see cref="CoterieCluster.Clock"/> only expires values, and moves no horizon.</summary>
    private async Task AdvanceClocksAsync(TimeSpan span)
    {
        await _cluster.WaitUntilReplicasAreEqualAsync(Cancel);
        using var admin = new AdminClient(MaxWait);
        var json = RepairJson.Default.FaultSize;
        await Task.WhenAll(_cluster.Nodes.Select(
            node => admin.PostAsync(node.AdminAddress, "/lab/clock", new FaultSize(span.TotalSeconds), json, json, Cancel)));
    }

    /// <summary>The sweeps of the days that were skipped run meanwhile.</summary>
    private async Task CompactUntilStoresAreCleanAsync()
    {
        var began = Stopwatch.GetTimestamp();
        while (Leftovers().FindAll(static found => !found.File.Contains("snapshots", StringComparison.Ordinal)) is [_, ..] left)
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < MaxWait, string.Join('\n', left));
            await RunAsync("compact");
        }
    }

    private List<(string Name, string File)> Leftovers() =>
        FileSearch.Find(_cluster.ScratchPath!, _secrets).FindAll(static found => !IsKept(found.Name));

    private void AssertOnEveryNode(IEnumerable<string> names) => Assert.All(_cluster.Nodes, (_, index) =>
    {
        var found = FileSearch.Find(CoterieCluster.DirectoryOf(_cluster.ScratchPath!, index), _secrets);
        Assert.Empty(names.Except(found.Select(static one => one.Name)));
    });

    private async Task RunAsync(params string[] words) => Assert.Null(await FailureOfAsync(words));

    /// <summary>Runs a command. Returns its errors if it fails.</summary>
    private async Task<string?> FailureOfAsync(params string[] words)
    {
        using var errors = new StringWriter();
        string[] line = [.. words, "--contact", $"{_cluster.Nodes[0].AdminAddress}", "--timeout", "60"];
        return await Commands.RunAsync(line, TextWriter.Null, errors) == 0 ? null : errors.ToString();
    }

    private sealed record Note(string Text);
}
