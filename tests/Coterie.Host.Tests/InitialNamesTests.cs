using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests;

/// <summary>Tests host names that resolve only once their nodes are running, as under an orchestrator.</summary>
public sealed class InitialNamesTests
{
    private readonly Dictionary<string, int> _asked = [];

    [Fact]
    public async Task A_new_cluster_waits_until_all_initial_names_resolve()
    {
        var options = await ResolvedAsync(isMember: false);

        Assert.Equal(["127.0.0.1:7000", "127.0.0.2:7000", "127.0.0.3:7000"], options.InitialNodes.Select(static node => node.ToString()));
    }

    [Fact]
    public async Task A_member_waits_until_one_peer_name_resolves()
    {
        var options = await ResolvedAsync(isMember: true);

        Assert.Equal(["127.0.0.1:7000", "127.0.0.2:7000"], options.InitialNodes.Select(static node => node.ToString()));
    }

    [Fact]
    public async Task Stopping_the_node_cancels_the_wait()
    {
        var stopped = new CancellationToken(canceled: true);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => InitialNames.ResolvedAsync(Read(), isMember: false, new Hurried(), NullLogger.Instance, stopped));
    }

    private Task<HostOptions> ResolvedAsync(bool isMember) => InitialNames.ResolvedAsync(Read(), isMember, new Hurried(), NullLogger.Instance, CancellationToken.None);

    private HostOptions Read()
    {
        string[] arguments =
        [
            "--ClusterName=test", "--DataDirectory=/tmp/somewhere", "--Cql:Address=n1:9042", "--Peer:Address=n1:7000", "--Admin:Address=n1:9180", "--InitialNodes=n1:7000,n2:7000,n3:7000",
        ];
        var problems = new List<string>();
        var options = HostOptionsReader.Read(file: null, new System.Collections.Hashtable(), arguments, problems, out _, LookUp);
        Assert.Empty(problems);
        return options!;
    }

    /// <summary>A fake resolver: n1 resolves at once, n2 from the fourth lookup, and n3 from the twentieth.</summary>
    private IPAddress[] LookUp(string host)
    {
        var asked = _asked[host] = _asked.GetValueOrDefault(host) + 1;
        return asked >= host switch { "n1" => 1, "n2" => 4, _ => 20 } ? [new IPAddress([127, 0, 0, (byte)(host[1] - '0')])] : [];
    }

    /// <summary>A time provider whose timers fire immediately.</summary>
    private sealed class Hurried : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? TimeSpan.Zero : dueTime, period);
    }
}
