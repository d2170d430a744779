using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Tests.Metadata;

internal static class TestSchema
{
    public static FormCluster Bootstrap { get; } = new(
        new ClusterId(Guid.Parse("11111111-2222-4333-8444-555555555555")), "test", [Node(2, "dc1", "r1", 10, 20), Node(1, "dc2", "r1", -5)]);

    public static ClusterMetadata Bootstrapped { get; } = MetadataTransition.Apply(ClusterMetadata.Empty, Bootstrap).Metadata;

    public static NodeInfo Node(int number, string datacenter, string rack, params long[] tokens) => new(
        new NodeId(new Guid(number, 0, 0, new byte[8])),
        new IPEndPoint(IPAddress.Parse($"127.0.0.{number}"), 7000),
        new IPEndPoint(IPAddress.Parse($"127.0.0.{number}"), 9042),
        new IPEndPoint(IPAddress.Parse("::1"), 9180),
        datacenter,
        rack,
        [.. tokens.Select(token => new Token(token))]);

    public static KeyspaceSchema Keyspace(string name, int copies = 3) => new(name, new SimpleStrategy(copies));

    public static TableSchema Table(string keyspace, string name, params ColumnSchema[] columns) =>
        new(keyspace, name, Guid.Parse("aaaaaaaa-bbbb-4ccc-8ddd-eeeeeeeeeeee"), default, columns.Length == 0 ? Columns : [.. columns], TableOptions.Default);

    public static ImmutableArray<ColumnSchema> Columns { get; } =
    [
        Column("id", ColumnKind.PartitionKey, "uuid", 0),
        new("at", ColumnKind.Clustering, CqlTypeParser.Parse("timestamp"), 0, true, default),
        Column("owner", ColumnKind.Static, "text", 1),
        Column("tags", ColumnKind.Regular, "set<text>", 2),
        Column("places", ColumnKind.Regular, "frozen<map<text, list<int>>>", 3),
    ];

    public static ColumnSchema Column(string name, ColumnKind kind, string type, int number) => kind is ColumnKind.PartitionKey or ColumnKind.Clustering
        ? new ColumnSchema(name, kind, CqlTypeParser.Parse(type), number, false, default)
        : new ColumnSchema(name, kind, CqlTypeParser.Parse(type), 0, false, new ColumnId((ushort)number));

