"""Nodes are killed. These tests have a cluster of their own."""

import concurrent.futures
import itertools
import json
import threading
import urllib.request

import pytest
from botocore.exceptions import ClientError
from cassandra import ConsistencyLevel
from cassandra.cluster import Cluster as DriverCluster
from cassandra.query import SimpleStatement

from coterie_cluster import Cluster, wait_until
from sdk import code_of, create_table, read, resource

# What boto3 makes for DynamoDB if it is told nothing.
ATTEMPTS = 10
CANCELLED = object()


@pytest.fixture(scope="module")
def cluster():
    with Cluster() as running:
        yield running


def local_nodes(node, query=""):
    with urllib.request.urlopen(f"{node.dynamodb}/localnodes{query}", timeout=10) as answer:
        return sorted(json.load(answer))


def leader_of(cluster, table, key):
    """As the vote of a read in CQL names it."""
    with DriverCluster([cluster.contact], connect_timeout=30, control_connection_timeout=30) as driver:
        future = driver.connect().execute_async(
            SimpleStatement(f"SELECT * FROM dynamodb.{table} WHERE id = '{key}'", consistency_level=ConsistencyLevel.QUORUM), custom_payload={"coterie.vote": b""})
        future.result()
    [address] = [replica["address"] for replica in json.loads(future.custom_payload["coterie.vote"])["replicas"] if replica["leads"]]
    [leader] = [node for node in cluster.nodes if address == f"{node.address}:{node.port}"]
    return leader


def test_under_the_retries_of_the_sdk_a_killed_leader_loses_nothing_and_counts_nothing_twice(cluster):
    create_table(cluster.nodes[0], "counts").put_item(Item={"id": "guarded", "n": 0})
    leader = leader_of(cluster, "counts", "guarded")
    table = resource(cluster.others(leader)[0], ATTEMPTS).Table("counts")
    client = table.meta.client
    done = {"put": 0, "guarded": 0, "moved": 0}

    def put(number):
        client.put_item(TableName="counts", Item={"id": f"put {number}"})

    def guarded(number):
        try:
            client.update_item(
                TableName="counts", Key={"id": "guarded"}, UpdateExpression="ADD n :one", ConditionExpression="n = :n", ExpressionAttributeValues={":one": 1, ":n": number})
        except ClientError as error:
            # Only an earlier attempt of the same request can have been first.
            assert code_of(error) == "ConditionalCheckFailedException" and error.response["ResponseMetadata"]["RetryAttempts"] > 0

    def moved(_):
        """The SDK makes up the token. A transaction that is cancelled has changed nothing, and does not count."""
        try:
            client.transact_write_items(TransactItems=[
                {"Update": {"TableName": "counts", "Key": {"id": key}, "UpdateExpression": "ADD moved :by", "ExpressionAttributeValues": {":by": by}}} for key, by in (("from", -1), ("to", 1))])
        except client.exceptions.TransactionCanceledException:
            return CANCELLED

    stop = threading.Event()

    def repeat(write):
        for number in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            if write(number) is not CANCELLED:
                done[write.__name__] += 1

    def wait_for_more():
        before = dict(done)
        wait_until(lambda: any(writer.done() for writer in writers) or all(done[name] >= before[name] + 20 for name in done), 90, "the writers do not get on")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writers = [pool.submit(repeat, write) for write in (put, guarded, moved)]
        try:
            wait_for_more()
            leader.kill()
            wait_for_more()
        finally:
            stop.set()
    leader.start()
    for writer in writers:
        writer.result()

    assert (read(table, "guarded")["n"], read(table, "from")["moved"], read(table, "to")["moved"]) == (done["guarded"], -done["moved"], done["moved"])
    stored = {item["id"] for page in client.get_paginator("scan").paginate(TableName="counts", ConsistentRead=True) for item in page["Items"]}
    assert stored == {"guarded", "from", "to", *(f"put {number}" for number in range(done["put"]))}


def test_with_two_of_three_dead_only_an_eventual_table_is_writable_and_localnodes_lists_who_is_left(cluster):
    survivor, *others = cluster.nodes
    wait_until(lambda: local_nodes(survivor) == sorted(node.address for node in cluster.nodes), 30, "not all nodes are listed")
    assert local_nodes(survivor, "?dc=elsewhere") == []
    tables = {kind: create_table(survivor, f"carts.{kind}", kind) for kind in ("global", "eventual", "agreed")}
    for node in others:
        node.kill()
    wait_until(lambda: local_nodes(survivor) == [survivor.address], 30, "dead nodes are listed")

    item = {"id": "ann", "pears": 3}
    tables["eventual"].put_item(Item=item)
    assert tables["eventual"].get_item(Key={"id": "ann"})["Item"] == item
    for kind in ("global", "agreed"):
        with pytest.raises(ClientError) as refusal:
            tables[kind].put_item(Item=item)
        assert code_of(refusal.value) in ("ServiceUnavailable", "InternalServerError")
