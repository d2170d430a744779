using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Tests.Metadata;

public sealed class MetadataLogTests
{
    private static readonly NodeId Self = new(new Guid(1, 2, 3, new byte[8]));
    private static readonly IPEndPoint Address = new(IPAddress.Loopback, 7000);
    private static readonly FormatLevel One = new(1);
    private static readonly Ballot Ballot = new(1, Self);
    private readonly TestStore _store = new();

    [Fact]
    public async Task The_log_is_truncated_after_a_snapshot_and_a_restart_resumes_from_it()
    {
        using var log = Log(entriesKept: 10);
        await FormAsync(log, One);
        for (var i = 0; i < 100; i++)
        {
            Assert.True(await log.LearnAsync(log.Current.Epoch.Next, Entry(new CreateKeyspace(new KeyspaceSchema($"k{i}", new SimpleStrategy(1)), false))));
        }

        Assert.InRange(_store.Keys.Count(static key => key.StartsWith("log/", StringComparison.Ordinal)), 10, 20);
        Assert.Null(log.Entry(new Epoch(1)));
        Assert.NotNull(log.Entry(log.Current.Epoch));
        using var again = Log(entriesKept: 10);
        Assert.Equal(MetadataCodec.Encode(log.Current), MetadataCodec.Encode(again.Current));
    }

    [Fact]
    public async Task At_level_zero_the_log_is_not_truncated_so_that_the_previous_version_can_read_it()
    {
        using var log = Log(entriesKept: 2);
        await FormAsync(log, FormatLevel.Zero);
        for (var i = 0; i < 20; i++)
        {
            await log.LearnAsync(log.Current.Epoch.Next, Entry(new DropKeyspace("none", true)));
        }

        Assert.NotNull(log.Entry(new Epoch(1)));
    }

    [Fact]
    public async Task The_store_format_is_raised_before_the_entry_that_raises_it_is_stored()
    {
        using var log = Log();
        await FormAsync(log, FormatLevel.Zero);
        _store.Refuses = true;
        await Assert.ThrowsAsync<IOException>(() => log.LearnAsync(new Epoch(2), Entry(new RaiseFormatLevel(One))));
        Assert.Equal((new Epoch(1), FormatLevel.Zero), (log.Current.Epoch, log.Current.FormatLevel));
        Assert.Null(log.Entry(new Epoch(2)));

        _store.Refuses = false;
        Assert.True(await log.LearnAsync(new Epoch(2), Entry(new RaiseFormatLevel(One))));
        Assert.Equal((One, One), (_store.Level, log.Current.FormatLevel));
    }

    /// <summary>Otherwise members would roll back to backups from different epochs, and could decide the next epoch differently.</summary>
    [Fact]
    public async Task The_store_is_backed_up_once_for_each_epoch_in_which_the_level_might_rise()
    {
        using var log = Log();
        await FormAsync(log, FormatLevel.Zero);
        var raise = new RaiseFormatLevel(One);
        await log.PrepareFor(raise);
        await log.PrepareFor(raise);
        Assert.Equal(1, _store.Kept);

        Assert.True(await log.LearnAsync(new Epoch(2), Entry(new DropKeyspace("none", true))));
        await log.PrepareFor(raise);
        Assert.Equal(2, _store.Kept);

        // A vote cast before a restart may have decided the raise. The store has changed since that vote, so it must not be backed up again.
        await _store.PutAsync("paxos/3", new AcceptorState(Ballot, Ballot, Entry(raise)).ToBytes());
        using var again = Log();
        await again.PrepareFor(raise);
        Assert.True(await again.LearnAsync(new Epoch(3), Entry(raise)));
        Assert.Equal(2, _store.Kept);
        Assert.Equal(One, again.Current.FormatLevel);
    }