    /// <summary>One change of each kind. They apply in this order, except for the second form of the bootstrap change.</summary>
    public static ImmutableArray<MetadataChange> OneOfEach { get; } =
    [
        Bootstrap,
        new CreateKeyspace(Keyspace("shop"), false),
        new CreateKeyspace(
            new KeyspaceSchema(
                "wide",
                new NetworkTopologyStrategy(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add("dc1", 2).Add("dc2", 1)),
                false,
                ImmutableSortedDictionary.Create<string, TableSchema>(StringComparer.Ordinal)),
            true),
        new CreateTable(Table("shop", "carts"), false),
        new CreateTable(WithOptions(Table("shop", "orders")), true),
        new TruncateTable("shop", "carts"),
        new DropTable("shop", "carts", true),
        new DropKeyspace("wide", false),
        new AlterKeyspace("shop", true, null, false, null),
        new CreateKeyspace(Keyspace("bank"), false),
        new AlterKeyspace("bank", false, new SimpleStrategy(2), true, KeyspaceConsistency.Global),
        new RaiseFormatLevel(new FormatLevel(1)),
        new ChangeAddresses(Bootstrap.Nodes[0].Id, new IPEndPoint(IPAddress.IPv6Loopback, 7001), IPEndPoint.Parse("10.0.0.1:9042"), IPEndPoint.Parse("127.0.0.1:9180")),
        new AlterTable("shop", "orders", false, new AddColumns([new AddedColumn("colour", CqlTypeParser.Parse("text"), false), new AddedColumn("vip", CqlTypeParser.Parse("boolean"), true)], true)),
        new AlterTable("shop", "orders", true, new DropColumns(["colour"], true, DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123))),
        new AlterTable("shop", "orders", false, new RenameColumns([("id", "number")])),
        new AlterTable("shop", "orders", false, new SetTableOptions(TableOptions.Default with { Comment = "für" }, GivenOptions.Comment | GivenOptions.ReadRepair)),
        new CreateType((UserType)CqlTypeParser.Parse("shop.\"phone\"{\"country\" int, \"number\" text}"), true),
        new AlterType("shop", "phone", false, new AddField("kind", CqlTypeParser.Parse("frozen<tuple<int, text>>"), true)),
        new AlterType("shop", "phone", true, new RenameFields([("number", "digits")], true)),
        new DropType("shop", "phone", false),
        new CreateIndex("shop", "orders", new IndexSchema("orders_tags", "tags", IndexTarget.Values, default, null, ImmutableSortedDictionary<string, string>.Empty), true),
        new CreateIndex("shop", "orders", new IndexSchema("orders_places", "places", IndexTarget.Full, default, "sai",
            ImmutableSortedDictionary<string, string>.Empty.Add("case_sensitive", "false")), false),
        new DropIndex("shop", "orders_places", true),
        new CreateRole("ann", new Guid(7, 0, 0, new byte[8]), new RoleSettings(true, null, "$2a$10$", DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123)), true),
        new CreateRole("staff", new Guid(8, 0, 0, new byte[8]), RoleSettings.None, false),
        new AlterRole("staff", RoleSettings.None with { IsSuperuser = false }, true),
        new ChangeMembership("staff", "ann", IsRevoked: false),
        new ChangePermissions(Permissions.Select | Permissions.Unmask, Resource.OfTable("shop", "orders"), "staff", IsRevoked: false),
        new MadeBy(new CreateTable(Table("shop", "events"), false), "ann"),
        new DropRole("nobody", true),
        Bootstrap with { FormatLevel = new FormatLevel(1) },
        new AlterRole("staff", RoleSettings.None with { RequestLimits = new RoleLimits(1_000, 64) }, false),
        new AddNode(Node(3, "dc1", "r2")),
        new RemoveNode(Node(3, "dc1", "r2").Id, IsGone: true),
        new BeginRingChange(new Epoch(7), ImmutableSortedDictionary<NodeId, ImmutableArray<Token>>.Empty.Add(Node(1, "", "").Id, [new Token(-5)])),
        new StepRingChange(new Epoch(8), RingMove.Join),
        new AddNode(Node(4, "dc1", "r2"), Node(3, "dc1", "r2").Id),
        new LoseVotes(Node(2, "dc1", "r1").Id),
        new ChangeRack(Node(2, "dc1", "r1").Id, "r2"),
        new ReplaceTable("shop", "orders", "events"),
        new ReplaceTable("shop", "orders", "events") { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123) },
        new DropTable("shop", "orders", true) { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_124) },
        new UndropTable(new DroppedName("shop", "orders@42"), "shop", "orders", new Guid(9, 0, 0, new byte[8])),
        new UndropKeyspace("shop@43", "shop"),
        new ForgetDropped([new DroppedName("shop@43", null), new DroppedName("shop", "orders@42")]),
        new MoveRaftMembers([new MemberMove(new GroupId(7), Node(1, "dc1", "r1").Id, Node(2, "dc1", "r1").Id)]),
        new DivideGroup(new GroupId(7), [new Token(-5), new Token(5)]),
        new DivideGroup(new GroupId(7), [], "bank"),
        new MoveRaftMembers([new MemberMove(new GroupId(7), null, Node(2, "dc1", "r1").Id), new MemberMove(new GroupId(7), Node(1, "dc1", "r1").Id, null)]),
        new ConfirmRaftMembers(ImmutableSortedDictionary<GroupId, ulong>.Empty.Add(new GroupId(7), 0b110)),
        new KeepNode(Node(3, "dc1", "r2").Id),
        new HoldRangesBack(new Epoch(8), [Node(1, "dc1", "r1").Id, Node(2, "dc1", "r1").Id]),
        new SetVoter(Node(3, "dc1", "r2").Id, IsVoter: true),
        new TakeOver([Node(1, "dc1", "r1").Id, Node(2, "dc1", "r1").Id], [Node(3, "dc1", "r2").Id]) { Tie = 7 },
    ];

    public static ClusterMetadata After(ClusterMetadata metadata, params IEnumerable<MetadataChange> changes) =>
        changes.Aggregate(metadata, (value, change) => MetadataTransition.Apply(value, change).Metadata);

    private static TableSchema WithOptions(TableSchema table) => new(table.Keyspace, table.Name, table.Id, table.StorageId, table.Columns, new TableOptions
    {
        Comment = "née",
        GcGrace = TimeSpan.FromSeconds(60),
        DefaultTimeToLiveSeconds = 7,
        ReadRepair = ReadRepair.None,
        Timestamps = TimestampSource.Server,
        SpeculativeRetry = new SpeculativeRetry(SpeculativeRetryKind.FixedMilliseconds, 12.5),
        Extra = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add("caching", "{'keys': 'ALL'}"),
    });
}
