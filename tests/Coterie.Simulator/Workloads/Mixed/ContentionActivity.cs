using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Claims one row through all nodes at once, so that conditional writes use wait queues. At most one claim may win.</summary>
internal sealed class ContentionActivity(RecordingClient client, string keyspace) : IActivity
{
    private const int Partitions = 4;

    private readonly List<string> _wrong = [];
    private int _lastRow;

    public string Name => $"{keyspace}.claims";

    public TimeSpan Interval => TimeSpan.FromSeconds(1.5);

    public Task PrepareAsync() => client.PrepareAsync($"CREATE TABLE {Name} (p int, c int, PRIMARY KEY (p, c))");

    public async Task ActAsync()
    {
        var (kind, row) = (new RequestClass($"write of {Name}"), ++_lastRow);
        var claim = $"INSERT INTO {Name} (p, c) VALUES ({row % Partitions}, {row}) IF NOT EXISTS";
        var answers = await Task.WhenAll(client.Cluster.Nodes.Select(node => client.QueryAsync(kind, claim, node)));
        var won = answers.Count(static answer => answer.Rows is [[[1], ..]]);
        var lost = answers.Count(static answer => answer.Rows is [[[0], ..]]);
        var unknown = answers.Count(static answer => answer.Outcome is CqlOutcome.Unknown or CqlOutcome.Broken);
        if (won > 1 || (lost > 0 && won + unknown == 0))
        {
            _wrong.Add($"{won} claims of row {row} won and {lost} lost, at {client.Now}");
        }
    }

    public Task<IEnumerable<string>> CheckAsync() => Task.FromResult(_wrong.Take(1));
}
