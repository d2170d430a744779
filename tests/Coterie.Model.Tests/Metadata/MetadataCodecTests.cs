using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Model.Tests.Metadata;

public sealed class MetadataCodecTests
{
    private static readonly ClusterMetadata Full = TestSchema.After(ClusterMetadata.Empty, TestSchema.OneOfEach.Take(6));
    private static readonly ClusterMetadata FullAtLevelOne = Full with { FormatLevel = new FormatLevel(1) };
    private static readonly ClusterMetadata WithDropped = TestSchema.After(
        Full with { FormatLevel = new FormatLevel(4) },
        [.. TestSchema.OneOfEach.OfType<AlterTable>(), .. TestSchema.OneOfEach.Where(static change => change is CreateType or AlterType or CreateIndex)]);

    private static readonly ClusterMetadata WithRoles = TestSchema.After(Full with { FormatLevel = RoleChange.Since },
        TestSchema.OneOfEach.OfType<RoleChange>().Where(static change => change is not AlterRole { Settings.RequestLimits: not null }));

    private static readonly ClusterMetadata WithRoleLimits = TestSchema.After(WithRoles, TestSchema.OneOfEach.OfType<AlterRole>());

    /// <summary>Metadata in which ranges are moving to a third node.</summary>
    private static readonly ClusterMetadata WithRing = TestSchema.After(
        WithRoles with { FormatLevel = MembershipChange.Since },
        new AddNode(TestSchema.Node(3, "dc1", "r2")),
        new RemoveNode(TestSchema.Node(9, "", "").Id, IsGone: false),
        new BeginRingChange(Epoch.Zero, WithRoles.Nodes.Values.Append(TestSchema.Node(3, "dc1", "r2", 15)).ToImmutableSortedDictionary(static node => node.Id, static node => node.Tokens)));

