using Coterie.Simulator.Client;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Clients;

/// <summary>The .NET client under all faults. The checkers treat "nothing was applied" as a promise, and each request as a single operation.</summary>
public sealed class DotNetClientTests
{
    private const string Retried = "client: Retrying";

    [Fact]
    [Quick]
    public void Increments_count_once_although_the_client_repeats_them() => RunCatalog.Find("client-counters").MustHold(6, Retried);

    [Theory]
    [InlineData("client-registers")]
    [InlineData("client-server-timestamps")]
    [InlineData("client-leaders")]
    [InlineData("client-agreements")]
    [InlineData("client-appends")]
    [InlineData("client-collections")]
    [InlineData("client-rows")]
    [InlineData("client-members")]
    public void The_workload_keeps_its_guarantees(string name) => RunCatalog.Find(name).MustHold(4, Retried);

    [Fact]
    public void A_repeated_append_to_a_leader_based_list_is_found() => RepeatingAllIsFound("client-appends", "twice");

    [Fact]
    public void A_repeated_write_that_a_leader_stamps_is_found() => RepeatingAllIsFound("client-leaders", "key ");

    private static void RepeatingAllIsFound(string name, string because) =>
        (RunCatalog.Find(name) with { Client = ClientKind.DotNetRepeatingAll }).MustBeFound(RunCatalog.Find(name), 20, because);
}
