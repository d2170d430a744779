"""boto3, told a node's endpoint."""

import boto3
import botocore.config


def resource(node, attempts=1):
    """Without retries unless a test wants them, so that no error stays hidden."""
    assert node.dynamodb, f"{node} does not serve DynamoDB's API"
    config = botocore.config.Config(retries={"total_max_attempts": attempts}, max_pool_connections=64)
    return boto3.resource("dynamodb", endpoint_url=node.dynamodb, config=config)


def create_table(node, name, kind=None):
    """Its key is the text `id`."""
    table = resource(node).create_table(
        TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}], **({"Tags": [{"Key": "coterie:consistency", "Value": kind}]} if kind else {}))
    table.wait_until_exists()
    return table


def read(table, key):
    return table.get_item(Key={"id": key}, ConsistentRead=True).get("Item")


def code_of(error):
    return error.response["Error"]["Code"]
