using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;

namespace Coterie.Dynamo.Tests;

/// <summary>Tests responses that a healthy cluster rarely gives, or that the answer files cannot express.</summary>
public sealed class AnswerTests
{
    private readonly TestCatalog _catalog = new();

    public AnswerTests() => _catalog.Create(Compile<CreateTablePlan>("CreateTable", """
        {'TableName': 'things', 'BillingMode': 'PAY_PER_REQUEST', 'AttributeDefinitions': [{'AttributeName': 'k', 'AttributeType': 'N'}], 'KeySchema': [{'AttributeName': 'k', 'KeyType': 'HASH'}]}
        """));

    [Fact]
    public void Unprocessed_keys_come_back_as_a_request_with_its_parameters()
    {
        var plan = Compile<BatchGetPlan>("BatchGetItem", "{'RequestItems': {'things': {'Keys': [{'k': {'N': '1'}}, {'k': {'N': '2'}}], 'ProjectionExpression': 'a', 'ConsistentRead': true}}}");
        AssertAnswer(
            "{'Responses': {'things': [{'a': {'S': 'x'}}]}, 'UnprocessedKeys': {'things': {'Keys': [{'k': {'N': '2'}}], 'ProjectionExpression': 'a', 'ConsistentRead': true}}}",
            plan.Answer([new BatchPart(TestCatalog.ItemOf("{'k': {'N': '1'}, 'a': {'S': 'x'}}"), IsProcessed: true), new BatchPart(null, IsProcessed: false)]));
    }

    [Fact]
    public void Unprocessed_writes_come_back_as_a_request()
    {
        const string Left = "{'PutRequest': {'Item': {'k': {'N': '2'}, 'a': {'S': 'x'}}}}, {'DeleteRequest': {'Key': {'k': {'N': '3'}}}}";
        var plan = Compile<BatchWritePlan>("BatchWriteItem", "{'RequestItems': {'things': [{'PutRequest': {'Item': {'k': {'N': '1'}}}}, " + Left + "]}}");
        AssertAnswer("{'UnprocessedItems': {'things': [" + Left + "]}}", plan.Answer([new BatchPart(null, IsProcessed: true), default, default]));
    }

    [Fact]
    public void Tagging_is_answered_without_a_body()
    {
        var plan = Compile<AlterTablePlan>("TagResource", "{'ResourceArn': 'arn:aws:dynamodb:local:0:table/things', 'Tags': [{'Key': 'a', 'Value': 'b'}]}");
        var answer = DynamoAnswer.Of(plan.Answer!);
        Assert.Equal((200, 0), (answer.Status, answer.Body.Length));
    }

    private static void AssertAnswer(string expected, DynamoAnswer answer)
    {
        var got = JsonNode.Parse(answer.Body.Span);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(TestCatalog.Json(expected)), got), got!.ToJsonString());
    }

    private TPlan Compile<TPlan>(string operation, string request) => Assert.IsType<TPlan>(_catalog.Compile(operation, TestCatalog.Json(request)));
}
