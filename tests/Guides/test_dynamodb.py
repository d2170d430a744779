"""The procedures for the tables of DynamoDB's API."""

import json

import pytest
import shop
from machines import start, until

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/dynamodb/connecting.md")
def test_listing_the_nodes_for_a_balancer(site, page):
    machines = site.cluster(3, each=shop.with_dynamodb)
    shop.settle(machines[0], 3)
    shop.create_items(shop.dynamodb(machines[0]), "carts")
    assert shop.aws(shop.dynamodb(machines[0]), page.step("list-tables"))["TableNames"] == ["carts"]
    step = page.step("localnodes").replace("curl", "curl --silent")
    assert sorted(json.loads(machines[0].type(step))) == [machine.address for machine in machines]

    page.says("That answers 200 while a node serves, also without a majority")
    shop.lose(machines[:1], *machines[1:])
    machines[0].type("curl --fail http://127.0.0.1:8000/")
    page.says("the data centre's nodes that are up")
    until("only one node is listed", lambda: json.loads(machines[0].type(step)) == [machines[0].address])


@pytest.mark.follows("guide/dynamodb/cql.md")
def test_reading_items_from_cql(site, page):
    [one] = site.cluster(1, each=shop.with_dynamodb)
    shop.create_items(shop.dynamodb(one), "carts")

    page.says("`item_json` shows all other attributes in DynamoDB's JSON")
    [row] = one.rows(page.step("SELECT"), "QUORUM")
    key, others = row.values()
    assert (key, json.loads(others)) == ("ann", {"drink": {"S": "tea"}})

    page.says("It can drop one, and changes nothing else")
    one.type("DELETE FROM dynamodb.carts WHERE id = 'ann'", status=1)
    one.type("DROP TABLE dynamodb.carts")
    assert shop.dynamodb(one).list_tables()["TableNames"] == []


@pytest.mark.follows("guide/dynamodb/import-and-export.md")
def test_exporting_and_importing_a_table(site, page):
    [one] = site.cluster(1, each=shop.with_dynamodb)
    client = shop.dynamodb(one)
    shop.create_items(client, "orders")
    one.type(page.step("coterie export"))
    describe, file = page.step("describe-table").split(" > ")
    (one.folder / file).write_text(json.dumps({"Table": shop.aws(client, describe)["Table"]}, default=str))
    client.delete_table(TableName="orders")

    # Coterie's export stands in for Amazon's, which has the same format.
    page.says("creates the table if it is missing")
    one.type(page.step("coterie import").replace("exports/shop", "exports/back"))
    assert client.scan(TableName="orders", ConsistentRead=True)["Items"] == [shop.ITEM]


@pytest.mark.follows("guide/dynamodb/backups.md")
def test_backing_up_and_restoring_through_the_api(site, page):
    machines = site.cluster(3, each=shop.with_dynamodb, Backup={"To": "/mnt/backups"})
    client, other = shop.dynamodb(machines[0]), shop.dynamodb(machines[1])
    shop.create_items(client, "carts")
    arn = shop.aws(client, page.step("create-backup"))["BackupDetails"]["BackupArn"]

    page.says("**Wait for `AVAILABLE` before you change what you want to keep**")
    describe = page.step("describe-backup").replace("ARN", arn)
    until("it is available", lambda: shop.aws(client, describe)["BackupDescription"]["BackupDetails"]["BackupStatus"] == "AVAILABLE")

    page.says("until DeleteBackup, also after DeleteTable")
    client.delete_table(TableName="carts")
    page.says("Any node serves them.")
    shop.aws(other, page.step("restore-table-from-backup").replace("ARN", arn))
    until("the table is active", lambda: other.describe_table(TableName="carts-restored")["Table"]["TableStatus"] == "ACTIVE")
    assert other.scan(TableName="carts-restored", ConsistentRead=True)["Items"] == [shop.ITEM]


@pytest.mark.follows("guide/dynamodb/kinds-of-table.md", "The number of copies")
def test_giving_copies_to_the_nodes_of_a_growing_cluster(site, page):
    [one] = site.cluster(1, **shop.with_dynamodb(1))
    client = shop.dynamodb(one)
    shop.create_items(client, "accounts")
    shop.create_items(client, "carts", Tags=[{"Key": "coterie:consistency", "Value": "eventual"}])
    one.configure(InitialNodes=[], Join=["10.0.0.2:7000"])
    two, three = [site.machine(f"10.0.0.{number}", Join=["10.0.0.1:7000"]) for number in (2, 3)]
    start(two, three)

    page.says("When a cluster of one or two nodes grows, the copies [rise to three by themselves]")
    factors = "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name IN ('dynamodb', 'dynamodb_leaderless')"
    until("the factors rise", lambda: [row["replication"]["dc1"] for row in one.rows(factors, "ONE")] == ["3", "3"])
    shop.settle(one, 3)

    tables = ("dynamodb.accounts", "dynamodb_leaderless.carts")
    until("all copies are made", lambda: one.tries("coterie status --can-stop"))
    shop.lose([three], one, two)
    assert [three.rows(f"SELECT id FROM {table}", "ONE") for table in tables] == [[{"id": "ann"}]] * 2


@pytest.mark.follows("configuration/dynamodb-settings.md")
def test_accepting_unsupported_settings_for_development(site, page):
    one = site.machine("10.0.0.1")
    one.type(page.step("coterie dev"))
    one.wait_until_ready()
    shop.settle(one, 3)

    page.says("reported with the key `alias/aws/dynamodb`")
    client = shop.dynamodb(one)
    shop.create_items(client, "carts", SSESpecification={"Enabled": True})
    assert client.describe_table(TableName="carts")["Table"]["SSEDescription"]["KMSMasterKeyArn"].endswith("alias/aws/dynamodb")
    one.stop()
