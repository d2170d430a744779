using System.Collections.Concurrent;
using Bank;
using Coterie.Clients.Events;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.AspNetCore.Tests;

/// <summary>Customers pay into and out of a few accounts, and each request goes to either of two instances of samples/Bank.</summary>
public sealed class TwoBanksTests
{
    private const int PaymentsOfStep = 30;

    private static readonly string[] Names = ["a", "b", "c"];

    [Fact]
    [Integration]
    public async Task Events_and_balances_add_up_after_nodes_and_instances_were_killed()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(15));
        using var home = new TemporaryDirectory();
        await using var cluster = await CoterieCluster.StartAsync(3);
        var connection = $"{cluster.ConnectionString};Timeout=90;Max Attempts=100";
        using SampleProcess first = new(typeof(Accounts), connection, home.Path), second = new(typeof(Accounts), connection, home.Path);
        await Task.WhenAll(first.StartAsync(limit.Token), second.StartAsync(limit.Token));
        using var http = ShopDevice.NewCustomer();
        var (device, accepted) = (new ShopDevice(http, [first, second], limit.Token), new ConcurrentBag<(string, long, Guid)>());

        await WhilePayingAsync(cluster.Nodes[0].KillAsync);
        await WhilePayingAsync(() => first.RestartAsync(limit.Token));
        await WhilePayingAsync(() => cluster.Nodes[0].StartAsync());
        await WhilePayingAsync(cluster.Nodes[1].KillAsync);
        await WhilePayingAsync(() => second.RestartAsync(limit.Token));

        var streams = await Task.WhenAll(Names.Select(name => device.GetAsync<StoredEvent<AccountEvent>[]>($"/accounts/{name}")));
        Assert.Equal(
            accepted.Order(), streams.SelectMany(static events => events, static (_, one) => (one.Stream, one.Version, one.AppendId)));
        Assert.All(streams, static events =>
            Assert.DoesNotContain(events, last => events.Take((int)last.Version).Sum(static one => one.Data.Change()) < 0));
        var balances = streams
            .Select(static events => new AccountBalance(events[0].Stream, events.Length, events.Sum(static one => one.Data.Change())))
            .ToHashSet();
        while (!balances.SetEquals(await device.GetAsync<AccountBalance[]>("/balances")))
        {
            await Task.Delay(250, limit.Token);
        }

        // The fault begins when the fourth payment does.
        Task WhilePayingAsync(Func<Task> fault) => Parallel.ForAsync(
            0, PaymentsOfStep, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (number, cancellation) =>
            {
                var (account, id, faulting) = (Names[number % Names.Length], Guid.NewGuid(), number == 3 ? fault() : Task.CompletedTask);
                var payment = number % 2 == 0 ? "deposit?amount=3" : "withdraw?amount=4";
                using var answer = await device.PostAsync($"/accounts/{account}/{payment}&id={id}");
                if (await answer.Content.ReadFromJsonAsync<Receipt>(cancellation) is { Version: { } version })
                {
                    accepted.Add((account, version, id));
                }

                await faulting;
            });
    }
}
