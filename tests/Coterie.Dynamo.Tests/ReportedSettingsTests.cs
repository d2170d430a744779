using System.Text.Json.Nodes;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata;

namespace Coterie.Dynamo.Tests;

public sealed class ReportedSettingsTests
{
    private const string Table =
        "'BillingMode': 'PAY_PER_REQUEST', 'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}], 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}]";

    private const string Encrypted = "'SSESpecification': {'Enabled': true}";
    private const string Recovered = "'PointInTimeRecoverySpecification': {'PointInTimeRecoveryEnabled': true, 'RecoveryPeriodInDays': 7}";

    private readonly TestCatalog _ids = new();
    private ClusterMetadata _metadata;

    public ReportedSettingsTests() => _metadata = _ids.Metadata;

    [Theory]
    [InlineData(AcceptedSettings.None, "UpdateTable", Encrypted, "set DynamoDb:EncryptedAtRest")]
    [InlineData(AcceptedSettings.None, "CreateTable", Table + ", " + Encrypted, "set DynamoDb:EncryptedAtRest")]
    [InlineData(AcceptedSettings.Encryption, "UpdateTable", "'SSESpecification': {'Enabled': true, 'KMSMasterKeyId': 'k'}", "does not support KMSMasterKeyId")]
    [InlineData(AcceptedSettings.All, "UpdateTable", "'SSESpecification': {'Enabled': true, 'SSEType': 'AES256'}", "SSEType AES256 is not supported")]
    [InlineData(AcceptedSettings.None, "UpdateContinuousBackups", Recovered, "does not support point-in-time recovery")]
    [InlineData(AcceptedSettings.Encryption, "UpdateContinuousBackups", Recovered, "does not support point-in-time recovery")]
    public void A_setting_that_would_not_be_true_is_refused(AcceptedSettings accepted, string operation, string members, string words)
    {
        Run("CreateTable", Table);

        Assert.Contains(words, Assert.Throws<DynamoException>(() => Run(operation, members, accepted)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AcceptedSettings.Encryption, "null", null)]
    [InlineData(AcceptedSettings.All, "null", "arn:aws:kms:local:000000000000:alias/aws/dynamodb")]
    [InlineData(AcceptedSettings.All, "'1234'", "arn:aws:kms:local:000000000000:key/1234")]
    [InlineData(AcceptedSettings.All, "'arn:aws:kms:eu-west-1:111122223333:key/1234'", "arn:aws:kms:eu-west-1:111122223333:key/1234")]
    public void Accepted_encryption_is_reported_by_any_node_until_it_is_turned_off(AcceptedSettings accepted, string key, string? arn)
    {
        Run("CreateTable", $"{Table}, 'SSESpecification': {{'Enabled': true, 'KMSMasterKeyId': {key}}}", accepted);
        Run("UpdateTable", "'DeletionProtectionEnabled': true");
        var described = Run("DescribeTable")!["Table"]!["SSEDescription"]!;
        Run("UpdateTable", "'SSESpecification': {'Enabled': false}");

        Assert.Equal(("ENABLED", arn), ((string?)described["Status"], (string?)described["KMSMasterKeyArn"]));
        Assert.Null(Run("DescribeTable")!["Table"]!["SSEDescription"]);
    }

    [Fact]
    public void Accepted_recovery_is_reported_by_any_node_until_it_is_turned_off()
    {
        Run("CreateTable", Table);
        Run("UpdateContinuousBackups", Recovered, AcceptedSettings.All);
        Run("UpdateTable", "'SSESpecification': {'Enabled': false}");
        Assert.Equal("""{"PointInTimeRecoveryStatus":"ENABLED","RecoveryPeriodInDays":7}""", Described());

        Run("UpdateContinuousBackups", "'PointInTimeRecoverySpecification': {'PointInTimeRecoveryEnabled': false}");
        Assert.Equal("""{"PointInTimeRecoveryStatus":"DISABLED"}""", Described());

        string Described() => Run("DescribeContinuousBackups")!["ContinuousBackupsDescription"]!["PointInTimeRecoveryDescription"]!.ToJsonString();
    }

    [Theory]
    [InlineData("", 8)]
    [InlineData(", 'SSESpecification': {'Enabled': false}", 8)]
    [InlineData(", " + Encrypted, 9)]
    public void Only_a_table_with_such_settings_needs_format_level_9(string settings, int level)
    {
        var table = ((CreateTablePlan)Compile("CreateTable", Table + settings, AcceptedSettings.All)).Table;

        Assert.Equal(level, new CreateTable(table, IfNotExists: false).LeastLevel.Number);
        Assert.Equal(level, new ChangeItemTable(table.Keyspace, table.Name, table.Id, (ItemTable)table.Options.Items!).LeastLevel.Number);
    }

    [Fact]
    public void The_settings_follow_the_table_in_its_encoding()
    {
        var plain = new ItemTable("t", DateTimeOffset.UnixEpoch) { IsProtected = true, Class = TableClass.Standard };
        var without = Convert.ToHexString(MetadataCodec.Encode(new ChangeItemTable("k", "t", default, plain)));
        var with = MetadataCodec.Encode(new ChangeItemTable("k", "t", default, plain with { Reported = new(IsEncrypted: true, "K", RecoveryDays: 7) }));

        // After the flags come an empty throughput, no expiry attribute, no tags and no indexes.
        var rest = new string('0', 2 * (1 + 4 + 4 + 4));
        Assert.EndsWith($"03{rest}", without, StringComparison.Ordinal);
        Assert.Equal($"{without[..^(rest.Length + 2)]}43{rest}01000000014B07", Convert.ToHexString(with));
        Assert.Equal(with, MetadataCodec.Encode(MetadataCodec.DecodeChange(with)));
    }

    private DynamoPlan Compile(string operation, string members, AcceptedSettings accepted) => DynamoCompiler.Compile(
        operation,
        TestCatalog.Json($"{{{members}, 'TableName': 'things'}}"),
        new DynamoScope(new DynamoCatalog(_metadata), DateTimeOffset.UnixEpoch, _ids, TableMode.Global, static _ => (0, 0), "localhost") { Accepted = accepted });

    /// <summary>Applies a request to the metadata. Returns the answer if the request only reads.</summary>
    private JsonObject? Run(string operation, string members = "'Unused': 0", AcceptedSettings accepted = AcceptedSettings.None)
    {
        var plan = Compile(operation, members, accepted);
        MetadataChange[] changes = plan switch
        {
            CreateTablePlan create => [new CreateKeyspace(create.Keyspace, IfNotExists: true), new CreateTable(create.Table, IfNotExists: false)],
            AlterTablePlan { Table.Schema: var table } alter => [new ChangeItemTable(table.Keyspace, table.Name, table.Id, alter.Next)],
            _ => [],
        };
        _metadata = changes.Aggregate(_metadata, static (metadata, change) => MetadataTransition.Apply(metadata, change).Metadata);
        return (plan as AnsweredPlan)?.Answer;
    }
}
