using System.Buffers.Binary;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Workloads.Mixed;

internal enum RowAccess
{
    ByKey,
    Scan,
    Index,
}

/// <summary>Registers that are rows of a CQL table.</summary>
internal sealed class RowActivity(RecordingClient client, string keyspace, string table) : RegisterActivity(client, $"{keyspace}.{table}")
{
    public ushort WriteLevel { get; init; } = Quorum;

    public ushort ReadLevel { get; init; } = Quorum;

    public RowAccess Access { get; init; }

    /// <summary>Whether each write has a condition that must hold.</summary>
    public bool IsConditional { get; init; }

    public string TableOptions { get; init; } = "gc_grace_seconds = 864000";

    private bool IsPlain => keyspace == MixedWorkload.Leaderless && !IsConditional && !WritesTwoKeys;

    private string SelectAll => $"SELECT k, v FROM {Name}{(Access == RowAccess.Index ? " WHERE tag = 1" : "")}";

    public override async Task PrepareAsync()
    {
        await Client.PrepareAsync($"CREATE TABLE {Name} (k int PRIMARY KEY, v int, tag int) WITH {TableOptions}");
        if (Access == RowAccess.Index)
        {
            await Client.PrepareAsync($"CREATE INDEX ON {Name} (tag)");
        }
    }

    protected override async Task<CqlOutcome> WriteAsync(int key, int value)
    {
        var statement = WritesTwoKeys ? $"BEGIN BATCH {Change(key, value)}; {Change(-key, value)} APPLY BATCH" : Change(key, value);
        var (kind, node, sent) = (new RequestClass($"write of {Name}", IsPlain), Client.AnyNode(), Client.Now);
        var answer = await Client.QueryAsync(kind, new CqlRequest(statement, WriteLevel), node);
        if (answer.Rows is [[[0], ..]])
        {
            Client.Record(kind, node, sent, $"not applied, although the condition holds: {statement}", RequestEnd.Invalid);
            return CqlOutcome.Unavailable;
        }

        return answer.Outcome;
    }

    protected override Task<Dictionary<int, int>?> ReadAsync(int key) =>
        SelectAsync(Access == RowAccess.ByKey ? $"{SelectAll} WHERE k = {key}" : SelectAll, ReadLevel, Client.AnyNode());

    protected override Task<Dictionary<int, int>?> ReadAllAsync(SimulatedNode node, bool isConsistent) =>
        SelectAsync(SelectAll, isConsistent ? Quorum : One, node);

    private static int Int(byte[]? value) => BinaryPrimitives.ReadInt32BigEndian(value);

    private string Change(int key, int value)
    {
        var condition = !IsConditional ? "" : value == 1 ? "IF NOT EXISTS" : $"IF v = {value - 1}";
        var ttl = $"USING TTL {(int)Life.TotalSeconds}";
        return value switch
        {
            1 => $"INSERT INTO {Name} (k, v, tag) VALUES ({key}, 1, 1) {condition} {ttl}",
            Deletion => $"DELETE FROM {Name} WHERE k = {key} {condition}",
            _ => $"UPDATE {Name} {ttl} SET v = {value} WHERE k = {key} {condition}",
        };
    }

    private async Task<Dictionary<int, int>?> SelectAsync(string select, ushort level, SimulatedNode node)
    {
        var answer = await Client.QueryAsync(new RequestClass($"read of {Name}", IsPlain), new CqlRequest(select, level), node);
        return answer.Outcome == CqlOutcome.Ok
            ? answer.Rows.Where(static row => row[1] is not null).ToDictionary(static row => Int(row[0]), static row => Int(row[1]))
            : null;
    }
}
