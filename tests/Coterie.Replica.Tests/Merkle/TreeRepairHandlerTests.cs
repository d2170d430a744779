using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using static Coterie.Replica.Tests.TestData;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

public sealed class TreeRepairHandlerTests : IAsyncDisposable
{
    private readonly TreeFixture _replica = new();

    public ValueTask DisposeAsync() => _replica.DisposeAsync();

    [Fact]
    public void Repaired_rows_are_stored_and_counted_once_durable()
    {
        Assert.Equal(ReplyStatus.Ok, _replica.Ask(Verb.TreeRepair, Repair((Key(1), Value(1, "a")), (Key(2), Value(1, "b")))).Status);
        Assert.Equal((2, 2), (_replica.Rows(7), _replica.Counters.RowsRepaired.Value));
    }

    [Fact]
    public void A_repair_is_not_acknowledged_when_the_disk_is_full()
    {
        _replica.Disk.NoSpace = true;
        Assert.Equal(ReplyStatus.Failed, _replica.Ask(Verb.TreeRepair, Repair((Key(1), Value(1, "a")))).Status);
        Assert.Equal(0, _replica.Counters.RowsRepaired.Value);
    }

    [Fact]
    public void A_request_for_a_truncated_table_is_answered_as_stale()
    {
        _replica.Truncate();
        Assert.Equal(ReplyStatus.Stale, _replica.Ask(Verb.TreeRepair, Repair((Key(1), Value(1, "a")))).Status);
        Assert.Equal(0, _replica.Rows(7));
    }

    [Fact]
    public void A_truncated_request_applies_nothing()
    {
        var whole = Repair((Key(1), Value(1, "a")), (Key(2), Value(1, "b")));
        var firstEnds = Repair((Key(1), Value(1, "a"))).Length;
        for (var length = 0; length < whole.Length; length++)
        {
            // Truncating just before or just after the first entry leaves a valid request.
            if (length != 20 && length != firstEnds)
            {
                Assert.Equal(ReplyStatus.Failed, _replica.Ask(Verb.TreeRepair, whole[..length]).Status);
            }
        }

        Assert.Equal(0, _replica.Rows(7));
        Assert.Equal(whole.Length - 2, _replica.Counters.Malformed.Value);
    }

    [Fact]
    public void An_entry_with_a_wrong_table_or_token_or_a_malformed_row_fails_the_whole_request()
    {
        var good = (Key(1), Value(1, "a"));
        var wrong = new (byte[] Key, byte[] Row)[]
        {
            (Key(2, table: 8), Value(1, "b")),
            (Key([0, 0, 0, 2], new Token(12_345)), Value(1, "b")),
            (Key(2), [0xFF, 0xFF, 0xFF]),
            (Key(2), []),
            ([], Value(1, "b")),
            (Key(2)[..14], Value(1, "b")),
        };
        foreach (var entry in wrong)
        {
            Assert.Equal(ReplyStatus.Failed, _replica.Ask(Verb.TreeRepair, Repair(good, entry)).Status);
        }

        Assert.Equal((0, wrong.Length), (_replica.Rows(7), _replica.Counters.Malformed.Value));
    }
}
