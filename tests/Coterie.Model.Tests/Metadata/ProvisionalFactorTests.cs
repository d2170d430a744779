using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Model.Tests.Metadata.TestSchema;

namespace Coterie.Model.Tests.Metadata;

/// <summary>The data centres a, b and c have three machines each. The keyspace has a provisional copy in a, and one in b.</summary>
public sealed class ProvisionalFactorTests
{
    private static readonly RaiseFactor Raise = new("k", "a");

    private static readonly CreateKeyspace Create = new(new("k", Factors(1, 1)) { Provisional = ProvisionalFactors.None.Add("a") }, false);

    private static readonly FormCluster Form = Bootstrap with
    {
        FormatLevel = ProvisionalFactors.Since,
        Nodes = [.. Enumerable.Range(1, 9).Select(static number => Node(number, $"{"abc"[number % 3]}", "r1", number))],
    };

    private static readonly ClusterMetadata Created = After(ClusterMetadata.Empty, Form, Create, new CreateTable(Table("k", "t"), false));

    public static TheoryData<string> Rivals => ["same factors", "fewer places", "durable writes", "leave", "drop"];

    [Fact]
    public void Only_the_provisional_factor_rises_and_only_once()
    {
        Assert.Equal([Raise], ProvisionalFactors.Due(Created));
        Assert.All(["b", "c", ""], static other => Assert.False(MetadataTransition.Apply(Created, new RaiseFactor("k", other)).Changed));

        var raised = After(Created, Raise);

        Assert.Equal(Factors(1, 1), raised.Keyspaces["k"].Replication);
        Assert.Equal(Factors(3, 1), raised.Keyspaces["k"].PendingReplication);
        Assert.Empty(ProvisionalFactors.Due(raised));
    }

    [Theory]
    [MemberData(nameof(Rivals))]
    public void A_raise_has_no_effect_if_a_rival_change_was_decided_first(string rival)
    {
        var alter = new AlterKeyspace("k", false, null, null, null);
        var before = After(Created, rival switch
        {
            "same factors" => alter with { Replication = Factors(1, 1) },
            "fewer places" => alter with { Replication = Factors(0, 1) },
            "durable writes" => alter with { DurableWrites = true },
            "leave" => new RemoveNode(Node(3, "a", "r1").Id, IsGone: false),
            _ => new DropKeyspace("k", false),
        });
        Assert.False(MetadataTransition.Apply(before, Raise).Changed);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_factor_neither_falls_nor_enters_a_data_centre(int factor)
    {
        var create = Create with { Keyspace = Create.Keyspace with { Replication = Factors(factor, 1) } };
        Assert.Empty(ProvisionalFactors.Due(After(ClusterMetadata.Empty, Form, create)));
    }

    [Fact]
    public void Below_level_13_a_keyspace_is_created_in_the_earlier_format() => Assert.Equal(
        MetadataCodec.Encode(new CreateKeyspace(new("k", Factors(1, 1)), false)),
        MetadataCodec.Encode(Create.At(DateTimeOffset.UnixEpoch, new FormatLevel(12))));

    [Fact]
    public void The_entries_have_the_documented_bytes()
    {
        const string K = "000000016B", A = "0000000161";
        var alter = new AlterKeyspace("k", false, null, null, null) { Provisional = Create.Keyspace.Provisional };
        Assert.Equal($"011A{K}{A}", Convert.ToHexString(MetadataCodec.Encode(Raise)));
        Assert.Equal($"010700{K}100000000001{A}", Convert.ToHexString(MetadataCodec.Encode(alter)));
        Assert.EndsWith($"1100000001{A}00000000", Convert.ToHexString(MetadataCodec.Encode(Create)), StringComparison.Ordinal);
        Assert.All(
            new MetadataChange[] { Raise, alter, Create }.Select(MetadataCodec.Encode),
            static bytes => Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes))));
        Assert.Equal([Raise], ProvisionalFactors.Due(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(Created))));
    }

    private static NetworkTopologyStrategy Factors(int a, int b) =>
        new(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add("a", a).Add("b", b));

    private static ClusterMetadata After(ClusterMetadata metadata, params MetadataChange[] changes) => changes.Aggregate(
        metadata,
        static (before, change) =>
        {
            var outcome = MetadataTransition.Apply(before, change);
            Assert.True(outcome.Changed, $"{change}: {outcome.Message}");
            return outcome.Metadata;
        });
}
