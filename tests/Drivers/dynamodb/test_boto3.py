"""Debian's boto3, unmodified."""

import concurrent.futures
import decimal
import time

import pytest
from boto3.dynamodb.conditions import Attr
from boto3.dynamodb.types import Binary
from botocore.exceptions import ClientError

from coterie_cluster import wait_until
from sdk import code_of, create_table, read, resource

ADD_ONE = {"UpdateExpression": "ADD n :one", "ExpressionAttributeValues": {":one": 1}}


def test_every_type_comes_back_through_another_node(cluster):
    item = {
        "id": "größe 😀", "number": decimal.Decimal("-1234567890123456789012345678.9012345678"), "bytes": Binary(b"\0\xff"), "yes": True, "nothing": None, "empty": "",
        "texts": {"a", "b"}, "numbers": {1, decimal.Decimal("2.5")}, "blobs": {Binary(b"a")}, "nested": {"list": [1, "two", {"three": []}]}}
    create_table(cluster.nodes[0], "Types").put_item(Item=item)
    assert read(resource(cluster.nodes[2]).Table("Types"), item["id"]) == item


def test_the_batch_writer_and_the_paginator_see_every_item_once(cluster):
    table = create_table(cluster.nodes[0], "Pages")
    with table.batch_writer() as batch:
        for number in range(120):
            batch.put_item(Item={"id": str(number), "n": number})
    pages = list(table.meta.client.get_paginator("scan").paginate(TableName="Pages", ConsistentRead=True, Limit=25, FilterExpression=Attr("n").gte(20)))
    assert [page["ScannedCount"] for page in pages] == [25, 25, 25, 25, 20]
    assert sorted(item["n"] for page in pages for item in page["Items"]) == list(range(20, 120))


@pytest.mark.parametrize("kind", ["global", "agreed"])
def test_conditions_and_updates(cluster, kind):
    table = create_table(cluster.nodes[0], f"Conditions.{kind}", kind)
    table.put_item(Item={"id": "a", "n": 1}, ConditionExpression=Attr("id").not_exists())
    with pytest.raises(table.meta.client.exceptions.ConditionalCheckFailedException):
        table.put_item(Item={"id": "a", "n": 7}, ConditionExpression=Attr("id").not_exists())
    assert table.update_item(Key={"id": "a"}, ReturnValues="UPDATED_NEW", **ADD_ONE)["Attributes"] == {"n": 2}
    assert table.delete_item(Key={"id": "a"}, ReturnValues="ALL_OLD")["Attributes"] == {"id": "a", "n": 2}
    assert read(table, "a") is None


def test_an_eventual_table_takes_whole_puts_and_refuses_by_name_what_needs_the_old_item(cluster):
    table = create_table(cluster.nodes[0], "Eventual", "eventual")
    table.put_item(Item={"id": "a", "first": 1})
    table.put_item(Item={"id": "a", "second": 2})
    with pytest.raises(ClientError, match="ValidationException.*UpdateItem on the eventual table"):
        table.update_item(Key={"id": "a"}, **ADD_ONE)
    with pytest.raises(ClientError, match="ValidationException.*ConditionExpression.* on the eventual table"):
        table.delete_item(Key={"id": "a"}, ConditionExpression=Attr("second").eq(2))
    assert read(table, "a") == {"id": "a", "second": 2}


def test_an_unknown_kind_of_table_is_refused(cluster):
    with pytest.raises(ClientError, match="global, eventual, agreed or regional") as refusal:
        create_table(cluster.nodes[0], "Strong", "strong")
    assert code_of(refusal.value) == "ValidationException"


@pytest.mark.parametrize("kind", ["global", "agreed"])
def test_64_clients_add_to_one_item_without_an_error_or_a_loss(cluster, kind):
    table = create_table(cluster.nodes[0], f"Hot.{kind}", kind)
    clients = [resource(node).meta.client for node in cluster.nodes]

    # A node's very first update loads its code, which takes seconds on a busy machine and has nothing to do with rivals.
    for client in clients:
        client.update_item(TableName=table.name, Key={"id": "other"}, ReturnValues="ALL_NEW", **ADD_ONE)

    def add(number):
        return [clients[number % 3].update_item(TableName=table.name, Key={"id": "a"}, ReturnValues="ALL_NEW", **ADD_ONE)["Attributes"]["n"] for _ in range(10)]

    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        assert sorted(count for counts in pool.map(add, range(64)) for count in counts) == list(range(1, 641))
    assert read(table, "a")["n"] == 640


def test_an_item_expires_within_a_minute_and_the_others_stay(cluster):
    now = int(time.time())
    kept = [{"id": "later", "until": now + 3600}, {"id": "never"}, {"id": "no number", "until": str(now)}]
    tables = [create_table(cluster.nodes[0], f"Expiring.{kind}", kind) for kind in ("global", "eventual", "agreed")]
    for table in tables:
        table.meta.client.update_time_to_live(TableName=table.name, TimeToLiveSpecification={"Enabled": True, "AttributeName": "until"})
        for item in [*kept, {"id": "due", "until": now}]:
            table.put_item(Item=item)
    wait_until(lambda: not any(read(table, "due") for table in tables), 60, "an item has not expired")
    for table in tables:
        assert [read(table, item["id"]) for item in kept] == kept
