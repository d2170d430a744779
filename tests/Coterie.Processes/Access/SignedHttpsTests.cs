using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using Coterie.Host.Access;
using Coterie.Host.Certificates;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Access;

public sealed class SignedHttpsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Where_clients_need_TLS_signed_requests_come_over_HTTPS_only()
    {
        var (node, maker) = (NodeConfiguration.Cluster(_directory.Path, 1)[0], new CertificateMaker(TimeProvider.System));
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var own = maker.MakeNode(authority, [node.Address.ToString()], TimeSpan.FromDays(1));
        using var key = own.GetECDsaPrivateKey()!;
        var address = new IPEndPoint(node.Address, 8000);
        KeyFile.Create(_directory["key-file"]);
        node.Settings["Cql"]!["Tls"] = "Required";
        node.Settings["Tls"] = new JsonObject
        {
            ["Certificate"] = Write("node.pem", own.ExportCertificatePem()),
            ["Key"] = Write("node.key", key.ExportPkcs8PrivateKeyPem()),
            ["Authorities"] = Write("authority.pem", authority.ExportCertificatePem()),
        };
        node.Settings["Authentication"] = new JsonObject { ["Enabled"] = true, ["FirstRoleFile"] = Write("first", "root\nof root\n") };
        node.Settings["DynamoDb"] = new JsonObject { ["Address"] = address.ToString(), ["KeyFile"] = _directory["key-file"] };
        await using var process = node.Start();
        await process.LineAsync("first role was created");

        var created = await CoterieCommand.RunAsync("access-key", "create", "root", "--data", node.DataDirectory);
        Assert.True(created.ExitCode == 0, created.ToString());
        var words = created.Output.Split('=', '\n');
        var chain = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, CustomTrustStore = { authority } };
        var trusting = new TrustingClients(chain);
        using var http = trusting.Create();
        var client = new SigningClient(http, $"https://{address}", words[1], words[3]);
        Assert.Equal(SigningClient.Done, await client.OutcomeAsync("ListTables"));
        Assert.Equal("400 InvalidSignatureException", await (client with { Secret = "another" }).OutcomeAsync("ListTables"));
        await Assert.ThrowsAsync<HttpRequestException>(() => (client with { Endpoint = $"http://{address}" }).OutcomeAsync("ListTables"));
        await Amazons_client_signs_and_is_told_of_a_wrong_secret(client, trusting);
    }

    private static async Task Amazons_client_signs_and_is_told_of_a_wrong_secret(SigningClient known, TrustingClients trusting)
    {
        // Otherwise the SDK would query the EC2 instance metadata service for missing settings.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var (config, cancel) = (new AmazonDynamoDBConfig { ServiceURL = known.Endpoint, AuthenticationRegion = "us-east-1", HttpClientFactory = trusting }, TestContext.Current.CancellationToken);
        using var client = new AmazonDynamoDBClient(known.KeyId, known.Secret, config);
        using var stranger = new AmazonDynamoDBClient(known.KeyId, "another", config);
        var key = new Dictionary<string, AttributeValue> { ["id"] = new("größe") };

        await client.CreateTableAsync("Signed", [new("id", KeyType.HASH)], [new("id", ScalarAttributeType.S)], new ProvisionedThroughput(1, 1), cancel);
        await client.PutItemAsync("Signed", key, cancel);
        Assert.Equal("größe", (await client.GetItemAsync("Signed", key, consistentRead: true, cancel)).Item["id"].S);
        Assert.Equal("InvalidSignatureException", (await Assert.ThrowsAsync<AmazonDynamoDBException>(() => stranger.GetItemAsync("Signed", key, cancel))).ErrorCode);
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(_directory[name], text);
        return _directory[name];
    }

    private sealed class TrustingClients(X509ChainPolicy chain) : HttpClientFactory
    {
        public HttpClient Create() => new(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = chain } });

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => Create();
    }
}
