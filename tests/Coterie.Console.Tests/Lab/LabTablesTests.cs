using Coterie.Clients.Cql;
using Coterie.Testing;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Tests.Query;

namespace Coterie.WebConsole.Tests.Lab;

public sealed class LabTablesTests
{
    [Fact]
    public async Task The_tables_of_a_run_are_created_through_the_next_node_if_one_is_sick_or_lost()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var sick = new FakeCqlNode([0, 0, 0x10, 2, 0, 0]) { IsError = true };
        await using var lost = new FakeCqlNode(null);
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1 });
        await using var streams = new LabStreams(WorkloadKind.Plain, "plain", "conditional", new LabLoad(cluster.ContactPoints, 1), began: 0);

        var refusal = await Assert.ThrowsAsync<CqlErrorException>(() => streams.CreateTablesAsync([sick.Place.Cql], cancel));
        await streams.CreateTablesAsync([sick.Place.Cql, lost.Place.Cql, cluster.ContactPoints[0]], cancel);

        Assert.Equal(("IsBootstrapping", 2, 1), (refusal.CodeName, sick.Asked, lost.Asked));
        await cluster.ExecuteAsync($"SELECT * FROM {LabStreams.LeaderlessKeyspace}.conditional", cancel);
    }
}
