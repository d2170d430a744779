using System.Diagnostics;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Tests.Fixtures;
using Microsoft.Extensions.Time.Testing;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Access;

public sealed class LoginTests
{
    [Theory]
    [InlineData(ProtocolVersions.V4)]
    [InlineData(ProtocolVersions.V5)]
    public async Task Queries_are_refused_before_authentication(byte version)
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var client = await cluster.ConnectRawAsync(version);
        Assert.Equal((ErrorCode.Protocol, "Unexpected message QUERY, expecting AUTH_RESPONSE"), (await client.QueryAsync("SELECT * FROM system.local")).Error());
        Assert.Equal(Opcode.AuthSuccess, (await client.LogInAsync("root", "root")).Opcode);
        Assert.Single((await client.QueryAsync("SELECT key FROM system.local")).Rows().Rows);
        Assert.Equal(ErrorCode.Protocol, (await client.LogInAsync("root", "root")).Error().Code);
    }

    [Fact]
    public async Task A_wrong_name_and_a_wrong_password_get_the_same_error()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var client = await cluster.ConnectRawAsync();
        Assert.Equal((ErrorCode.BadCredentials, "Provided username root and/or password are incorrect"), (await client.LogInAsync("root", "wrong")).Error());
        Assert.Equal((ErrorCode.BadCredentials, "Provided username nobody and/or password are incorrect"), (await client.LogInAsync("nobody", "root")).Error());
        Assert.Equal(2, cluster.Cluster.Nodes[0].Counters.Server.LoginsRefused.Value);
    }

    [Fact]
    public async Task Malformed_credentials_are_refused()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var client = await cluster.ConnectRawAsync();
        foreach (var token in new byte[][] { [], Text("root"), Text("\0root"), [0, 0xFF, 0, 0xFE], Text($"\0{new string('x', 1 << 20)}\0root") })
        {
            Assert.Equal(ErrorCode.BadCredentials, (await client.AskAsync(Opcode.AuthResponse, Body(w => w.WriteBytes(token)))).Error().Code);
        }

        Assert.Equal(5, cluster.Cluster.Nodes[0].Counters.Server.LoginsRefused.Value);
        Assert.Equal(5, cluster.Cluster.Audit.All.Count());
    }

    /// <summary>Hashing a password costs as much as serving a thousand requests.</summary>
    [Fact]
    public async Task Concurrent_logins_with_one_password_cost_one_hash()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        var clients = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => cluster.ConnectAsync()));
        Assert.Equal(1, cluster.Cluster.Passwords.Verified);
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        await using var wrong = await cluster.ConnectRawAsync();
        Assert.True((await wrong.LogInAsync("root", "other")).IsError);
    }

    [Fact]
    public async Task A_connection_of_a_dropped_role_does_not_inherit_a_new_role_of_the_same_name()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        await Schema.CreateAsync(root);
        (await root.QueryAsync("CREATE ROLE ann WITH PASSWORD = 'ann' AND LOGIN = true AND SUPERUSER = true")).ExpectVoid();
        await using var ann = await cluster.ConnectAsync("ann");
        Assert.Empty((await ann.QueryAsync("SELECT * FROM k.t")).Rows().Rows);

        (await root.QueryAsync("DROP ROLE ann")).ExpectVoid();
        Assert.Equal((ErrorCode.Unauthorized, "The role ann that this connection logged in as has been dropped"), (await ann.QueryAsync("SELECT * FROM k.t")).Error());
        (await root.QueryAsync("CREATE ROLE ann WITH PASSWORD = 'ann' AND LOGIN = true AND SUPERUSER = true")).ExpectVoid();
        foreach (var statement in new[] { "SELECT * FROM k.t", "ALTER ROLE ann WITH PASSWORD = 'stolen'", "CREATE ROLE eve", "LIST ROLES" })
        {
            Assert.Equal(ErrorCode.Unauthorized, (await ann.QueryAsync(statement)).Error().Code);
        }

        await using var next = await cluster.ConnectAsync("ann");
        Assert.Empty((await next.QueryAsync("SELECT * FROM k.t")).Rows().Rows);
    }

    /// <summary>A client that does not wait for responses must not get more passwords verified.</summary>
    [Fact]
    public async Task Concurrent_password_guesses_are_verified_one_at_a_time()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var first = await cluster.ConnectRawAsync();
        var clients = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => cluster.ConnectRawAsync()));
        var began = Stopwatch.GetTimestamp();
        Assert.True((await first.LogInAsync("root", "wrong")).IsError);
        var before = cluster.Cluster.Passwords.Verified;
        var answers = clients.Select((client, i) => client.LogInAsync("root", $"wrong{i}")).ToList();
        Assert.True((await await Task.WhenAny(answers)).IsError);

        // At most one verification every 250 ms. Two intervals have passed by now, or more on a busy machine.
        Assert.InRange(cluster.Cluster.Passwords.Verified - before, 1, 1 + (int)(Stopwatch.GetElapsedTime(began).TotalMilliseconds / 250));
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    /// <summary>A node that seems down may only be partitioned, and then still honours the old permissions.</summary>
    [Theory]
    [InlineData("REVOKE SELECT ON ALL KEYSPACES FROM ann")]
    [InlineData("DROP ROLE ann")]
    public async Task A_warning_names_the_node_that_missed_a_revocation(string statement)
    {
        await using var cluster = await GuardedCluster.StartAsync(nodes: 3);
        await using var root = await cluster.ConnectAsync();
        (await root.QueryAsync("CREATE ROLE ann WITH PASSWORD = 'ann' AND LOGIN = true")).ExpectVoid();
        (await root.QueryAsync("GRANT SELECT ON ALL KEYSPACES TO ann")).ExpectVoid();
        var (one, other) = (cluster.Cluster.Nodes[0], cluster.Cluster.Nodes[2]);
        await other.StopAsync();
        while (one.Liveness!.IsAlive(other.Id))
        {
            await Task.Yield();
        }

        (await root.QueryAsync(statement)).Reader(out var warnings, out _);
        Assert.Contains(TestCluster.PeerAddress(2).ToString(), Assert.Single(warnings), StringComparison.Ordinal);
    }

    /// <summary>The coordinator of CREATE ROLE must not first check whether the role exists, because it may not have seen the DROP yet.</summary>
    [Fact]
    public async Task A_role_recreated_right_after_a_drop_has_the_new_password()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        (await root.QueryAsync("CREATE ROLE ann WITH PASSWORD = 'before' AND LOGIN = true")).ExpectVoid();
        await root.SendAsync(Opcode.Query, 1_001, Body(w => WriteQuery(w, "DROP ROLE ann", ConsistencyLevel.One)));
        await root.SendAsync(Opcode.Query, 1_002, Body(w => WriteQuery(w, "CREATE ROLE ann WITH PASSWORD = 'ann' AND LOGIN = true", ConsistencyLevel.One)));
        var answers = new[] { await root.ReceiveAsync(), await root.ReceiveAsync() };
        if (answers.All(static answer => !answer.IsError))
        {
            await using var ann = await cluster.ConnectAsync("ann");
        }
        else
        {
            // The CREATE ran before the DROP.
            Assert.Equal("ann already exists", answers.Single(static answer => answer.IsError).Error().Message);
        }
    }

    [Fact]
    public async Task A_connection_has_only_one_login_attempt_in_flight()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var cluster = await GuardedCluster.StartAsync(time: time);
        await using var client = await cluster.ConnectRawAsync();
        var token = Body(w => w.WriteBytes(Text("\0root\0wrong")));
        await client.SendAsync(Opcode.AuthResponse, 1, token);
        await client.SendAsync(Opcode.AuthResponse, 2, token);
        Assert.Equal(ErrorCode.Protocol, (await client.ReceiveAsync()).Error().Code);

        // A wrong password is answered after a pause.
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.BadCredentials, (await client.ReceiveAsync()).Error().Code);
        Assert.Equal(Opcode.AuthSuccess, (await client.LogInAsync("root", "root")).Opcode);
    }

    [Fact]
    public async Task The_audit_log_records_logins_refusals_and_changes()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        Assert.False((await root.QueryAsync("CREATE ROLE eve WITH PASSWORD = 'eve' AND LOGIN = true")).IsError);
        await using var eve = await cluster.ConnectAsync("eve");
        Assert.True((await eve.QueryAsync("SELECT * FROM system_auth.roles")).IsError);
        Assert.False((await eve.QueryAsync("SELECT key FROM system.local")).IsError);
        await using var wrong = await cluster.ConnectRawAsync();
        Assert.True((await wrong.LogInAsync("eve", "wrong")).IsError);
        Assert.Equal(
            [
                (AuditKind.Login, "root", ""),
                (AuditKind.Changed, "root", "CREATE ROLE eve WITH PASSWORD *******"),
                (AuditKind.Login, "eve", ""),
                (AuditKind.Refused, "eve", "User eve has no SELECT permission on <table system_auth.roles> or any of its parents"),
                (AuditKind.LoginRefused, "eve", "Provided username eve and/or password are incorrect"),
            ],
            cluster.Cluster.Audit.All);
    }

    [Theory]
    [InlineData("CREATE ROLE ann WITH PASSWORD = 'secret'", "CREATE ROLE ann WITH PASSWORD *******")]
    [InlineData("/* of the application */ CREATE ROLE ann WITH PASSWORD = 'secret'", "CREATE ROLE ann WITH PASSWORD *******")]
    [InlineData("-- one\nCREATE USER ann WITH PASSWORD 'secret'", "CREATE USER ann WITH PASSWORD *******")]
    public async Task Traces_and_the_audit_log_contain_no_passwords(string statement, string left)
    {
        await using var cluster = await GuardedCluster.StartAsync();
        await using var root = await cluster.ConnectAsync();
        (await root.AskAsync(Opcode.Query, Body(w => WriteQuery(w, statement, ConsistencyLevel.One)), FrameFlags.Tracing)).ExpectVoid();
        var sessions = (await root.QueryAsync("SELECT parameters FROM system_traces.sessions")).Rows().Rows;
        var told = System.Text.Encoding.UTF8.GetString(Assert.Single(sessions)[0]!);
        foreach (var text in new[] { told, cluster.Cluster.Audit.All.Last().Text })
        {
            Assert.Contains(left, text, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        }
    }
}
