using System.Collections.Concurrent;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Histories;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>A workload that creates registers with <c>IF NOT EXISTS</c>, then updates them repeatedly by compare-and-set.</summary>
internal sealed class RegistersWorkload(string table) : IWorkload
{
    private const int ReadsInFlight = 64;

    private readonly string _create = $"INSERT INTO {table} (id, value) VALUES (?, ?) IF NOT EXISTS";
    private readonly string _swap = $"UPDATE {table} SET value = ? WHERE id = ? IF value = ?";
    private readonly string _select = $"SELECT value FROM {table} WHERE id = ?";
    private readonly RegisterModel _book = new();
    private readonly ConcurrentDictionary<long, RegisterWrite> _writes = [];

    public string TableDefinition => $"CREATE TABLE {table} (id int PRIMARY KEY, value bigint)";

    public int ReadsOfCheck => _book.Count;

    public WorkloadWrite Next(long number)
    {
        var write = _book.Next(number);
        _writes[number] = write;
        return new WorkloadWrite(write.Expected == RegisterCall.Nothing
            ? new WireStatement(_create, WireValue.Int(write.Register), WireValue.Bigint(write.Value))
            : new WireStatement(_swap, WireValue.Bigint(write.Value), WireValue.Int(write.Register), WireValue.Bigint(write.Expected)));
    }

    /// <summary>Counts a write whose condition was false as failed, unless the register holds the write's own value, set by an earlier attempt.</summary>
    public LabAnswer Interpret(long number, LabAnswer answer) =>
        ConditionalAnswer.Read(answer) is { IsApplied: false } refused && refused.There != _writes[number].Value
            ? answer with { Outcome = LabOutcome.Failed, Reason = "another value was there" }
            : answer;

    public async Task EndedAsync(long number, LabAnswer answer, WorkloadReader reader)
    {
        _writes.TryRemove(number, out var write);
        _book.Ended(write!, answer.Outcome, answer.Outcome switch
        {
            LabOutcome.Acknowledged => write!.Value,
            LabOutcome.Failed => ConditionalAnswer.Read(answer)?.There ?? write!.Expected,

            // A read at SERIAL first resolves any pending Paxos proposal.
            _ => await reader.ReadOnceAsync(Select(write!.Register), ConsistencyLevel.Serial) is { } rows ? ValueIn(rows) : null,
        });
    }

    public Task CheckAsync(WorkloadReader reader, LabFindings findings, CancellationToken cancellationToken) => Parallel.ForEachAsync(
        Enumerable.Range(0, _book.Count),
        new ParallelOptions { MaxDegreeOfParallelism = ReadsInFlight, CancellationToken = cancellationToken },
        async (register, stop) =>
        {
            if (await reader.ReadAsync(Select(register), stop) is { } rows)
            {
                _book.Check(register, ValueIn(rows), findings);
            }
            else
            {
                _book.CheckUnread(register, findings);
            }
        });

    private static long ValueIn(IReadOnlyList<ReadOnlyMemory<byte>?[]> rows) => rows is [[{ } value]] ? WireValue.ReadBigint(value) : RegisterCall.Nothing;

    private WireStatement Select(int register) => new(_select, WireValue.Int(register));
}
