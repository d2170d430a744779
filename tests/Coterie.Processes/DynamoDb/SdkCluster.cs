using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.DynamoDb;

/// <summary>A one-node <c>coterie dev</c> cluster, and Amazon's SDK client with only the endpoint changed.</summary>
public sealed class SdkCluster : IAsyncLifetime
{
    private DevCluster? _cluster;

    public AmazonDynamoDBClient Client { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        // Otherwise the SDK would query the EC2 instance metadata service for missing settings.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        _cluster = await DevCluster.StartAsync("--nodes", "1");
        Client = new AmazonDynamoDBClient(new BasicAWSCredentials("dummy", "dummy"), new AmazonDynamoDBConfig { ServiceURL = $"http://{_cluster.First}:8000", AuthenticationRegion = "us-east-1" });
    }

    /// <summary>Creates a table with the key (<c>Customer</c> string, <c>Number</c> number) and a global index <c>ByState</c>.</summary>
    public Task CreateOrdersAsync(string name) => Client.CreateTableAsync(new CreateTableRequest
    {
        TableName = name,
        BillingMode = BillingMode.PAY_PER_REQUEST,
        AttributeDefinitions = [new("Customer", ScalarAttributeType.S), new("Number", ScalarAttributeType.N), new("State", ScalarAttributeType.S)],
        KeySchema = [new("Customer", KeyType.HASH), new("Number", KeyType.RANGE)],
        GlobalSecondaryIndexes = [new() { IndexName = "ByState", KeySchema = [new("State", KeyType.HASH)], Projection = new() { ProjectionType = ProjectionType.ALL } }],
    });

    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }
}
