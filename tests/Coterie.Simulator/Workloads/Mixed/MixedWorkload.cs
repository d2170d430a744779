using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Sends every kind of request. Actions start at a steady rate, so requests that hang do not reduce the load.</summary>
public sealed class MixedWorkload
{
    internal const string Leaderless = "leaderless";
    internal const string LeaderBased = "raft";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan FirstElection = TimeSpan.FromSeconds(3);

    /// <summary>The time allowed for hints, anti-entropy and expiry after the last request.</summary>
    private static readonly TimeSpan Settling = RegisterActivity.ShortLife + TimeSpan.FromSeconds(13);

    private readonly RecordingClient _client;
    private readonly IActivity[] _activities;
    private readonly RecordingClient[] _localClients = [];
    private readonly string _replication = Replication.Three.ToString();
    private bool _isStopping;
    private int _running;

    public MixedWorkload(SimulatedCluster cluster)
    {
        _client = new RecordingClient(cluster);
        _activities = ActivitiesOf(_client);
    }

    private MixedWorkload(SimulatedCluster cluster, List<KeyValuePair<string, int>> copies)
    {
        _client = new RecordingClient(cluster);
        _localClients = [.. copies.Select(pair => _client.In(pair.Key))];
        _activities = [.. GlobalActivitiesOf(_client), .. _localClients.SelectMany(LocalActivitiesOf)];
        _replication =
            $"{{'class': 'NetworkTopologyStrategy', {string.Join(", ", copies.Select(static pair => $"'{pair.Key}': {pair.Value}"))}}}";
    }

    /// <summary>A workload with a copy on every node, and with clients at local levels in every data centre.</summary>
    public static MixedWorkload InRegions(SimulatedCluster cluster) =>
        new(cluster, [.. cluster.Nodes.CountBy(static node => node.Datacenter)]);

    public IReadOnlyList<RecordedRequest> Requests => _client.Requests;

    /// <summary>Whether schema changes are among the requests at present.</summary>
    public bool ChangesSchema { get; set; }

    private Simulation Simulation => _client.Cluster.Simulation;

    public void Start()
    {
        Simulation.Run(_client.Process, PrepareAsync, Limit);
        foreach (var clock in _client.Cluster.Nodes.Select(static node => node.Machine.Clock).Append(_client.Clock))
        {
            clock.Offset += TombstoneActivity.Age;
        }

        Simulation.RunFor(FirstElection);
        Array.ForEach(_activities, activity => _client.Process.Post(() => _ = RepeatAsync(activity)));
    }

    /// <summary>Stops the load and reads everything back. Returns a line for each activity and kind of wrong answer.</summary>
    public List<string> StopAndCheck()
    {
        _isStopping = true;
        Simulation.RunUntil(() => _running == 0, Limit);
        Simulation.RunFor(Settling);
        Array.ForEach(_localClients, static client => client.LeaveDatacenter());
        return
        [
            .. from activity in _activities
            from wrong in Simulation.Run(_client.Process, activity.CheckAsync, Limit)
            select $"wrong data: {activity.Name}: {wrong}",
        ];
    }

