"""Debian's `aws` command, unmodified."""

import json
import subprocess
import sys


def test_a_table_from_creation_to_deletion(cluster):
    def aws(*arguments, succeeds=True, service="dynamodb"):
        done = subprocess.run([sys.executable, "/usr/bin/aws", "--endpoint-url", cluster.nodes[1].dynamodb, "--output", "json", service, *arguments], capture_output=True, text=True)
        assert (done.returncode == 0) == succeeds, done.stderr
        return json.loads(done.stdout or "{}") if succeeds else done.stderr

    table = ("--table-name", "Music")
    aws("create-table", *table, "--attribute-definitions", "AttributeName=id,AttributeType=N", "--key-schema", "AttributeName=id,KeyType=HASH", "--billing-mode", "PAY_PER_REQUEST")
    items = [{"id": {"N": str(number)}} for number in range(5)]
    aws("batch-write-item", "--request-items", json.dumps({"Music": [{"PutRequest": {"Item": item}} for item in items]}))
    assert sorted(aws("scan", *table, "--consistent-read", "--page-size", "2")["Items"], key=str) == items
    stream = aws("update-table", *table, "--stream-specification", "StreamEnabled=true,StreamViewType=NEW_IMAGE")["TableDescription"]["LatestStreamArn"]
    shard = aws("describe-stream", "--stream-arn", stream, service="dynamodbstreams")["StreamDescription"]["Shards"][0]["ShardId"]
    iterator = aws("get-shard-iterator", "--stream-arn", stream, "--shard-id", shard, "--shard-iterator-type", "TRIM_HORIZON", service="dynamodbstreams")["ShardIterator"]
    assert aws("get-records", "--shard-iterator", iterator, service="dynamodbstreams")["Records"] == []
    assert aws("delete-table", *table)["TableDescription"]["TableName"] == "Music"
    assert "(ResourceNotFoundException)" in aws("describe-table", *table, succeeds=False)
