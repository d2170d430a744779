using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Tests.Metadata;

namespace Coterie.Model.Tests.Access;

public sealed class AccessKeyTests
{
    private const string KeyBytes = "00000002" + "4b31" + "00000000000003e8" + "0000000000000007" + "00000002" + "aabb";

    private static readonly Guid Ann = Guid.Parse("11111111-1111-1111-1111-111111111111");
    private static readonly Guid Ben = Guid.Parse("22222222-2222-2222-2222-222222222222");

    private static readonly ClusterMetadata Roles = TestSchema.After(
        ClusterMetadata.Empty,
        TestSchema.Bootstrap with { FormatLevel = AccessKey.Since },
        new CreateRole("ann", Ann, RoleSettings.None with { RequestLimits = new RoleLimits(1, 2) }, false),
        new CreateRole("ben", Ben, RoleSettings.None, false));

    private static readonly ClusterMetadata WithKey = TestSchema.After(Roles, Add("K1"));

    [Fact]
    public void A_role_keeps_its_keys_until_each_is_revoked()
    {
        var two = TestSchema.After(WithKey, Add("K2"), new AlterRole("ann", RoleSettings.None with { PasswordHash = "another" }, false));
        Assert.Equal(["K1", "K2"], two.Roles["ann"].Keys.Keys);
        Assert.Equal(["K2"], TestSchema.After(two, new RevokeAccessKey("ann", "K1")).Roles["ann"].Keys.Keys);
        Assert.Equal("ben has no access key K1", Refusal(two, new RevokeAccessKey("ben", "K1")));
    }

    [Fact]
    public void A_recreated_role_inherits_no_keys()
    {
        var again = TestSchema.After(WithKey, new DropRole("ann", false), new CreateRole("ann", Guid.Empty, RoleSettings.None, false));
        Assert.Empty(again.Roles["ann"].Keys);
        Assert.Equal("Role ann doesn't exist", Refusal(again, Add("K2")));
    }

    [Fact]
    public void Key_ids_are_unique_and_keys_per_role_are_limited()
    {
        Assert.Equal("Access key K1 already exists", Refusal(WithKey, Add("K1") with { Role = "ben", RoleId = Ben }));
        var full = TestSchema.After(Roles, Enumerable.Range(0, Limits.AccessKeysMax).Select(static i => Add($"K{i}")));
        Assert.Equal(ChangeRefusal.LimitReached, MetadataTransition.Apply(full, Add("more")).Refusal);
        Assert.Equal(Limits.AccessKeysMax, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(full)).Roles["ann"].Keys.Count);
    }

    [Fact]
    public void Another_key_file_seals_only_once_all_keys_are_revoked()
    {
        var other = Add("K2", sealedBy: 8) with { Role = "ben", RoleId = Ben };
        Assert.Contains("DynamoDb:KeyFile is not the one", Refusal(WithKey, other), StringComparison.Ordinal);
        Assert.Single(TestSchema.After(WithKey, new RevokeAccessKey("ann", "K1"), other).Roles["ben"].Keys);
    }

    [Fact]
    public void The_bytes_of_changes_are_golden_and_need_level_8()
    {
        (MetadataChange, string)[] golden = [(Add("K1"), $"01110700000003616e6e{Ann:N}{KeyBytes}"), (new RevokeAccessKey("ann", "K1"), "01110800000003616e6e000000024b31")];
        foreach (var (change, hex) in golden)
        {
            var bytes = MetadataCodec.Encode(change);
            Assert.Equal((hex, 8), (Convert.ToHexStringLower(bytes), change.LeastLevel.Number));
            Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes)));
            Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange(bytes.AsSpan(0, length))));
        }
    }

    [Fact]
    public void Keys_are_encoded_after_their_roles_limits()
    {
        var bytes = MetadataCodec.Encode(WithKey);
        Assert.Contains($"{Ann:N}0006", Convert.ToHexStringLower(bytes), StringComparison.Ordinal);
        Assert.Contains($"000000010000000200000001{KeyBytes}", Convert.ToHexStringLower(bytes), StringComparison.Ordinal);
        Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeMetadata(bytes)));
    }

    [Fact]
    public void Keys_at_an_earlier_level_or_in_two_roles_are_malformed()
    {
        var twice = WithKey with { Roles = WithKey.Roles.SetItem("ben", WithKey.Roles["ben"] with { Keys = WithKey.Roles["ann"].Keys }) };
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeMetadata(MetadataCodec.Encode(twice)));
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeMetadata(MetadataCodec.Encode(WithKey with { FormatLevel = new FormatLevel(7) })));
    }

    private static AddAccessKey Add(string id, long sealedBy = 7) => new("ann", Ann, new AccessKey(id, DateTimeOffset.FromUnixTimeSeconds(1), sealedBy, [0xaa, 0xbb]));

    private static string Refusal(ClusterMetadata metadata, MetadataChange change)
    {
        var outcome = MetadataTransition.Apply(metadata, change);
        Assert.Equal(ChangeRefusal.Invalid, outcome.Refusal);
        return outcome.Message;
    }
}
