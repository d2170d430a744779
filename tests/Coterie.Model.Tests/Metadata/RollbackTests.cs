using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Model.Tests.Metadata;

public sealed class RollbackTests
{
    private const string Bytes = "000000000000000900000000000000000000000000000007";

    private static readonly RecordRollback Record = new(new Rollback(9, 0, 7));
    private static readonly Rollback Recorded = Record.Rollback with { Epoch = new Epoch(1) };
    private static readonly ClusterMetadata Snapshot = ClusterMetadata.Empty with { FormatLevel = RecordRollback.Since };

    [Fact]
    public void The_entry_has_the_documented_bytes()
    {
        Assert.Equal("0119" + Bytes + "0000000000000000", Convert.ToHexString(MetadataCodec.Encode(Record)));
        Assert.Equal(Record, MetadataCodec.DecodeChange(MetadataCodec.Encode(Record)));
    }

    [Fact]
    public void Metadata_of_level_12_has_the_last_rollback()
    {
        var address = new IPEndPoint(IPAddress.Loopback, 1);
        var node = new NodeInfo(new NodeId(Guid.AllBitsSet), address, address, address, "dc", "rack", []);
        var snapshot = Snapshot with { Nodes = Snapshot.Nodes.Add(node.Id, node) };
        var encoded = MetadataCodec.Encode(MetadataTransition.Apply(snapshot, Record).Metadata);
        Assert.Matches($"^08000C.*{Bytes}0{{15}}10{{40}}$", Convert.ToHexString(encoded));
        Assert.Equal(Recorded, MetadataCodec.DecodeMetadata(encoded).Rollback);
    }

    [Fact]
    public void Only_the_first_proposal_for_a_snapshot_has_an_effect()
    {
        var second = MetadataTransition.Apply(MetadataTransition.Apply(Snapshot, Record).Metadata, new RecordRollback(new(12, 0, 7)));
        Assert.Equal((false, Recorded), (second.Changed, second.Metadata.Rollback));
    }

    [Fact]
    public void A_rollback_is_later_than_the_one_before_whatever_the_clock() => Assert.Equal(
        new RecordRollback(new(1001, 1000, 7)),
        new RecordRollback(new(0, 1000, 7)).At(DateTimeOffset.FromUnixTimeMilliseconds(5), RecordRollback.Since));
}