    private static IActivity[] ActivitiesOf(RecordingClient client) =>
    [
        new RowActivity(client, Leaderless, "at_quorum") { Interval = TimeSpan.FromMilliseconds(400) },
        new RowActivity(client, Leaderless, "at_one") { WriteLevel = One, ReadLevel = One, Rule = RegisterRule.Real },
        new RowActivity(client, Leaderless, "server_timestamps") { TableOptions = "timestamps = 'server'" },
        new RowActivity(client, Leaderless, "scanned") { Access = RowAccess.Scan, TableOptions = "gc_grace_seconds = 60" },
        new RowActivity(client, Leaderless, "indexed") { Access = RowAccess.Index },
        new RowActivity(client, Leaderless, "expiring") { Life = RegisterActivity.ShortLife },
        new RowActivity(client, Leaderless, "conditional") { IsConditional = true, ReadLevel = Serial },
        new RowActivity(client, Leaderless, "batches") { WritesTwoKeys = true },
        new RowActivity(client, LeaderBased, "at_quorum"),
        new RowActivity(client, LeaderBased, "conditional") { IsConditional = true, Access = RowAccess.Scan },
        new RowActivity(client, LeaderBased, "batches") { WritesTwoKeys = true, ReadLevel = One, Rule = RegisterRule.Real },
        new ItemActivity(client, "global_items", TableMode.Global),
        new ItemActivity(client, "agreed_items", TableMode.Agreed),

        // A write to an eventual table succeeds with one replica if it cannot reach a quorum.
        new ItemActivity(client, "eventual_items", TableMode.Eventual) { Rule = RegisterRule.Real },
        new ItemActivity(client, "expiring_items", TableMode.Global) { Life = RegisterActivity.ShortLife },
        new ItemActivity(client, "transacted_items", TableMode.Global) { WritesTwoKeys = true },
        new ItemActivity(client, "indexed_items", TableMode.Global) { IsIndexed = true, Rule = RegisterRule.Real },
        new StreamActivity(client),
        new CounterActivity(client),
        new ContentionActivity(client, Leaderless),
        new ContentionActivity(client, LeaderBased),
        new FeedActivity(client, Leaderless),
        new FeedActivity(client, LeaderBased),
        new SchemaActivity(client),
        new TombstoneActivity(client, Leaderless),
        new TombstoneActivity(client, LeaderBased),
    ];

    /// <summary>The activities whose requests need a majority of the replicas of all data centres.</summary>
    private static IActivity[] GlobalActivitiesOf(RecordingClient client) =>
    [
        new RowActivity(client, Leaderless, "at_quorum"),
        new RowActivity(client, Leaderless, "conditional") { IsConditional = true, ReadLevel = Serial },
        new RowActivity(client, LeaderBased, "conditional") { IsConditional = true },
        new ItemActivity(client, "global_items", TableMode.Global),
        new FeedActivity(client, Leaderless),
        new FeedActivity(client, LeaderBased),
        new SchemaActivity(client),
    ];

    private static IActivity[] LocalActivitiesOf(RecordingClient client) =>
    [
        new RowActivity(client, Leaderless, $"rows_{client.Datacenter}") { TableOptions = "timestamps = 'server'" },
        new RowActivity(client, Leaderless, $"indexed_{client.Datacenter}") { Access = RowAccess.Index },
        new RowActivity(client, Leaderless, $"conditional_{client.Datacenter}") { IsConditional = true, ReadLevel = Serial },
        new RowActivity(client, Leaderless, $"batches_{client.Datacenter}") { WritesTwoKeys = true },
        new ItemActivity(client, $"regional_{client.Datacenter}", TableMode.Regional),
        new CounterActivity(client, $"counters_{client.Datacenter}"),
    ];

    private async Task PrepareAsync()
    {
        await _client.PrepareAsync($"CREATE KEYSPACE {Leaderless} WITH replication = {_replication}");
        await _client.PrepareAsync($"CREATE KEYSPACE {LeaderBased} WITH replication = {_replication} AND consistency = 'global'");
        foreach (var activity in _activities)
        {
            await activity.PrepareAsync();
        }
    }

    private async Task RepeatAsync(IActivity activity)
    {
        while (!_isStopping)
        {
            if (ChangesSchema || activity is not SchemaActivity)
            {
                _ = ActAsync(activity);
            }

            await _client.PauseAsync(_client.Random.Between(activity.Interval * 0.5, activity.Interval * 1.5));
        }
    }

    private async Task ActAsync(IActivity activity)
    {
        _running++;
        try
        {
            await activity.ActAsync();
        }
        catch (Exception e)
        {
            Simulation.Fail($"the client of {activity.Name} failed: {e}");
        }

        _running--;
    }
}
