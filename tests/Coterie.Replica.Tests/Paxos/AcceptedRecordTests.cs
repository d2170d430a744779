using System.Text;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Formats;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;

namespace Coterie.Replica.Tests.Paxos;

/// <summary>The records that store a replica's accepted proposals for several partitions at once.</summary>
public sealed class AcceptedRecordTests
{
    private readonly ReplicaFixture _replica = new();
    private readonly AcceptedRecords _records = new();

    public AcceptedRecordTests() => Assert.True(_replica.Engine.RaiseFormatAsync(FormatLevel.Newest).AsTask().IsCompletedSuccessfully);

    [Fact]
    public void Proposals_accepted_together_share_a_record_until_all_are_resolved()
    {
        Accept(1, "a", "b");
        Accept(3, "c");
        Assert.Equal(["1 a", "1 b", "2 c"], Stored());

        _records.Move(before: 1, now: 0);
        Commit();
        Assert.Equal(["1 a", "1 b", "2 c"], Stored());

        _records.Move(before: 1, now: 0);
        Commit();
        Assert.Equal(["2 c"], Stored());
    }

    [Fact]
    public void After_a_restart_numbering_continues_and_unreferenced_records_are_removed()
    {
        Accept(1, "a");
        Accept(2, "b");
        var restarted = new AcceptedRecords();
        foreach (var (_, ballot, _) in restarted.Load(_replica.Engine))
        {
            restarted.Move(before: 0, now: ballot.Round == 2 ? restarted.Last : 0);
        }

        Commit(restarted);
        Assert.Equal(["2 b"], Stored());
        restarted.Add("c"u8, State(3));
        Assert.Equal(3, restarted.Last);
    }

    private static AcceptorState State(long round) => new(Ballot.None, new Ballot(round, ReplicaFixture.Second), new byte[] { 1 });

    private void Accept(long round, params string[] partitions)
    {
        foreach (var partition in partitions)
        {
            _records.Add(ReplicaFixture.Key(partition), State(round));
        }

        Commit();
        foreach (var _ in partitions)
        {
            _records.Move(before: 0, _records.Last);
        }
    }

    private void Commit(AcceptedRecords? records = null)
    {
        var batch = new StorageBatch();
        (records ?? _records).Follow(batch);
        Assert.True(_replica.Engine.CommitAsync(batch).AsTask().IsCompletedSuccessfully);
    }

    private IEnumerable<string> Stored()
    {
        var records = new AcceptedRecords();
        return records.Load(_replica.Engine).Select(one => $"{records.Last} {Encoding.UTF8.GetString(one.Partition)}");
    }
}
