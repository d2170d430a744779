using System.Text.Json.Nodes;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>DynamoDB API clients put, update, delete and read a few items, singly, in transactions and through indexes.</summary>
internal sealed class ItemWorkload
{
    private const int AttemptsMax = 6;

    /// <summary>The maximum number of successful transactions that are sent again at the end.</summary>
    private const int RepeatedMax = 30;

    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromSeconds(1);

    private readonly SimulatedCluster _cluster;
    private readonly ItemWorkloadOptions _options;
    private readonly SeededRandom _random;

    /// <summary>The successful transactions that had tokens, each with its number of attempts.</summary>
    private readonly List<(int Id, string Actions, int Attempts)> _committed = [];

    private int _lastId;
    private TimeSpan _addIndexAt = TimeSpan.MaxValue;

    public ItemWorkload(SimulatedCluster cluster, ItemWorkloadOptions options)
    {
        (_cluster, _options, _random) = (cluster, options, cluster.Simulation.RandomStream("items"));
        Clients = new DynamoClients(cluster, _random, options.Clients) { Datacenter = options.Datacenter };
        Follower = options.HasStream ? new StreamFollower(cluster, Clients, _random, options.SwitchShare) : null;
    }

    public DynamoClients Clients { get; }

    public StreamFollower? Follower { get; }

    public ItemHistory History { get; } = new();

    /// <summary>The tokens of the successful transactions.</summary>
    public IEnumerable<string> Tokens => _committed.Select(static one => $"{one.Id}");

    private TimeSpan Now => _cluster.Simulation.Now;

    private bool IsEventual => _options.Mode == TableMode.Eventual;

    private bool HasGlobalIndexes => _options is { HasIndexes: true, Mode: TableMode.Global };

    /// <param name="span">How long the workload will run.</param>
    public void Start(TimeSpan span, TimeSpan limit)
    {
        Clients.Insist("CreateTable", ItemRequests.CreateTable(_options.Mode, _options.HasIndexes, _options.HasStream), limit, allowed: "ResourceInUseException");
        _cluster.AwaitPaxos(limit);
        _addIndexAt = HasGlobalIndexes ? Now + _random.Between(span / 8, span * 0.75) : TimeSpan.MaxValue;
        Clients.Start(ActAsync, _options.ThinkTime);
    }

    /// <summary>Resends committed transactions, most-retried first. Each must succeed again and change nothing.</summary>
    public void RepeatTransactions(TimeSpan limit)
    {
        foreach (var (id, actions, _) in _committed.OrderByDescending(static one => one.Attempts).Take(RepeatedMax))
        {
            if (Clients.Insist("TransactWriteItems", WithToken(id, actions), limit, allowed: DynamoClients.Cancelled) is { IsOk: false } reply)
            {
                throw new SimulationViolationException($"the token of transaction {id} was forgotten: {reply}");
            }
        }
    }

    public void ReadBack(TimeSpan limit)
    {
        foreach (var (round, key) in History.Rounds.SelectMany(static round => Enumerable.Range(0, ItemRequests.Keys).Select(key => (round, key))))
        {
            var invoked = Now;
            Saw(round, "last GetItem", invoked, (key, Clients.Insist("GetItem", $"{{{ItemRequests.Key(round, key)},'ConsistentRead':true}}", limit).Body["Item"]));
        }
    }

    private Task ActAsync(DynamoClient client)
    {
        var (round, key) = ((int)(Now / _options.Round), _random.Next(ItemRequests.Keys));
        return Now >= _addIndexAt ? AddIndexAsync(client)
            : Follower is not null && _random.Chance(0.25) ? Follower.ActAsync(client)
            : _random.Chance(_options.TransactionShare) ? _random.Chance(0.7) ? TransactWriteAsync(client, round) : TransactGetAsync(client, round)
            : _options.HasIndexes && _random.Chance(0.25) ? QueryAsync(client, round, key)
            : _random.Chance(0.4) ? GetAsync(client, round, key)
            : WriteAsync(client, round, DrawStep(round, key, isInTransaction: false));
    }

