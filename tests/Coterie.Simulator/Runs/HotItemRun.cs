using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>64 clients increment one item through all nodes, without faults. No request may fail, and no two may return the same count.</summary>
public sealed record HotItemRun : ClusterRun
{
    private const string Key = $"{ItemRequests.Named},'Key':{{'p':{{'N':'0'}},'s':{{'N':'0'}}}}";
    private const string AddOne = $"{{{Key},'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{{':one':{{'N':'1'}}}},'ReturnValues':'ALL_NEW'}}";

    public HotItemRun() => (Faults, Span) = (FaultOptions.None, TimeSpan.FromSeconds(5));

    public TableMode Mode { get; init; }

    /// <summary>The maximum latency of a message and of a disk sync.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMilliseconds(2);

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var clients = new DynamoClients(cluster, cluster.Simulation.RandomStream("hot item"), count: 64);
        clients.Insist("CreateTable", ItemRequests.CreateTable(Mode, hasIndexes: false), HealLimit);
        List<int> counts = [CountIn(clients.Insist("UpdateItem", AddOne, HealLimit))];
        cluster.Simulation.Network.DelayMax = DelayMax;
        foreach (var node in cluster.Nodes)
        {
            node.SyncLatencyMax = DelayMax;
        }

        clients.Start(
            async client =>
            {
                var reply = await clients.AskAsync(client, "UpdateItem", AddOne);
                if (reply.IsOk)
                {
                    counts.Add(CountIn(reply));
                }
            },
            thinkTime: 10 * DelayMax);
        faults.RunFor(Span);
        clients.Stop(HealLimit);
        (report.Succeeded, report.Failed) = (clients.Succeeded, clients.Failed);
        report.Wrong = clients.Failed > 0 ? $"{clients.Failed} requests failed"
            : counts.Order().SequenceEqual(Enumerable.Range(1, counts.Count)) ? null : "a count was answered twice, or never";
    }

    private static int CountIn(DynamoReply reply) => ItemRequests.NumberOf(reply.Body["Attributes"]!, "n");
}
