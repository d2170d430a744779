using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

public sealed class StoppedBackfillTests
{
    /// <summary>The backfill's schema change waits for slow disks when the nodes stop. The simulator fails if a loop throws.</summary>
    [Fact]
    public void A_stop_during_a_backfill_reports_no_failed_loop() => Script.Run(new(), static script =>
    {
        var nodes = script.Cluster.Nodes.ToList();
        Must("CreateTable", "{'TableName':'items','BillingMode':'PAY_PER_REQUEST','Tags':[{'Key':'coterie:consistency','Value':'global'}],"
            + "'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}]}");
        script.Wait(10);
        Must("UpdateTimeToLive", "{'TableName':'items','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'expires'}}");
        nodes.ForEach(static node => node.SlowDisk.SyncDelay = TimeSpan.FromSeconds(1));
        script.Wait(2);

        var stops = nodes.ConvertAll(node =>
            script.Cluster.Simulation.Run(node.Machine.Process!, () => Task.FromResult(node.Node!.StopAsync()), Script.Limit));
        script.Await(() => stops.TrueForAll(static stop => stop.IsCompletedSuccessfully));

        void Must(string operation, string json) => Assert.True(script.AskDynamo(operation, json).IsOk, operation);
    });
}