    private ItemStep DrawStep(int round, int key, bool isInTransaction)
    {
        var last = History.LastOf(round, key);
        return _random.Next(IsEventual ? 4 : 10) switch
        {
            0 => new ItemStep(key, ItemEffect.Delete) { Last = isInTransaction ? last : null },
            < 4 => new ItemStep(key, ItemEffect.Put),
            < 7 => new ItemStep(key, ItemEffect.Append),
            7 => new ItemStep(key, ItemEffect.Put) { Last = _random.Chance(0.3) ? 0 : last },
            8 => new ItemStep(key, ItemEffect.Append) { Last = last },
            _ => new ItemStep(key, isInTransaction ? ItemEffect.None : ItemEffect.Delete) { Last = last },
        };
    }

    /// <summary>Picks a transaction's keys. In an agreed (Paxos) table they must be in one partition.</summary>
    private int[] DrawKeys()
    {
        int[] keys = _options.Mode == TableMode.Global ? [0, 1, 2, 3] : _random.Chance(0.5) ? [0, 1] : [2, 3];
        _random.Shuffle(keys);
        return keys[..Math.Min(keys.Length, _random.Next(2, 4))];
    }

    private async Task GetAsync(DynamoClient client, int round, int key)
    {
        var (invoked, isConsistent) = (Now, _random.Chance(0.85));
        var reply = await Clients.AskAsync(client, "GetItem", $"{{{ItemRequests.Key(round, key)},'ConsistentRead':{ItemRequests.Flag(isConsistent && _options.ReadsConsistently)}}}");
        if (reply.IsOk && isConsistent)
        {
            Saw(round, "GetItem", invoked, (key, reply.Body["Item"]));
        }

        if (reply.Body["Item"] is { } item)
        {
            History.Glimpse(item);
        }
    }

    private async Task WriteAsync(DynamoClient client, int round, ItemStep step)
    {
        var (id, invoked, name, showsOld) = (++_lastId, Now, $"{ItemRequests.NameOf(step.Effect)}Item", step.Effect == ItemEffect.Append || step.Last is not null);
        var reply = await Clients.AskAsync(client, name, $"{{{ItemRequests.Action(round, step, id)}{(showsOld ? ",'ReturnValues':'ALL_OLD'" : "")}}}");
        if (reply.IsOk || reply.IsUnknown)
        {
            History.Add(round, new ItemOperation(id, name, invoked, reply.IsOk ? Now : null, [step with { Seen = reply.IsOk && showsOld ? History.TrailOf(reply.Body["Attributes"]) : null }]));
        }
        else if (reply.Error == DynamoException.ConditionFailedType)
        {
            Refused(round, invoked, step, reply.Body["Item"]);
        }
    }

    /// <summary>Runs a transaction. If it has a token, retries it on any node while its outcome is unknown, as one operation.</summary>
    private async Task TransactWriteAsync(DynamoClient client, int round)
    {
        // In a regional table, a token with an unknown outcome stays in progress for longer than a run lasts.
        var (id, invoked, hasToken) = (++_lastId, Now, _random.Chance(0.6) && _options.Mode != TableMode.Regional);
        var steps = Array.ConvertAll(DrawKeys(), key => DrawStep(round, key, isInTransaction: true));
        var actions = $"'TransactItems':[{string.Join(',', steps.Select(step => $"{{'{ItemRequests.NameOf(step.Effect)}':{{{ItemRequests.Action(round, step, id)}}}}}"))}]";
        var isUnknown = false;
        for (var attempt = 1; attempt <= (hasToken ? AttemptsMax : 1); attempt++)
        {
            var began = Now;
            var reply = await Clients.AskAsync(client, "TransactWriteItems", hasToken ? WithToken(id, actions) : $"{{{actions}}}");
            if (reply.IsOk)
            {
                History.Add(round, new ItemOperation(id, "TransactWriteItems", invoked, Now, steps));
                _committed.AddRange(hasToken ? [(id, actions, attempt)] : []);
                _cluster.Probes.Hit(isUnknown ? "transaction succeeded when it was repeated" : "transaction succeeded");
                return;
            }

            foreach (var (step, reason) in steps.Zip(reply.Body["CancellationReasons"]?.AsArray() ?? []).Where(static one => (string?)one.Second!["Code"] == "ConditionalCheckFailed"))
            {
                Refused(round, began, step, reason!["Item"]);
            }

            isUnknown |= reply.IsUnknown;
            if (!isUnknown || reply.Error == DynamoClients.Cancelled || Clients.AreStopping)
            {
                break;
            }

            await Clients.PauseAsync(client, RetryPauseMax);
        }

        if (isUnknown)
        {
            History.Add(round, new ItemOperation(id, "TransactWriteItems", invoked, null, steps));
        }
    }

