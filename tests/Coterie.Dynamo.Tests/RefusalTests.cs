using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Tests;

/// <summary>Tests error messages, which the answer files do not compare. People search for DynamoDB's wording, and programs match on it.</summary>
public sealed class RefusalTests
{
    private const string Definitions =
        "'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}, {'AttributeName': 'c', 'AttributeType': 'N'}, {'AttributeName': 'g', 'AttributeType': 'B'}]";

    private const string ByG = "'KeySchema': [{'AttributeName': 'g', 'KeyType': 'HASH'}], 'Projection': {'ProjectionType': 'ALL'}";

    private const string Restore = "'TargetTableName': 'copy', 'BackupArn': 'arn:aws:dynamodb:local:000000000000:table/things/backup/1', ";

    private readonly TestCatalog _catalog = new();

    public RefusalTests() => _catalog.Create((CreateTablePlan)Compile("CreateTable", $$"""
        'BillingMode': 'PAY_PER_REQUEST', {{Definitions}}, 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'c', 'KeyType': 'RANGE'}],
        'GlobalSecondaryIndexes': [{{string.Join(", ", Enumerable.Range(1, DynamoLimits.GlobalIndexesMax).Select(static number => $"{{'IndexName': 'by{number}', {ByG}}}"))}}]
        """));

    /// <summary>source: paritysuite/dynamodb-conformance, tests/tier3/error-messages; dynalite, actions/query.js; Alternator's test_gsi_updatetable.py.</summary>
    [Theory]
    [InlineData("GetItem", "'Key': {'p': {'S': 'a'}, 'c': {'S': '1'}}", "The provided key element does not match the schema")]
    [InlineData("DeleteItem", "'Key': {'q': {'S': 'a'}, 'c': {'N': '1'}}", "The provided key element does not match the schema")]
    [InlineData("PutItem", "'Item': {'p': {'S': 'a'}}", "Missing the key c in the item")]
    [InlineData("PutItem", "'Item': {'p': {'N': '1'}, 'c': {'N': '1'}}", "Type mismatch for key p expected: S actual: N")]
    [InlineData("PutItem", "'Item': {'p': {'S': ''}, 'c': {'N': '1'}}", "cannot contain an empty string value. Key: p")]
    [InlineData("PutItem", "'Item': {'p': {'S': 'a'}, 'c': {'N': '1'}, 'g': {'B': ''}}", "cannot contain an empty binary value. IndexName: by1, IndexKey: g")]
    [InlineData("PutItem", "'Item': {'p': {'S': 'a'}, 'c': {'N': '1'}, 'g': {'NULL': true}}", "Type mismatch for Index Key g Expected: B Actual: NULL IndexName: by1")]
    [InlineData("Query", "'KeyConditionExpression': 'p = :v', 'ExpressionAttributeValues': {':v': {'N': '1'}}", "Condition parameter type does not match schema type")]
    [InlineData("Query", "'KeyConditionExpression': 'g = :v', 'ExpressionAttributeValues': {':v': {'S': 'a'}}", "Query condition missed key schema element: p")]
    [InlineData("Query", "'KeyConditionExpression': 'g = :v AND p = :v', 'ExpressionAttributeValues': {':v': {'S': 'a'}}", "Query condition missed key schema element: c")]
    [InlineData("UpdateTable", Definitions + ", 'GlobalSecondaryIndexUpdates': [{'Create': {'IndexName': 'by1', " + ByG + "}}]", "already exists")]
    [InlineData("UpdateTable", "'StreamSpecification': {'StreamEnabled': false}", "no stream to disable")]
    [InlineData("Scan", "'ExclusiveStartKey': {}", "The provided starting key is invalid")]
    [InlineData("Scan", "'FilterExpression': 'begins_with(a, size(a))'", "operator or function: begins_with, operand type: N")]
    public void Error_messages_use_the_wording_of_DynamoDB(string operation, string members, string words) => Assert.Contains(words, Refusal(operation, members).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("CreateBackup", "'BackupName': 'a b'", "at 'backupName' failed to satisfy")]
    [InlineData("DescribeBackup", "'BackupArn': 'arn:aws:dynamodb:local:000000000000:table/things'", "Invalid Backup ARN")]
    [InlineData("ListBackups", "'Limit': 101", "less than or equal to 100")]
    [InlineData("ListBackups", "'TimeRangeLowerBound': 1e400", "must be a time")]
    [InlineData("ListBackups", "'TimeRangeLowerBound': 1.5, 'TimeRangeUpperBound': 1.25", "is after")]
    [InlineData("RestoreTableFromBackup", Restore + "'SSESpecificationOverride': {'Enabled': true}", "does not support SSESpecification")]
    [InlineData("RestoreTableFromBackup", Restore + "'ProvisionedThroughputOverride': {}", "must not be null")]
    [InlineData("RestoreTableFromBackup", Restore + "'GlobalSecondaryIndexOverride': [{}]", "must not be null")]
    [InlineData("RestoreTableToPointInTime", "'UseLatestRestorableTime': true", "use RestoreTableFromBackup")]
    [InlineData("ExportTableToPointInTime", "'S3Bucket': 'b'", "use coterie export")]
    public void A_bad_request_about_backups_is_refused(string operation, string members, string words) =>
        Assert.Contains(words, Refusal(operation, members).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("Scan", DynamoException.NotFoundType)]
    [InlineData("UpdateTable", DynamoException.InUseType)]
    [InlineData("CreateBackup", "TableInUseException")]
    public void A_table_that_is_being_restored_takes_no_requests(string operation, string error)
    {
        var scope = new DynamoScope(new DynamoCatalog(_catalog.Metadata), DateTimeOffset.UnixEpoch, _catalog, default, _ => default, "");
        var backup = TableBackup.AllOf(new ClusterBackup("1", scope.Now, IsAvailable: true, null), _catalog.Metadata).Single();
        var plan = (RestoreTablePlan)Compile("RestoreTableFromBackup", Restore + "'GlobalSecondaryIndexOverride': []");
        _catalog.Create(plan.Create(backup, new RestoreTarget(_catalog.NextGuid(), new("1", null)), default, scope));
        var request = TestCatalog.Json("{'TableName': 'copy', 'BackupName': 'half', 'DeletionProtectionEnabled': true}");

        Assert.Equal(error, Assert.Throws<DynamoException>(() => _catalog.Compile(operation, request)).Type);
    }

    /// <summary>source: docs/api-quirks in aws-controllers-k8s/dynamodb-controller.</summary>
    [Fact]
    public void One_index_too_many_exceeds_a_limit() =>
        Assert.Equal(DynamoException.LimitType, Refusal("UpdateTable", Definitions + ", 'GlobalSecondaryIndexUpdates': [{'Create': {'IndexName': 'more', " + ByG + "}}]").Type);

    private DynamoPlan Compile(string operation, string members) => _catalog.Compile(operation, TestCatalog.Json($"{{'TableName': 'things', {members}}}"));

    private DynamoException Refusal(string operation, string members) => Assert.Throws<DynamoException>(() => Compile(operation, members));
}
