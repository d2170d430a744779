"""PartiQL through Debian's boto3, unmodified."""

import pytest
from sdk import create_table, read, resource


def test_statements_run_through_another_node(cluster):
    table = create_table(cluster.nodes[0], "Statements")
    client = resource(cluster.nodes[1]).meta.client
    insert = "INSERT INTO Statements VALUE {'id': ?, 'n': ?}"
    batch = client.batch_execute_statement(Statements=[{"Statement": insert, "Parameters": [str(n), n]} for n in range(7)])
    assert batch["Responses"] == [{"TableName": "Statements"}] * 7
    with pytest.raises(client.exceptions.DuplicateItemException):
        client.execute_statement(Statement=insert, Parameters=["1", 1])

    client.execute_transaction(TransactStatements=[
        {"Statement": "UPDATE Statements SET n = n + 10 SET tags = set_add(tags, ?) WHERE id = '1'", "Parameters": [{"größe"}]},
        {"Statement": "DELETE FROM Statements WHERE id = '6'"}])
    assert read(table, "1") == {"id": "1", "n": 11, "tags": {"größe"}}

    select = {"Statement": "SELECT n FROM Statements WHERE n > 2", "Limit": 2, "ConsistentRead": True}
    pages = [client.execute_statement(**select)]
    while "NextToken" in pages[-1]:
        pages.append(client.execute_statement(**select, NextToken=pages[-1]["NextToken"]))
    assert sorted(item["n"] for page in pages for item in page["Items"]) == [3, 4, 5, 11]