    [Fact]
    public async Task An_unsupported_format_level_stops_the_node_and_stores_nothing()
    {
        using var log = Log();
        await FormAsync(log, One);
        Exception? broken = null;
        log.Broken += problem => broken = problem;
        await Assert.ThrowsAsync<IOException>(() => log.LearnAsync(new Epoch(2), Entry(new RaiseFormatLevel(new FormatLevel(2)))));
        Assert.IsType<UnreadableFormatException>(broken);
        Assert.Null(log.Entry(new Epoch(2)));
    }

    [Fact]
    public async Task Installing_a_snapshot_marks_the_outcome_of_a_proposed_change_as_unknown()
    {
        using var log = Log();
        await FormAsync(log, One);
        var later = log.Current with { Epoch = new Epoch(500) };
        var offered = log.Await(Id(1));
        offered.Offer();
        Assert.True(await log.JumpAsync(later));
        Assert.True(offered.IsUnknown);
        Assert.Equal(500, log.Current.Epoch.Value);

        var notOffered = log.Await(Id(2));
        Assert.True(await log.JumpAsync(later with { Epoch = new Epoch(600) }));
        Assert.False(notOffered.IsUnknown);
        Assert.False(await log.JumpAsync(later));
        Assert.False(await log.JumpAsync(later with { Epoch = new Epoch(700), Nodes = later.Nodes.Clear() }));
        Assert.False(await log.JumpAsync(later with { Epoch = new Epoch(700), ClusterId = new ClusterId(Id(3)) }));
        using var again = Log();
        Assert.Equal(600, again.Current.Epoch.Value);
        Assert.True(await again.LearnAsync(new Epoch(601), Entry(new DropKeyspace("none", true))));
    }

    [Fact]
    public async Task A_takeover_skips_far_ahead_in_epochs_and_survives_a_restart()
    {
        using var log = Log();
        await FormAsync(log, One);
        var taking = Entry(new TakeOver([], []) { Tie = 5 });
        Assert.False(await log.LearnAsync(TakeOver.VotedAfter(new Epoch(2)), taking));
        Assert.True(await log.LearnAsync(TakeOver.VotedAfter(new Epoch(1)), taking));
        Assert.True(TakeOver.IsBetween(new Epoch(1), log.Current.Epoch));
        Assert.False(await log.LearnAsync(new Epoch(2), Entry(new DropKeyspace("none", true))) && log.Current.Epoch.Value == 2);
        using var again = Log();
        Assert.Equal(log.Current.Epoch, again.Current.Epoch);
        Assert.True(await again.LearnAsync(again.Current.Epoch.Next, Entry(new DropKeyspace("none", true))));
    }

    /// <summary>
    /// The node that took over may be unable to serve log entries: it has lost its votes, and does not yet know until which epoch it must abstain.
    /// </summary>
    [Fact]
    public async Task A_takeover_by_other_nodes_is_learned_at_its_resulting_epoch()
    {
        using var log = Log();
        await FormAsync(log, One);
        var taking = new TakeOver([], []) { Tie = 5 };
        var epoch = MetadataTransition.Apply(log.Current, taking).Metadata.Epoch;
        Assert.False(await log.LearnAsync(epoch.Next, Entry(taking)));
        Assert.True(await log.LearnAsync(epoch, Entry(taking)));
        Assert.Equal(epoch, log.Current.Epoch);
    }

    private MetadataLog Log(int entriesKept = 1_000) =>
        new(Self, _store, ClusterMetadata.Empty with { Voters = [Address] }, new MetadataLogOptions { Program = One, EntriesKept = entriesKept });

    private static async Task FormAsync(MetadataLog log, FormatLevel level)
    {
        ImmutableArray<NodeInfo> nodes = [new(Self, Address, Address, Address, "dc1", "rack1", [new Token(1)])];
        Assert.True(await log.LearnAsync(new Epoch(1), Entry(new FormCluster(new ClusterId(new Guid(9, 9, 9, new byte[8])), "c", nodes) { FormatLevel = level })));
    }

    private static Guid Id(byte number) => new(number, 0, 0, new byte[8]);

    private static byte[] Entry(MetadataChange change) => new LogEntry(Id(0), change).ToBytes();
}
