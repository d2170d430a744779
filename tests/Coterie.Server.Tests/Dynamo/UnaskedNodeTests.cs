using System.Diagnostics;
using Coterie.Protocol;
using Coterie.Server.Dynamo.Background;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>The DynamoDB API has no overhead until it is used.</summary>
public sealed class UnaskedNodeTests
{
    [Fact]
    public async Task DynamoDB_background_loops_set_no_timer_until_a_table_needs_them()
    {
        var time = new WatchedTime();
        await using var cluster = await TestCluster.StartAsync(time: time);
        await using var client = await cluster.ConnectAsync();
        string[] statements =
        [
            "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", "CREATE TABLE k.t (id int PRIMARY KEY)", "INSERT INTO k.t (id) VALUES (1) USING TTL 60", "SELECT * FROM k.t",
        ];
        foreach (var statement in statements)
        {
            Assert.Equal(Opcode.Result, (await client.QueryAsync(statement)).Header.Opcode);
        }

        Assert.False(time.SetByLoop.Task.IsCompleted);

        await cluster.CreateTableAsync("carts", "eventual");
        await cluster.AskAsync("UpdateTimeToLive", """{"TableName": "carts", "TimeToLiveSpecification": {"Enabled": true, "AttributeName": "until"}}""");
        await time.SetByLoop.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
    }

    /// <summary>A real clock that signals when a DynamoDB background loop sets a timer.</summary>
    private sealed class WatchedTime : TimeProvider
    {
        public TaskCompletionSource SetByLoop { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            // The compiler moves an async method's body into a nested type.
            if (new StackTrace().GetFrames().Any(static frame => frame.GetMethod()?.DeclaringType?.DeclaringType is { } type && (type == typeof(TableLoop) || type == typeof(EntrySweeper))))
            {
                SetByLoop.TrySetResult();
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