    /// <summary>Metadata with a dropped table and a dropped keyspace that has a table.</summary>
    private static readonly ClusterMetadata WithDrops = TestSchema.After(
        WithRing,
        new DropTable("shop", "carts", false) { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123) },
        new CreateTable(TestSchema.Table("wide", "events"), false),
        new DropKeyspace("wide", false) { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_124) });

    /// <summary>Metadata in which one node is replacing another in the Raft group of a leader-based keyspace.</summary>
    private static readonly ClusterMetadata WithSeats = Seated();

    private static readonly ClusterMetadata WithParts = Divided();

    public static TheoryData<int> Changes => [.. Enumerable.Range(0, TestSchema.OneOfEach.Length)];

    [Theory]
    [MemberData(nameof(Changes))]
    public void A_change_is_read_back_as_it_was_written(int which)
    {
        var bytes = MetadataCodec.Encode(TestSchema.OneOfEach[which]);

        var read = MetadataCodec.DecodeChange(bytes);

        Assert.IsType(TestSchema.OneOfEach[which].GetType(), read);
        Assert.Equal(bytes, MetadataCodec.Encode(read));
    }

    [Fact]
    public void A_reset_of_floors_has_the_documented_bytes()
    {
        var reset = new ResetFloors(new(0x0102));
        Assert.Equal("01170000000000000102", Convert.ToHexString(MetadataCodec.Encode(reset)));
        Assert.Equal(reset, MetadataCodec.DecodeChange(MetadataCodec.Encode(reset)));

        var metadata = TestSchema.After(Full with { FormatLevel = ResetFloors.Since }, reset);
        var bytes = MetadataCodec.Encode(metadata);
        Assert.Matches("^06000A.*00000000000000070000000000000102$", Convert.ToHexString(bytes));
        Assert.Equal(metadata.FloorReset, MetadataCodec.DecodeMetadata(bytes).FloorReset);
    }

    [Fact]
    public void A_decoded_change_has_the_same_effect()
    {
        var direct = TestSchema.After(ClusterMetadata.Empty, TestSchema.OneOfEach);
        var decoded = TestSchema.After(ClusterMetadata.Empty, TestSchema.OneOfEach.Select(change => MetadataCodec.DecodeChange(MetadataCodec.Encode(change))));

        Assert.Equal(MetadataCodec.Encode(direct), MetadataCodec.Encode(decoded));
        Assert.Equal(direct.SchemaVersion, decoded.SchemaVersion);
    }

    [Fact]
    public void Metadata_is_read_back_as_it_was_written()
    {
        var bytes = MetadataCodec.Encode(Full);

        var read = MetadataCodec.DecodeMetadata(bytes);

        Assert.Equal(bytes, MetadataCodec.Encode(read));
        Assert.Equal(FullAtLevelOne.FormatLevel, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(FullAtLevelOne)).FormatLevel);
        Assert.Equal(WithDropped.Table("shop", "orders")!.Dropped["colour"], MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithDropped)).Table("shop", "orders")!.Dropped["colour"]);
        Assert.Equal(WithDropped.Keyspaces["shop"].Types["phone"], MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithDropped)).Keyspaces["shop"].Types["phone"]);
        Assert.Equal(2, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithDropped)).Table("shop", "orders")!.Indexes.Count);
        Assert.Equal(2, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithRoles)).Roles.Count);
        Assert.Equal(new RoleLimits(1_000, 64), MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithRoleLimits)).Roles["staff"].RequestLimits);
        Assert.Equal(3, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithRing)).Ring.Change!.Tokens.Count);
        Assert.Equal(WithRing.Ring.Tenures["shop"].Spans.Select(static span => (span.End, span.Tenure.Name)),
            MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithRing)).Ring.Tenures["shop"].Spans.Select(static span => (span.End, span.Tenure.Name)));
        Assert.Equal(6, read.Epoch.Value);
        Assert.Equal(Full.Voters, read.Voters);
        Assert.Equal(Full.SchemaVersion, read.SchemaVersion);
        Assert.Equal("frozen<map<text, frozen<list<int>>>>", read.Table("shop", "orders")?.Column("places")?.Type.CqlName);
        Assert.Equal("née", read.Table("shop", "orders")?.Options.Comment);
    }

    /// <summary>These formats are stored on disk and sent between nodes. A change needs a new version, not a new golden file.</summary>
    [Fact]
    public void The_bytes_are_golden()
    {
        AssertGolden("golden-changes.txt", TestSchema.OneOfEach.Select(MetadataCodec.Encode));
        AssertGolden("golden-metadata.txt",
            [MetadataCodec.Encode(ClusterMetadata.Empty), MetadataCodec.Encode(Full), MetadataCodec.Encode(FullAtLevelOne),
            MetadataCodec.Encode(WithDropped), MetadataCodec.Encode(WithRoles), MetadataCodec.Encode(WithRoleLimits),
            MetadataCodec.Encode(WithRing), MetadataCodec.Encode(WithDrops), MetadataCodec.Encode(WithSeats), MetadataCodec.Encode(WithParts)]);
    }

    [Fact]
    public void Every_prefix_and_everything_longer_is_malformed()
    {
        foreach (var bytes in TestSchema.OneOfEach.Select(MetadataCodec.Encode))
        {
            for (var length = 0; length < bytes.Length; length++)
            {
                Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange(bytes.AsSpan(0, length)));
            }

            Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange([.. bytes, 0]));
        }

        var metadata = MetadataCodec.Encode(Full);
        for (var length = 0; length < metadata.Length; length++)
        {
            Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeMetadata(metadata.AsSpan(0, length)));
        }
    }

    [Fact]
    public void Damaged_bytes_are_malformed_or_reencode_to_the_same_bytes()
    {
        var random = new Random(11);
        var malformed = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = MetadataCodec.Encode(TestSchema.OneOfEach[i % TestSchema.OneOfEach.Length]);
            for (var flips = random.Next(1, 4); flips > 0; flips--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            try
            {
                var read = MetadataCodec.DecodeChange(bytes);
                Assert.Equal(bytes, MetadataCodec.Encode(read));
                MetadataTransition.Apply(Full, read);
                MetadataTransition.Apply(ClusterMetadata.Empty, read);
            }
            catch (MalformedDataException)
            {
                malformed++;
            }
        }

        Assert.InRange(malformed, 1_000, 19_999);
    }

    [Fact]
    public void Garbage_is_malformed()
    {
        var random = new Random(12);
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = new byte[random.Next(200)];
            random.NextBytes(bytes);
            if (bytes.Length > 0)
            {
                bytes[0] = 1;
            }

            Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeMetadata(bytes));
        }
    }

    [Fact]
    public void A_version_or_a_kind_of_change_from_the_future_is_malformed()
    {
        var bytes = MetadataCodec.Encode(new DropKeyspace("k", false));
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange([2, .. bytes.AsSpan(1)]));
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange([1, 99, .. bytes.AsSpan(2)]));
    }

    [Fact]
    public void The_schema_version_follows_the_schema_and_nothing_else()
    {
        var formed = TestSchema.Bootstrapped;
        var created = TestSchema.After(formed, new CreateKeyspace(TestSchema.Keyspace("shop"), false), new CreateTable(TestSchema.Table("shop", "carts"), false));

        Assert.Equal(ClusterMetadata.Empty.SchemaVersion, formed.SchemaVersion);
        Assert.NotEqual(formed.SchemaVersion, created.SchemaVersion);
        Assert.Equal(created.SchemaVersion, TestSchema.After(created, new TruncateTable("shop", "carts")).SchemaVersion);
        Assert.Equal(formed.SchemaVersion, TestSchema.After(created, new DropKeyspace("shop", false)).SchemaVersion);
        Assert.Equal(8, created.SchemaVersion.Version);
        Assert.NotEqual(created.SchemaVersion, TestSchema.After(created, new DropTable("shop", "carts", false)).SchemaVersion);
    }

    /// <summary>Nodes of different releases must compute the same schema version, because drivers wait until all nodes report the same one.</summary>
    [Fact]
    public void The_schema_version_of_a_schema_never_changes() =>
        Assert.Equal(Guid.Parse("f3f9e14c-ae7f-871c-8879-889f76bd0573"), FullAtLevelOne.SchemaVersion);

    /// <summary>Metadata in which a Raft group is being split into two parts, one of which has started.</summary>
    private static ClusterMetadata Divided()
    {
        var bank = TestSchema.After(WithRing,
            new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
            new CreateTable(TestSchema.Table("bank", "accounts"), false));
        var group = bank.Ring.Leaders!.Groups.First().Key;
        var ends = bank.Ring.Leaders.Keyspaces["bank"].Where(span => span.Group == group).Select(static span => new Token(span.End.Value - 10)).ToList();
        var divided = TestSchema.After(bank, new DivideGroup(group, [new Token(ends[0].Value - 10), ends[0]]));
        var part = divided.Ring.Leaders!.Groups.First(static one => one.Value.Parent is not null);
        return TestSchema.After(divided, new ConfirmRaftMembers(ImmutableSortedDictionary<GroupId, ulong>.Empty.Add(part.Key, part.Value.Present)));
    }

    private static ClusterMetadata Seated()
    {
        var bank = TestSchema.After(WithRing,
            new CreateKeyspace(TestSchema.Keyspace("bank") with { Consistency = KeyspaceConsistency.Global }, false),
            new CreateTable(TestSchema.Table("bank", "accounts"), false));
        var (group, roster) = bank.Ring.Leaders!.Groups.First();
        return TestSchema.After(bank, new MoveRaftMembers([new MemberMove(group, roster.Nodes[0], TestSchema.Node(3, "dc1", "r2").Id)]));
    }

    /// <summary>To regenerate a file, delete it and run the test, which writes it to the source tree and fails once.</summary>
    private static void AssertGolden(string file, IEnumerable<byte[]> values, [System.Runtime.CompilerServices.CallerFilePath] string here = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(here) ?? "", file);
        var actual = string.Concat(values.Select(bytes => Convert.ToHexString(bytes) + "\n"));
        if (!File.Exists(path))
        {
            File.WriteAllText(path, actual);
            Assert.Fail($"{path} was not there; it has been written: look at it and run again.");
        }

        Assert.Equal(File.ReadAllText(path), actual);
    }
}
