using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.ItemRequests;

namespace Coterie.Simulator.Backups;

/// <summary>Puts and deletes items of a DynamoDB table, whose kind the seed chooses. A global one gets transactions.</summary>
internal sealed class BackedUpItems
{
    private readonly SeededRandom _random;
    private readonly KeyHistory _history;
    private readonly bool _hasTransactions;

    public BackedUpItems(SimulatedCluster cluster, TimeSpan thinkTime, TimeSpan limit)
    {
        _random = cluster.Simulation.RandomStream("backed up items");

        // An eventual table is left out: it acknowledges writes that only one replica has, which no backup promises.
        var mode = _random.Chance(0.5) ? TableMode.Global : TableMode.Agreed;
        (_history, _hasTransactions) = (new KeyHistory(cluster.Simulation, $"the {mode} table of items"), mode == TableMode.Global);
        Clients = new DynamoClients(cluster, _random, count: 1);
        Clients.Insist("CreateTable", CreateTable(mode, hasIndexes: false), limit, allowed: "ResourceInUseException");
        cluster.AwaitPaxos(limit);
        Clients.Start(client => _history.ChangeAsync(_random, (key, value) => SendAsync(client, key, value)), thinkTime);
    }

    public DynamoClients Clients { get; }

    /// <inheritdoc cref="KeyHistory.Wrong"/>
    /// <param name="restored">Clients of the cluster that the backup was restored into.</param>
    public string? Wrong(long began, long ended, DynamoClients restored, TimeSpan limit)
    {
        var items = restored.Insist("Scan", $"{{{Named},'ConsistentRead':true}}", limit).Body["Items"]!.AsArray();
        var values = items.ToDictionary(static item => (long)NumberOf(item!, "p"), static item => (long)NumberOf(item!, "v"));
        return _history.Wrong(began, ended, values, _hasTransactions);
    }

    private async Task<bool> SendAsync(DynamoClient client, int key, long? value)
    {
        var action = value is null ? "Delete" : "Put";
        var (operation, json) = _hasTransactions
            ? ("TransactWriteItems", $"{{'TransactItems':[{{'{action}':{Change(key)}}},{{'{action}':{Change(key + KeyHistory.Twin)}}}]}}")
            : ($"{action}Item", Change(key));
        return (await Clients.AskAsync(client, operation, json)).IsOk;

        string Change(int partition) => value is null
            ? $"{{{Named},'Key':{{'p':{Number(partition)},'s':{Number(0)}}}}}"
            : $"{{{Named},'Item':{{'p':{Number(partition)},'s':{Number(0)},'v':{Number(value.Value)}}}}}";
    }
}
