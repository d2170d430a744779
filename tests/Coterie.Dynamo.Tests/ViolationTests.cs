using System.Text.Json;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Requests;

namespace Coterie.Dynamo.Tests;

public sealed class ViolationTests
{
    [Theory]
    [InlineData("PutItem", "{'Item': {'a': {'N': 'x'}}}", "1 validation error detected: The parameter cannot")]
    [InlineData("UpdateItem", "{'Key': {}, 'UpdateExpression': ''}", "1 validation error detected: Invalid UpdateExpression")]
    [InlineData("DeleteItem", "{'Key': {}, 'ReturnValues': 'ALL_NEW'}", "1 validation error detected: ReturnValues can only")]
    [InlineData("DeleteItem", "{'Key': {}, 'ReturnValues': 'ANY'}", "1 validation error detected: Value 'ANY'")]
    [InlineData("GetItem", "{'Key': {'a': {'N': 'x'}}}", "The parameter cannot")]
    public void The_faults_of_a_single_write_have_one_prefix(string operation, string request, string start) =>
        Assert.StartsWith(start, Refusal(operation, request).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("ListTables", "{'ExclusiveStartTableName': 'a#'}", "😀")]
    [InlineData("TransactGetItems", "{'TransactItems': [#{}]}", "{}, ")]
    [InlineData("BatchGetItem", "{'RequestItems': {'#': {'Keys': []}}}", "n")]
    [InlineData("PutItem", "{'Item': {'a': {'SS': [#'n']}}}", "'n', ")]
    public void A_message_shows_only_the_start_of_a_large_value(string operation, string request, string part)
    {
        var refusal = Refusal(operation, request.Replace("#", string.Concat(Enumerable.Repeat(part, 50_000)), StringComparison.Ordinal));
        using var answer = JsonDocument.Parse(DynamoAnswer.Of(refusal).Body);
        var message = answer.RootElement.GetProperty("message").GetString()!;

        Assert.Contains("…", message, StringComparison.Ordinal);
        Assert.InRange(message.Length, Violations.ShownMax, 3 * Violations.ShownMax);
    }

    [Fact]
    public void A_path_keeps_the_spelling_of_an_attribute_name() => Assert.Contains(
        "Value 'NEAR' at 'scanFilter.Item.member.comparisonOperator' failed",
        Refusal("Scan", "{'ScanFilter': {'Item': {'ComparisonOperator': 'NEAR'}}}").Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("[]", "'the request' is a JSON Array")]
    [InlineData("{'TransactItems': [1]}", "'TransactItems' is a JSON Number")]
    [InlineData("{'TransactItems': [{'Get': {'Key': {'Id': true}}}]}", "'Id' is a JSON True")]
    public void A_value_of_the_wrong_type_is_named_by_its_member(string request, string words) =>
        Assert.StartsWith(words, Refusal("TransactGetItems", request).Message, StringComparison.Ordinal);

    private static DynamoException Refusal(string operation, string request) =>
        Assert.Throws<DynamoException>(() => new TestCatalog().Compile(operation, TestCatalog.Json(request)));
}
