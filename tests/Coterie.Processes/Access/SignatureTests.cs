using System.Net.Sockets;
using System.Text;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Access;

/// <summary>Tests authentication and authorization in the DynamoDB API.</summary>
public sealed class SignatureTests : IDisposable
{
    private const string Done = SigningClient.Done;
    private const string Denied = "400 AccessDeniedException";
    private const string Unknown = "400 UnrecognizedClientException";
    private const string Invalid = "400 InvalidSignatureException";
    private const string Key = """ "TableName": "carts", "Key": {"id": {"S": "a"}} """;
    private const string Item = """ "TableName": "carts", "Item": {"id": {"S": "a"}} """;
    private const string Condition = """ "ConditionExpression": "attribute_not_exists(nothing)" """;

    /// <summary>Each request, with whether it needs the SELECT and MODIFY permissions.</summary>
    private static readonly (string Operation, string Body, bool Select, bool Modify)[] Requests =
    [
        ("GetItem", Key, true, false),
        ("Scan", """ "TableName": "carts" """, true, false),
        ("Query", """ "TableName": "carts", "KeyConditionExpression": "id = :a", "ExpressionAttributeValues": {":a": {"S": "a"}} """, true, false),
        ("BatchGetItem", """ "RequestItems": {"carts": {"Keys": [{"id": {"S": "a"}}]}} """, true, false),
        ("TransactGetItems", $$$""" "TransactItems": [{"Get": { {{{Key}}} }}] """, true, false),
        ("TransactWriteItems", $$$""" "TransactItems": [{"ConditionCheck": { {{{Key}}}, {{{Condition}}} }}] """, true, false),
        ("PutItem", Item, false, true),
        ("UpdateItem", Key + """, "UpdateExpression": "REMOVE colour" """, false, true),
        ("DeleteItem", Key, false, true),
        ("BatchWriteItem", """ "RequestItems": {"carts": [{"PutRequest": {"Item": {"id": {"S": "a"}}}}]} """, false, true),
        ("TransactWriteItems", $$$""" "TransactItems": [{"Put": { {{{Item}}} }}] """, false, true),
        ("PutItem", $"{Item}, {Condition}", true, true),
        ("PutItem", Item + """, "Expected": {"nothing": {"Exists": false}} """, true, true),
        ("UpdateItem", Key + """, "UpdateExpression": "REMOVE colour", "ReturnValues": "ALL_NEW" """, true, true),
        ("DeleteItem", Key + """, "ReturnValues": "ALL_OLD" """, true, true),
        ("TransactWriteItems", $$$""" "TransactItems": [{"Put": { {{{Item}}}, {{{Condition}}} }}] """, true, true),
        ("ExecuteStatement", """ "Statement": "SELECT * FROM carts" """, true, false),
        ("ExecuteStatement", """ "Statement": "INSERT INTO carts VALUE {'id': 'b'}" """, true, true),
        ("ExecuteStatement", """ "Statement": "UPDATE carts SET n = 1 WHERE id = 'b'" """, true, true),
        ("ExecuteStatement", """ "Statement": "DELETE FROM carts WHERE id = 'c'" """, false, true),
        ("ExecuteStatement", """ "Statement": "DELETE FROM carts WHERE id = 'c' AND n = 1" """, true, true),
        ("ExecuteStatement", """ "Statement": "DELETE FROM carts WHERE id = 'c' RETURNING ALL OLD *" """, true, true),
        ("BatchExecuteStatement", """ "Statements": [{"Statement": "SELECT * FROM carts WHERE id = 'c'"}] """, true, false),
        ("BatchExecuteStatement", """ "Statements": [{"Statement": "DELETE FROM carts WHERE id = 'c'"}] """, false, true),
        ("BatchExecuteStatement", """ "Statements": [{"Statement": "nonsense"}, {"Statement": "UPDATE carts SET n = 1 WHERE id = 'c'"}] """, true, true),
        ("ExecuteTransaction", """ "TransactStatements": [{"Statement": "SELECT * FROM carts WHERE id = 'c'"}] """, true, false),
        ("ExecuteTransaction", """ "TransactStatements": [{"Statement": "EXISTS(SELECT * FROM carts WHERE id = 'kept' AND n IS MISSING)"}] """, true, false),
        ("ExecuteTransaction", """ "TransactStatements": [{"Statement": "DELETE FROM carts WHERE id = 'c'"}] """, false, true),
        ("ExecuteTransaction", """ "TransactStatements": [{"Statement": "INSERT INTO carts VALUE {'id': 'd'}"}] """, true, true),
    ];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Expired_foreign_and_missing_signatures_get_the_errors_that_SDKs_expect()
    {
        await using var cluster = await SignedCluster.StartAsync(1, _directory.Path);
        var root = cluster.Root;
        Assert.Equal(Done, await root.OutcomeAsync("ListTables"));
        Assert.Equal("400 MissingAuthenticationTokenException", await root.OutcomeAsync("ListTables", change: static headers => headers.Remove("authorization")));
        Assert.Equal(Unknown, await (root with { KeyId = "no-such-key" }).OutcomeAsync("ListTables"));
        Assert.Equal(Unknown, await (root with { KeyId = "root", Secret = cluster.Password }).OutcomeAsync("ListTables"));
        Assert.Equal(Invalid, await (root with { Secret = "a-wrong-secret" }).OutcomeAsync("ListTables"));
        Assert.Equal(Invalid, await root.OutcomeAsync("DescribeLimits", change: static headers => headers["x-amz-target"] = "DynamoDB_20120810.ListTables"));
        Assert.Equal(Invalid, await root.OutcomeAsync("ListTables", change: static headers => headers["x-amz-date"] = "20170101T010101Z"));

        // The request declares a body but never sends it, so the refusal must come from the headers alone.
        using var socket = new TcpClient();
        await socket.ConnectAsync(cluster.Dev.First, 8000);
        var signed = SigningClient.Headers("db", "PutItem", "", "no-such-key", "", TimeProvider.System.GetUtcNow()).Select(static header => $"{header.Key}: {header.Value}\r\n");
        await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST / HTTP/1.1\r\nContent-Length: 1000000\r\n{string.Concat(signed)}\r\n"));
        using var answer = new StreamReader(socket.GetStream());
        Assert.Equal("HTTP/1.1 400 Bad Request", await answer.ReadLineAsync());
        Assert.Contains("\ncoterie_dynamodb_signatures_refused_total 7\n", await root.Http.GetStringAsync($"http://{cluster.Dev.Admin(1)}/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_has_the_permissions_of_its_role()
    {
        await using var cluster = await SignedCluster.StartAsync(1, _directory.Path);
        Assert.Equal(Done, await cluster.Root.OutcomeAsync("CreateTable", Table("carts")));
        Assert.Equal(Done, await cluster.Root.OutcomeAsync("PutItem", """{"TableName": "carts", "Item": {"id": {"S": "kept"}}}"""));
        var app = await cluster.NewRoleAsync("app");
        foreach (var (select, modify) in new[] { (false, false), (true, false), (false, true), (true, true) })
        {
            await cluster.CqlAsync(select ? "GRANT SELECT ON dynamodb.carts TO app" : "REVOKE SELECT ON dynamodb.carts FROM app");
            await cluster.CqlAsync(modify ? "GRANT MODIFY ON KEYSPACE dynamodb TO app" : "REVOKE MODIFY ON KEYSPACE dynamodb FROM app");
            foreach (var request in Requests)
            {
                var expected = (request.Select && !select) || (request.Modify && !modify) ? Denied : Done;
                Assert.Equal((expected, select, modify, request), (await app.OutcomeAsync(request.Operation, $"{{{request.Body}}}"), select, modify, request));
            }
        }

        (string Operation, string Body, string Grant)[] changes =
        [
            ("UpdateTable", """{"TableName": "carts", "DeletionProtectionEnabled": false}""", "ALTER ON dynamodb.carts"),
            ("DeleteTable", """{"TableName": "carts"}""", "DROP ON dynamodb.carts"),
            ("CreateTable", Table("own"), "CREATE ON KEYSPACE dynamodb"),
        ];
        foreach (var (operation, body, grant) in changes)
        {
            Assert.Equal((operation, Denied), (operation, await app.OutcomeAsync(operation, body)));
            await cluster.CqlAsync($"GRANT {grant} TO app");
            Assert.Equal((operation, Done), (operation, await app.OutcomeAsync(operation, body)));
        }

        // The role that creates a table gets all permissions on it.
        Assert.Equal(Done, await app.OutcomeAsync("DeleteTable", """{"TableName": "own"}"""));

        await cluster.CqlAsync("ALTER ROLE app WITH LOGIN = false");
        Assert.Equal(Unknown, await app.OutcomeAsync("ListTables"));
        await cluster.CqlAsync("ALTER ROLE app WITH LOGIN = true");
        Assert.Equal(Done, await app.OutcomeAsync("ListTables"));
        await cluster.CqlAsync("DROP ROLE app");
        await cluster.CqlAsync("CREATE ROLE app WITH LOGIN = true");
        Assert.Equal(Unknown, await app.OutcomeAsync("ListTables"));
    }

    private static string Table(string name) =>
        $$"""{"TableName": "{{name}}", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],"""
        + """ "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]}""";
}
