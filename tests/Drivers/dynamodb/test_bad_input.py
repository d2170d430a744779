"""Bad input gets the right error, and other clients notice nothing."""

import json
import socket

import pytest

from sdk import create_table, read
from wire import Wire

KEY = {"id": {"S": "a"}}
MEGABYTE = 1024 * 1024
INVALID = "ValidationException 400"


@pytest.fixture(scope="module")
def table(cluster):
    created = create_table(cluster.nodes[0], "Bystander")
    created.put_item(Item={"id": "a", "n": 1})
    return created


@pytest.fixture
def wire(cluster, table):
    with Wire(cluster.nodes[0]) as connection:
        yield connection
    assert read(table, "a") == {"id": "a", "n": 1}


def put(value):
    return b'{"TableName": "Bystander", "Item": {"id": {"S": "a"}, "n": %s}}' % value


@pytest.mark.parametrize("operation, body, error", [
    pytest.param("PutItem", put(b'{"L": [' * 100_000 + b"]}" * 100_000), INVALID, id="100,000 levels"),
    pytest.param("PutItem", put(b'{"N": "%s"}' % (b"7" * MEGABYTE)), INVALID, id="a number of a megabyte"),
    pytest.param("PutItem", put(b'{"N": "1e%s"}' % (b"7" * MEGABYTE)), INVALID, id="an exponent of a megabyte"),
    pytest.param("PutItem", put(b'{"N": "2"}')[:-5], "SerializationException 400", id="JSON that ends early"),
    pytest.param("PutItem", put(b'{"S": "\xff\xfe"}'), "SerializationException 400", id="not UTF-8"),
    pytest.param("Scan", {"TableName": "Bystander", "ExclusiveStartKey": {"room": {"S": "a"}, "floor": {"N": "1"}}}, INVALID, id="a page key of another table"),
    pytest.param("DeleteItem", {"TableName": "Bystander", "Key": KEY, "ConditionExpression": "n = :v0",
                                "ExpressionAttributeValues": {f":v{n}": {"N": "1"} for n in range(10_000)}}, INVALID, id="10,000 unused placeholders"),
    pytest.param("GetItem", {"TableName": "Bystander", "Key": KEY, "ProjectionExpression": ",".join(f"#n{n}" for n in range(10_000)),
                             "ExpressionAttributeNames": {f"#n{n}": str(n) for n in range(10_000)}}, INVALID, id="10,000 used placeholders"),
    pytest.param("DeleteItem", {"TableName": "Bystander", "Key": KEY, "ConditionExpression": "(" * 4000}, INVALID, id="4,000 parentheses"),
])
def test_it_is_refused_and_the_connection_stays_usable(wire, operation, body, error):
    assert wire.send(operation, body) == (error, {})
    assert wire.send("GetItem", {"TableName": "Bystander", "Key": KEY, "ConsistentRead": True}) == (None, {"Item": KEY | {"n": {"N": "1"}}})


def test_a_body_that_is_cut_off_is_not_executed_and_holds_nobody_up(wire, table):
    body = put(b'{"N": "2"}')
    wire.begin("PutItem", len(body) + 1)
    wire.http.send(body)
    assert read(table, "a")["n"] == 1
    wire.http.sock.shutdown(socket.SHUT_WR)
    try:
        assert wire.receive() == ("SerializationException 400", {})
    except ConnectionError:
        pass  # The web server may take a client that has closed its half for gone.


def test_a_body_over_16_megabytes_is_refused_before_it_is_sent(wire):
    wire.begin("PutItem", 16 * MEGABYTE + 1)
    assert wire.receive() == ("RequestEntityTooLarge 413", {})


def test_a_body_of_16_megabytes_is_taken(wire):
    body = json.dumps({"TableName": "Bystander", "Key": {"id": {"S": "b"}}}).encode()
    assert wire.send("GetItem", body.ljust(16 * MEGABYTE)) == (None, {})
