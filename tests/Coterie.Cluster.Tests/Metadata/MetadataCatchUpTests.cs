using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Metadata;

/// <summary>Tests how a node fetches missing metadata. Node 1 is at epoch 1, and has seen epoch 2 in a message from node 2.</summary>
public sealed class MetadataCatchUpTests : IMessenger, ILogger
{
    private static readonly NodeInfo[] Nodes = [NodeAt(1), NodeAt(2), NodeAt(3)];
    private static readonly MetadataIdentity Self = new(Nodes[0].Id, Nodes[0].PeerAddress);

    private readonly TestStore _store = new();
    private readonly FakeTimeProvider _time = new();
    private byte[] _entry = Entry(new DropKeyspace("none", true));
    private int _pulls;
    private int _warnings;
    private bool _isSenderSilent;
    private int _answersWithoutEntry;

    [Theory]
    [InlineData(true, 0, 2)]
    [InlineData(true, 3, 2)]
    [InlineData(false, 0, 2)]
    [InlineData(false, 100, 1)]
    public async Task Other_nodes_are_asked_once_or_while_the_sender_is_silent(bool isSenderSilent, int answersWithoutEntry, long epoch)
    {
        (_isSenderSilent, _answersWithoutEntry) = (isSenderSilent, answersWithoutEntry);
        using var log = await FormedAsync();

        await new MetadataCatchUp(log, this, Self, new PatientTime(), this, default).ToAsync(Nodes[1].Id, new Epoch(2));

        Assert.Equal(epoch, log.Current.Epoch.Value);
    }

    [Fact]
    public async Task A_full_disk_causes_one_warning_and_few_pulls_and_the_node_catches_up_once_there_is_room()
    {
        using var log = await FormedAsync();
        var catchUp = new MetadataCatchUp(log, this, Self, _time, this, default);
        _store.IsFull = true;

        // A request every 10 ms, for 10 s.
        for (var request = 0; request < 1000; request++)
        {
            await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));
            _time.Advance(TimeSpan.FromMilliseconds(10));
        }

        Assert.Equal(1, _warnings);
        Assert.InRange(_pulls, 10, 20);

        _store.IsFull = false;
        _time.Advance(TimeSpan.FromSeconds(1));
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));
        Assert.Equal(2, log.Current.Epoch.Value);
    }

    [Fact]
    public async Task The_pause_ends_when_the_entry_is_stored_and_a_later_failure_is_logged_again()
    {
        using var log = await FormedAsync();
        var catchUp = new MetadataCatchUp(log, this, Self, _time, this, default);
        _store.IsFull = true;
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));
        _store.IsFull = false;
        await log.LearnAsync(new Epoch(2), _entry);

        _store.IsFull = true;
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(3));

        Assert.Equal((2, 2), (_pulls, _warnings));
    }

    [Fact]
    public async Task A_malformed_entry_is_logged_once_and_delays_no_other_pull()
    {
        using var log = await FormedAsync();
        var catchUp = new MetadataCatchUp(log, this, Self, _time, this, default);
        var sound = _entry;
        _entry = sound[..^1];
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));

        _entry = sound;
        await catchUp.ToAsync(Nodes[2].Id, new Epoch(2));

        Assert.Equal((1, 2), (_warnings, log.Current.Epoch.Value));
    }

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _warnings += logLevel == LogLevel.Warning ? 1 : 0;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        if (target == Nodes[2].Id)
        {
            _pulls++;
            List<byte[]> entries = _answersWithoutEntry-- > 0 ? [] : [_entry];
            sink.OnReply(slot, ReplyStatus.Ok, MetadataMessages.Entries(new Epoch(1 + entries.Count), entries));
        }
        else if (!_isSenderSilent)
        {
            sink.OnReply(slot, ReplyStatus.Unreachable, []);
        }
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    private async Task<MetadataLog> FormedAsync()
    {
        var log = new MetadataLog(Self.Id, _store, ClusterMetadata.Empty with { Voters = [Self.PeerAddress] }, new());
        await log.LearnAsync(new Epoch(1), Entry(new FormCluster(new ClusterId(Guid.AllBitsSet), "c", [.. Nodes])));
        return log;
    }

    private static byte[] Entry(MetadataChange change) => new LogEntry(Guid.Empty, change).ToBytes();

    private static NodeInfo NodeAt(byte number)
    {
        var address = new IPEndPoint(new IPAddress([10, 0, 0, number]), 7000);
        return new(new NodeId(new Guid(number, 0, 0, new byte[8])), address, address, address, "dc1", "r1", [new Token(number)]);
    }

    /// <summary>Ends short delays at once, and gives timeouts a length that a busy machine does not reach.</summary>
    private sealed class PatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime < TimeSpan.FromSeconds(1) ? TimeSpan.Zero : 6 * dueTime, period);
    }
}
