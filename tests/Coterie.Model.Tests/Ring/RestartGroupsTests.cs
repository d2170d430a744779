using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

public sealed class RestartGroupsTests
{
    private static readonly ClusterMetadata Bank = TestSchema.After(
        Three with { FormatLevel = RestartGroups.Level },
        new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
        new CreateTable(TestSchema.Table("bank", "accounts"), false));

    private static readonly GroupSource Source = new(GroupId.Of([.. Bank.Nodes.Keys]), Node(2).Id, Incarnation: 5, Term: 9, HasCopy: true);

    [Fact]
    public void The_entry_has_the_documented_bytes()
    {
        var bytes = MetadataCodec.Encode(new RestartGroups(new Epoch(3), [Source], [(Node(1).Id, new Epoch(2))]));
        Assert.EndsWith(
            $"120D{3:X16}{1:X8}{Source.Group.Value:X16}{Source.Node.Value:N}{5:X16}{9:X16}01{1:X8}{Node(1).Id.Value:N}{2:X16}",
            Convert.ToHexString(bytes),
            StringComparison.OrdinalIgnoreCase);
        Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes)));
    }

    [Theory]
    [InlineData(true, 1, 0b011010UL)]
    [InlineData(false, 3, 0b111000UL)]
    public void Only_a_source_with_a_copy_keeps_its_member_id_and_a_snapshot_keeps_the_restart(bool hasCopy, int memberId, ulong wanted)
    {
        var after = TestSchema.After(Bank, new RestartGroups(Bank.Epoch, [Source with { HasCopy = hasCopy }], []));
        var roster = MetadataCodec.DecodeMetadata(MetadataCodec.Encode(after)).Ring.Leaders!.Groups[Source.Group];
        Assert.Equal((1UL << memberId, wanted), (roster.Present, roster.Wanted));
        Assert.Equal(new GroupRestart(memberId, 5, 9), roster.Restart);
    }

    [Fact]
    public void An_entry_from_an_old_survey_or_with_an_unknown_source_is_refused()
    {
        var restart = new RestartGroups(Bank.Epoch, [Source], []);
        Assert.False(MetadataTransition.Apply(TestSchema.After(Bank, restart), restart).Changed);
        Assert.False(MetadataTransition.Apply(Bank, restart with { Sources = [Source with { Node = Node(9).Id }] }).Changed);
        Assert.False(MetadataTransition.Apply(Bank, restart with { Sources = [Source with { Group = new GroupId(1) }] }).Changed);
    }
}
