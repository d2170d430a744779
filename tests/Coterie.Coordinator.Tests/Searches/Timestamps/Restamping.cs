using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>Asks the product's <see cref="StoredTimestamps"/> which timestamp a repeated write must exceed.</summary>
/// <param name="dropsDeletions">A planted fault: reads return no deletions, although they ask for them.</param>
internal sealed class Restamping(bool dropsDeletions) : IReadCoordinator
{
    private readonly WriteRequest _write =
        new TestCluster().Request(ConsistencyLevel.Quorum, "row", (TestRows.RowKey(1), TestRows.Value(1, "")));

    private readonly Dictionary<(long, long, StoredRow?), long?> _answers = [];
    private StoredRow? _read;

    /// <param name="clock">The coordinator's time, which is also the write's first timestamp.</param>
    /// <param name="bound">The highest timestamp that the replicas answered.</param>
    /// <param name="read">The row as a quorum has it; null if it has not been read.</param>
    /// <returns>Null if the row must be read first.</returns>
    public long? ToExceed(long clock, long bound, StoredRow? read)
    {
        if (!_answers.TryGetValue((clock, bound, read), out var answer))
        {
            _read = read;
            var stored = new StoredTimestamps(this, new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddMicroseconds(clock)));
            var asked = stored.ToExceedAsync(_write, new WriteTimestamp(bound), new WriteTimestamp(clock));
            Assert.True(asked.IsCompletedSuccessfully);
            _answers[(clock, bound, read)] = answer = asked.Result?.Microseconds;
        }

        return answer;
    }

    ValueTask<ReadOutcome> IReadCoordinator.ReadAsync(ReadRequest request)
    {
        var outcome = new RequestOutcome(_read is null ? RequestResult.Timeout : RequestResult.Success, 2, 2, 0, DataPresent: true);
        if (_read is not { Stamp: > 0 } row || (row.IsDeleted && (dropsDeletions || !request.WithDeletions)))
        {
            return new(new ReadOutcome(outcome, [], Exhausted: true, null));
        }

        var entry = new RowEntry(TestRows.RowKey(1), row.IsDeleted ? TestRows.Deletion(row.Stamp) : TestRows.Value(row.Stamp, ""));
        var partition = new PartitionRows { Token = _write.Token, PartitionKey = TestCluster.Key("row"), Rows = [entry] };
        return new(new ReadOutcome(outcome, [partition], Exhausted: true, null));
    }
}
