"""The data that the manual's examples assume, and what the tests ask about it."""

import shlex

import boto3
import botocore.config
from machines import Machine, start, until

ORDERS = set(range(40))
ITEM = {"id": {"S": "ann"}, "drink": {"S": "tea"}}

# The settings with which a replica gets a write that it has missed only from a read or from a command.
NO_REPAIRS = {"Hints": {"Window": "0s"}, "Repair": {"Enabled": False}}

# With these, ranges still move and lost disks are refilled, but no routine comparison makes up for a mistake in that.
RARE_REPAIRS = {"Hints": {"Window": "0s"}, "Repair": {"Interval": "1d"}}


def create(machine: Machine, copies: str = "'dc1': 3", keyspace: str = "shop", table: str = "orders", leader: bool = False) -> None:
    options = " AND consistency = 'global'" if leader else ""
    machine.type(
        f"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {{'class': 'NetworkTopologyStrategy', {copies}}}{options}; "
        f"CREATE TABLE {keyspace}.{table} (id int PRIMARY KEY)")
    insert(machine, ORDERS, f"{keyspace}.{table}", "QUORUM" if leader else "ALL")


def insert(machine: Machine, ids: set[int], table: str = "shop.orders", level: str = "ALL") -> None:
    machine.rows("; ".join(f"INSERT INTO {table} (id) VALUES ({one})" for one in ids), level)


def ids(machine: Machine, table: str = "shop.orders", level: str = "ALL") -> set[int]:
    return {row["id"] for row in machine.rows(f"SELECT id FROM {table}", level)}


def create_root(machine: Machine, step: str = "coterie role create root --data /var/lib/coterie") -> None:
    """Creates the first role, as which later statements run."""
    machine.type(step, answer="a secret\n")
    machine.log_in("root", "a secret")


def create_cart(machine: Machine) -> None:
    """The table of the README's tour, with one copy."""
    machine.type(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; "
        "CREATE TABLE shop.cart (id int PRIMARY KEY, v text); INSERT INTO shop.cart (id, v) VALUES (1, 'tea')")


def with_dynamodb(number: int = 1, **settings) -> dict:
    """The settings with which a machine serves DynamoDB's API."""
    return {"DynamoDb": {"Address": f"10.0.0.{number}:8000", **settings}}


def dynamodb(machine: Machine, key: str = "any", secret: str = "any"):
    config = botocore.config.Config(retries={"max_attempts": 0}, read_timeout=120)
    return boto3.client(
        "dynamodb", "us-east-1", endpoint_url=f"http://{machine.address}:8000",
        aws_access_key_id=key, aws_secret_access_key=secret, config=config)


def aws(client, step: str) -> dict:
    """Makes the request of an `aws dynamodb` command, so that the tests do not need Amazon's command line."""
    operation, *options = shlex.split(step, comments=True)[2:]
    members = {name.title().replace("-", ""): value for name, value in zip(options[::2], options[1::2], strict=True) if name != "--region"}
    return getattr(client, operation.replace("-", "_"))(**members)


def create_items(client, table: str, **options) -> None:
    """Creates a table of DynamoDB's API, with one item."""
    client.create_table(
        TableName=table, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}], **options)
    client.put_item(TableName=table, Item=ITEM)


def settle(machine: Machine, members: int) -> None:
    """Waits until the cluster has so many members, all of them are ready, and no ranges move."""

    def is_settled() -> bool:
        reports = [node["report"] for node in machine.status()["nodes"]]
        return len(reports) == members and all(
            report and report["ready"] and not report["moving"] and not report["incomplete"] and all(peer["up"] for peer in report["nodes"])
            for report in reports)

    until(f"the cluster rests with {members} members", is_settled)


def lose(survivors: list[Machine], *dead: Machine) -> None:
    """Kills machines, and waits until the survivors see them as down."""
    for machine in dead:
        machine.kill()
    addresses = {machine.address for machine in dead}
    for survivor in survivors:
        until("the dead nodes are seen as down", lambda survivor=survivor: not any(
            member["up"] for member in survivor.members() if member["cqlAddress"].split(":")[0] in addresses))


def ids_of_sole_survivor(survivor: Machine, others: list[Machine]) -> set[int]:
    """The rows that one node stores itself. The other machines are killed for that."""
    lose([survivor], *others)
    return ids(survivor, level="ONE")


def ids_without(machine: Machine, others: list[Machine]) -> set[int]:
    """The rows that can be read while the other machines are down. A read at ALL would hide a copy that is missing."""
    found = ids_of_sole_survivor(machine, others)
    start(*others)
    return found


def await_finding(machine: Machine, kind: str) -> None:
    until(f"status reports {kind}", lambda: kind in [finding["kind"] for finding in machine.status()["findings"]])
