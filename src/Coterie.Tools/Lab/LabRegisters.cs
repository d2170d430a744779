using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Histories;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Lab;

/// <summary>
/// A few registers, stored as rows of one table, that clients read, write and compare-and-set during a lab. Each client uses one node
/// throughout, so a node that is cut off still gets requests. Every call is recorded for the linearizability check.
/// </summary>
/// <param name="reads">The consistency level of the reads. Writes use QUORUM.</param>
/// <param name="isLeaderless">
/// If true, all writes are conditional, because plain writes are ordered by timestamp and not by consensus.
/// </param>
public sealed class LabRegisters(string table, IReadOnlyList<IPEndPoint> servers, ConsistencyLevel reads, bool isLeaderless = false)
{
    public const int Count = 3;

    private const int ClientsOfEach = 2;
    private const int PauseMillisecondsLeast = 40;
    private const int PauseMillisecondsMost = 120;

    private readonly string _insert = $"INSERT INTO {table} (id, value) VALUES (?, ?)";
    private readonly string _swap = $"UPDATE {table} SET value = ? WHERE id = ? IF value = ?";
    private readonly string _create = $"INSERT INTO {table} (id, value) VALUES (?, ?) IF NOT EXISTS";
    private readonly string _select = $"SELECT value FROM {table} WHERE id = ?";
    private readonly ConcurrentQueue<LabCall> _calls = new();
    private long _value;

    public ConsistencyLevel Reads => reads;

    public string Table => table;

    public string TableDefinition => $"CREATE TABLE {table} (id int PRIMARY KEY, value bigint)";

    /// <summary>The calls that were answered or may have been applied.</summary>
    public IReadOnlyList<LabCall> Calls => [.. _calls];

    /// <summary>Reads and writes until it is stopped, then waits for the calls in flight.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, servers.Count * ClientsOfEach)
            .Select(client => RunAsync(client % servers.Count, new Random(client), stop)));

    private async Task RunAsync(int node, Random random, CancellationToken stop)
    {
        await using var session = new LabSession([servers[node]], connectionsPerNode: 1);
        var seen = new long[Count];
        while (!stop.IsCancellationRequested)
        {
            var register = random.Next(Count);
            await (random.Next(4) switch
            {
                0 when !isLeaderless => WriteAsync(session, register, node, seen),
                0 or 1 => SwapAsync(session, register, node, seen),
                _ => ReadAsync(session, register, node, seen),
            });
            await Task.WhenAny(Task.Delay(random.Next(PauseMillisecondsLeast, PauseMillisecondsMost), stop));
        }
    }

    private async Task WriteAsync(LabSession session, int register, int node, long[] seen)
    {
        var value = Interlocked.Increment(ref _value);
        var called = Stopwatch.GetTimestamp();
        var statement = new WireStatement(_insert, WireValue.Int(register), WireValue.Bigint(value));
        var answer = await session.AskAsync(new WorkloadWrite(statement), ConsistencyLevel.Quorum);
        Add(register, node, answer.Outcome, new RegisterCall(true, value, called, Stopwatch.GetTimestamp()), seen);
    }

    private async Task SwapAsync(LabSession session, int register, int node, long[] seen)
    {
        var value = Interlocked.Increment(ref _value);
        var expected = seen[register];
        var statement = expected == RegisterCall.Nothing
            ? new WireStatement(_create, WireValue.Int(register), WireValue.Bigint(value))
            : new WireStatement(_swap, WireValue.Bigint(value), WireValue.Int(register), WireValue.Bigint(expected));
        var called = Stopwatch.GetTimestamp();
        var answer = await session.AskAsync(new WorkloadWrite(statement), ConsistencyLevel.Quorum);
        var returned = Stopwatch.GetTimestamp();

        if (ConditionalAnswer.Read(answer) is { IsApplied: false } refused)
        {
            Add(register, node, LabOutcome.Acknowledged, new RegisterCall(false, refused.There, called, returned), seen);
            return;
        }

        Add(register, node, answer.Outcome, new RegisterCall(true, value, called, returned, expected), seen);
    }

    private async Task ReadAsync(LabSession session, int register, int node, long[] seen)
    {
        var called = Stopwatch.GetTimestamp();
        var answer = await session.AskAsync(new WorkloadWrite(new WireStatement(_select, WireValue.Int(register))), reads);
        if (answer.Result is { } result)
        {
            var value = result.Rows is [[{ } read]] ? WireValue.ReadBigint(read) : RegisterCall.Nothing;
            Add(register, node, LabOutcome.Acknowledged, new RegisterCall(false, value, called, Stopwatch.GetTimestamp()), seen);
        }
    }

    /// <summary>Records a call. A write that failed is left out, so a read of its value shows up as a violation.</summary>
    private void Add(int register, int node, LabOutcome outcome, RegisterCall call, long[] seen)
    {
        if (outcome == LabOutcome.Acknowledged)
        {
            seen[register] = call.Value;
            _calls.Enqueue(new LabCall(register, node, call));
        }
        else if (outcome != LabOutcome.Failed)
        {
            _calls.Enqueue(new LabCall(register, node, call with { Returned = null }));
        }
    }
}