    private static string WithToken(int id, string actions) => $"{{{actions},'ClientRequestToken':'{id}'}}";

    private async Task TransactGetAsync(DynamoClient client, int round)
    {
        var (invoked, keys) = (Now, DrawKeys());
        var reply = await Clients.AskAsync(client, "TransactGetItems", $"{{'TransactItems':[{string.Join(',', keys.Select(key => $"{{'Get':{{{ItemRequests.Key(round, key)}}}}}"))}]}}");
        if (reply.IsOk)
        {
            Saw(round, "TransactGetItems", invoked, [.. keys.Zip(reply.Body["Responses"]!.AsArray(), static (key, one) => (key, one?["Item"]))]);
        }
    }

    /// <summary>Queries an index. Every item is in the local index, so an item missing from a consistent Query is recorded as read and absent.</summary>
    private async Task QueryAsync(DynamoClient client, int round, int key)
    {
        var (index, hash, range, value) = _random.Next(HasGlobalIndexes ? 8 : 1) switch
        {
            6 => (ItemRequests.Global, "g", "r", _random.Next(ItemRequests.Groups)),
            7 => (ItemRequests.Added, "r", "s", _random.Next(ItemRequests.Ranks)),
            _ => (ItemRequests.Local, "p", "r", ItemRequests.PartitionOf(round, key)),
        };
        var (invoked, isConsistent) = (Now, index == ItemRequests.Local && _random.Chance(_options.ConsistentQueryShare));
        var isForward = _random.Chance(0.5);
        var reply = await Clients.AskAsync(client, "Query", ItemRequests.Query(index, hash, value, isConsistent, isForward),
            allowed: index == ItemRequests.Added ? DynamoException.ValidationType : null);
        if (!reply.IsOk)
        {
            return;
        }

        var items = reply.Body["Items"]!.AsArray().Select(static item => item!).ToList();
        var ranks = items.ConvertAll(item => ItemRequests.NumberOf(item, range));
        items.ForEach(History.Glimpse);
        _cluster.Probes.Hit($"query of {index}");
        if (items.Exists(item => item[hash] is null || ItemRequests.NumberOf(item, hash) != value) || !ranks.SequenceEqual(isForward ? ranks.Order() : ranks.OrderDescending())
            || (isConsistent && items.DistinctBy(ItemRequests.PlaceOf).Count() < items.Count))
        {
            Clients.Fail($"a wrong answer of index {index} for {hash} = {value}: {reply}");
        }

        foreach (var one in isConsistent ? (int[])[key & ~1, key | 1] : [])
        {
            Saw(round, "Query", invoked, (one, items.Find(item => ItemRequests.PlaceOf(item).Key == one)));
        }
    }

    private async Task AddIndexAsync(DynamoClient client)
    {
        _addIndexAt = TimeSpan.MaxValue;

        // Accept a validation error: an earlier attempt with an unknown outcome may already have added the index.
        var reply = await Clients.AskAsync(client, "UpdateTable", ItemRequests.AddIndex(), allowed: DynamoException.ValidationType);
        _addIndexAt = reply.IsOk || reply.Error == DynamoException.ValidationType ? TimeSpan.MaxValue : Now + RetryPauseMax;
        _cluster.Probes.Hit("index added", reply.IsOk ? 1 : 0);
    }

    /// <summary>Records a failed condition as a read of the item, and checks that the condition was really false.</summary>
    private void Refused(int round, TimeSpan invoked, ItemStep step, JsonNode? item)
    {
        Saw(round, "failed condition", invoked, (step.Key, item));
        if (step.Fits(ItemRequests.TrailOf(item)))
        {
            Clients.Fail($"a condition failed that holds: {step} on [{ItemRequests.TrailOf(item)}]");
        }
    }

    private void Saw(int round, string name, TimeSpan invoked, params (int Key, JsonNode? Item)[] items) =>
        History.Add(round, new ItemOperation(0, name, invoked, Now, Array.ConvertAll(items, one => new ItemStep(one.Key, ItemEffect.None) { Seen = History.TrailOf(one.Item) })));
}
