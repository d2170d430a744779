using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>Clients put items that expire within seconds, and extend some TTLs by a day, before or after they expire.</summary>
internal sealed class ExpiryWorkload
{
    private const int Day = 24 * 60 * 60;
    private const int LifeSecondsMax = 5;

    private readonly SimulatedCluster _cluster;
    private readonly TableMode _mode;
    private readonly SeededRandom _random;

    /// <summary>Acknowledged items whose TTL can be extended, each with the node that coordinated its put.</summary>
    private readonly List<(int Key, SimulatedNode Node)> _movable = [];
    private readonly HashSet<int> _moved = [];
    private readonly HashSet<int> _perhapsMoved = [];
    private int _lastKey;

    public ExpiryWorkload(SimulatedCluster cluster, TableMode mode)
    {
        (_cluster, _mode, _random) = (cluster, mode, cluster.Simulation.RandomStream("expiry"));
        Clients = new DynamoClients(cluster, _random, count: 4);
    }

    public DynamoClients Clients { get; }

    public void Start(TimeSpan limit)
    {
        Clients.Insist("CreateTable", ItemRequests.CreateTable(_mode, hasIndexes: false), limit, allowed: "ResourceInUseException");
        Clients.Insist("UpdateTimeToLive", $"{{{ItemRequests.Named},'TimeToLiveSpecification':{{'AttributeName':'e','Enabled':true}}}}", limit, allowed: DynamoException.ValidationType);
        _cluster.AwaitPaxos(limit);
        Clients.Start(client => _movable.Count > 0 && _random.Chance(0.4) ? MoveAsync(client) : PutAsync(client), TimeSpan.FromMilliseconds(200));
    }

    /// <returns>A description of an item that is wrongly present or wrongly absent, or null if there is none.</returns>
    public string? Check(TimeSpan limit)
    {
        var items = Clients.Insist("Scan", $"{{{ItemRequests.Named},'ConsistentRead':true}}", limit).Body["Items"]!.AsArray();
        var kept = items.ToDictionary(static item => ItemRequests.NumberOf(item!, "p"), static item => item!["moved"] is not null);
        _cluster.Probes.Hit("item expired", _lastKey - kept.Count);
        return _moved.Where(key => !kept.GetValueOrDefault(key)).Select(static key => $"item {key} was removed although its time was moved on").FirstOrDefault()
            ?? kept.Where(one => !one.Value || !_perhapsMoved.Contains(one.Key))
                .Select(static one => one.Value ? $"the time of item {one.Key} was moved by a write that was refused" : $"item {one.Key} has expired and is still there").FirstOrDefault();
    }

    private static string KeyOf(int key) => $"'p':{ItemRequests.Number(key)},'s':{ItemRequests.Number(0)}";

    private static string TimeIn(DynamoClient client, int seconds) => ItemRequests.Number(client.Time.GetUtcNow().ToUnixTimeSeconds() + seconds);

    private async Task PutAsync(DynamoClient client)
    {
        var (key, node) = (++_lastKey, Clients.AnyNode());
        if ((await Clients.AskAsync(client, "PutItem", $"{{{ItemRequests.Named},'Item':{{{KeyOf(key)},'e':{TimeIn(client, _random.Next(LifeSecondsMax))}}}}}", node)).IsOk)
        {
            _movable.Add((key, node));
        }
    }

    /// <summary>Extends an item's TTL. In an eventual table, uses the first put's coordinator, so that the new put gets a later timestamp.</summary>
    private async Task MoveAsync(DynamoClient client)
    {
        var place = _random.Next(_movable.Count);
        var ((key, node), later) = (_movable[place], TimeIn(client, Day));
        _movable.RemoveAt(place);
        var reply = await (_mode == TableMode.Eventual || _random.Chance(0.5)
            ? Clients.AskAsync(client, "PutItem", $"{{{ItemRequests.Named},'Item':{{{KeyOf(key)},'e':{later},'moved':{later}}}}}", _mode == TableMode.Eventual ? node : null)
            : Clients.AskAsync(
                client,
                "UpdateItem",
                $"{{{ItemRequests.Named},'Key':{{{KeyOf(key)}}},'UpdateExpression':'SET e = :e, moved = :e',"
                + $"'ConditionExpression':'attribute_exists(e)','ExpressionAttributeValues':{{':e':{later}}}}}"));
        _perhapsMoved.UnionWith(reply.IsOk || reply.IsUnknown ? [key] : []);
        _moved.UnionWith(reply.IsOk ? [key] : []);
        _cluster.Probes.Hit("time moved on", reply.IsOk ? 1 : 0);
    }
}
