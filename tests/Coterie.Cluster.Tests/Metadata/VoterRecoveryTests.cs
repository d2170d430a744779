using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Tests.Ring;
using Coterie.Model.Formats;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Tests.Metadata;

public sealed class VoterRecoveryTests
{
    private readonly Store _store = new();

    [Theory]
    [InlineData(3, 2, 5, 7L)]
    [InlineData(3, 1, 5, null)]
    [InlineData(5, 3, 9, 11L)]
    [InlineData(5, 2, 9, null)]
    [InlineData(4, 3, 5, 7L)]
    [InlineData(4, 2, 5, null)]
    [InlineData(2, 0, 5, 0L)]
    [InlineData(1, 0, 5, 0L)]
    public void A_recovering_voter_abstains_until_two_epochs_past_a_majority_of_the_others(int voters, int answered, long applied, long? until)
    {
        var metadata = MetadataOf(voters);
        var answers = Enumerable.Range(1, answered).ToDictionary(AddressOf, i => new Epoch(i == 1 ? applied : 1));
        Assert.Equal(until, VoterRecovery.Until(metadata, AddressOf(0), answers));
    }

    [Fact]
    public void Answers_from_the_voter_itself_and_from_non_voters_do_not_count()
    {
        var answers = new Dictionary<IPEndPoint, Epoch> { [AddressOf(0)] = new(9), [AddressOf(1)] = new(9), [AddressOf(7)] = new(9) };
        Assert.Null(VoterRecovery.Until(MetadataOf(3), AddressOf(0), answers));
    }

    [Fact]
    public void A_non_voter_has_nothing_to_recover() =>
        Assert.Equal(0, VoterRecovery.Until(MetadataOf(3), AddressOf(8), new Dictionary<IPEndPoint, Epoch>()));

    [Fact]
    public async Task A_voter_abstains_from_all_epochs_until_resolved_then_from_those_it_may_have_promised_across_restarts()
    {
        var three = MetadataOf(3);
        Assert.False(new VoterRecovery(_store).AbstainsFrom(new Epoch(1), three));
        await VoterRecovery.BeginAsync(_store);
        var recovery = new VoterRecovery(_store);
        Assert.True(recovery.IsUnresolved);
        Assert.True(recovery.AbstainsFrom(new Epoch(1_000_000), three));
        Assert.False(recovery.AbstainsFrom(new Epoch(1_000_000), MetadataOf(2)));
        Assert.True(recovery.AbstainsFrom(new Epoch(1), ClusterMetadata.Empty with { Voters = MetadataOf(1).Voters }));

        await recovery.ResolveAsync(7);
        foreach (var one in new[] { recovery, new VoterRecovery(_store) })
        {
            Assert.False(one.IsUnresolved);
            Assert.True(one.AbstainsFrom(new Epoch(7), three));
            Assert.False(one.AbstainsFrom(new Epoch(8), three));
        }
    }

    [Fact]
    public async Task An_invalid_stored_epoch_is_malformed()
    {
        await _store.PutAsync("amnesia", new byte[3]);
        Assert.Throws<MalformedDataException>(() => new VoterRecovery(_store));
    }

    private static ClusterMetadata MetadataOf(int voters) =>
        ClusterMetadata.Empty with { Epoch = new Epoch(1),
            Nodes = ClusterMetadata.Empty.Nodes.Add(TestNodes.Node(1).Id, TestNodes.Node(1)),
            Voters = [.. Enumerable.Range(0, voters).Select(AddressOf)] };

    private static IPEndPoint AddressOf(int number) => new(new IPAddress([127, 0, 0, (byte)(number + 1)]), 7000);

    private sealed class Store : IMetadataStore
    {
        private readonly Dictionary<string, byte[]> _values = [];

        public byte[]? Get(string key) => _values.GetValueOrDefault(key);

        public Task PutAsync(string key, ReadOnlyMemory<byte> value)
        {
            _values[key] = value.ToArray();
            return Task.CompletedTask;
        }

        public Task ReplaceAsync(string key, ReadOnlyMemory<byte> value, IReadOnlyList<string> deleted) => PutAsync(key, value);

        public Task PrepareAsync(FormatLevel level, FormatLevel? from) => Task.CompletedTask;
    }
}
