"""boto3's client of DynamoDB Streams, unmodified."""

import concurrent.futures
import time

import boto3
import sdk


def records_until(cluster, arn, is_enough):
    """Reads all shards from their start, each request through another node."""
    clients = [boto3.client("dynamodbstreams", endpoint_url=node.dynamodb) for node in cluster.nodes]
    shards = clients[0].describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]
    iterators = [clients[1].get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")["ShardIterator"] for shard in shards]
    records, deadline = [], time.monotonic() + 120
    while not is_enough(records):
        assert time.monotonic() < deadline, records
        clients.append(clients.pop(0))
        pages = [clients[0].get_records(ShardIterator=iterator, Limit=25) for iterator in iterators]
        records += [record for page in pages for record in page["Records"]]
        iterators = [page["NextShardIterator"] for page in pages]
    return records


def create_table(cluster, name):
    table = sdk.create_table(cluster.nodes[0], name)
    table.update(StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"})
    table.meta.client.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 0.1, "MaxAttempts": 1200})
    return table


def test_concurrent_updates_of_one_item_each_have_a_record_with_the_right_old_image(cluster):
    table = create_table(cluster, "Counted")
    clients = [sdk.resource(node).meta.client for node in cluster.nodes]

    def add(number):
        clients[number % 3].update_item(TableName="Counted", Key={"id": "one"}, UpdateExpression="ADD n :one", ExpressionAttributeValues={":one": 1})

    with concurrent.futures.ThreadPoolExecutor(9) as pool:
        list(pool.map(add, range(90)))

    changes = [record["dynamodb"] for record in records_until(cluster, table.latest_stream_arn, lambda records: len(records) >= 90)]
    assert [change["NewImage"]["n"]["N"] for change in changes] == [str(number) for number in range(1, 91)]
    assert [change.get("OldImage") for change in changes] == [None] + [change["NewImage"] for change in changes[:-1]]


def test_only_the_removal_by_expiry_has_a_user_identity(cluster):
    table = create_table(cluster, "Expiring")
    table.meta.client.update_time_to_live(TableName="Expiring", TimeToLiveSpecification={"Enabled": True, "AttributeName": "until"})
    table.put_item(Item={"id": "expired", "until": int(time.time()) - 60})
    table.put_item(Item={"id": "deleted"})
    table.delete_item(Key={"id": "deleted"})

    records = records_until(cluster, table.latest_stream_arn, lambda records: len(records) >= 4)
    assert {(record["eventName"], record["dynamodb"]["Keys"]["id"]["S"]): record.get("userIdentity") for record in records} == {
        ("INSERT", "expired"): None,
        ("REMOVE", "expired"): {"PrincipalId": "dynamodb.amazonaws.com", "Type": "Service"},
        ("INSERT", "deleted"): None,
        ("REMOVE", "deleted"): None,
    }
