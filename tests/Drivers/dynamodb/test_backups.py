"""boto3 and the commands move a table through an export and through a backup, while the node that does the work is killed."""

import base64
import gzip
import hashlib
import json
import subprocess

import pytest
from coterie_cluster import COTERIE, Cluster, wait_until
from sdk import resource

ITEMS = 20_000
DESCRIPTION = {"Table": {
    "TableName": "at-amazon",
    "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
    "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}, {"AttributeName": "buyer", "AttributeType": "S"}],
    "GlobalSecondaryIndexes": [{
        "IndexName": "by-buyer", "KeySchema": [{"AttributeName": "buyer", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"},
        "ProvisionedThroughput": {"ReadCapacityUnits": 0, "WriteCapacityUnits": 0}}]}}


@pytest.mark.long
def test_a_table_is_imported_backed_up_restored_and_exported(tmp_path, monkeypatch):
    items = [{"Item": {"id": {"N": str(i)}, "buyer": {"S": f"buyer{i % 100}"}}} for i in range(ITEMS)]
    for name in ("in/data", "out", "backups"):
        (tmp_path / name).mkdir(parents=True)
    write_export(tmp_path / "in", items)
    (tmp_path / "table.json").write_text(json.dumps(DESCRIPTION))
    load = ["import", "--from", str(tmp_path / "in"), "--table", "shop-orders", "--definition", str(tmp_path / "table.json")]
    monkeypatch.setenv("COTERIE__Backup__To", str(tmp_path / "backups"))
    monkeypatch.setenv("COTERIE__Backup__Every", "0s")

    with Cluster() as cluster:
        victim, other, _ = cluster.nodes
        db = resource(other, attempts=10).meta.client
        with subprocess.Popen([COTERIE, *load, "--contact", victim.admin.removeprefix("http://")]):
            wait_until(lambda: db.list_tables()["TableNames"] and db.scan(TableName="shop-orders", Limit=1)["Count"], 120, "no item")
            victim.kill()
        other.run(*load)
        victim.start()

        arn = db.create_backup(TableName="shop-orders", BackupName="first")["BackupDetails"]["BackupArn"]
        wait_until(lambda: db.list_backups()["BackupSummaries"][0]["BackupStatus"] == "AVAILABLE", 120, "the backup does not end")
        assert db.describe_backup(BackupArn=arn)["BackupDescription"]["SourceTableDetails"]["TableName"] == "shop-orders"
        resource(victim).meta.client.restore_table_from_backup(BackupArn=arn, TargetTableName="shop-copy")
        victim.kill()
        assert db.describe_table(TableName="shop-copy")["Table"]["RestoreSummary"]["SourceBackupArn"] == arn
        victim.start()
        db.get_waiter("table_exists").wait(TableName="shop-copy", WaiterConfig={"Delay": 1, "MaxAttempts": 300})

        query = {"IndexName": "by-buyer", "KeyConditionExpression": "buyer = :b", "ExpressionAttributeValues": {":b": "buyer7"}}
        wait_until(lambda: db.query(TableName="shop-copy", **query)["Count"] == ITEMS // 100, 30, "the index lacks items")
        db.delete_backup(BackupArn=arn)
        with pytest.raises(db.exceptions.BackupNotFoundException):
            db.describe_backup(BackupArn=arn)
        other.run("export", "--table", "shop-copy", "--to", str(tmp_path / "out"))

    assert sorted(read_export(tmp_path / "out"), key=lambda line: int(line["Item"]["id"]["N"])) == items


def checksum(content):
    return base64.b64encode(hashlib.md5(content).digest()).decode()


def write_export(folder, items):
    content = gzip.compress("".join(json.dumps(item) + "\n" for item in items).encode())
    (folder / "data/a.json.gz").write_bytes(content)
    entry = {"itemCount": len(items), "md5Checksum": checksum(content), "dataFileS3Key": "AWSDynamoDB/1/data/a.json.gz"}
    (folder / "manifest-files.json").write_text(json.dumps(entry))
    (folder / "manifest-summary.json").write_text(json.dumps({"itemCount": len(items), "outputFormat": "DYNAMODB_JSON"}))


def read_export(root):
    """Follows the keys in the manifests, as other programs do."""
    [summary] = root.glob("AWSDynamoDB/*/manifest-summary.json")
    files = root / json.loads(summary.read_text())["manifestFilesS3Key"]
    for manifest in (summary, files):
        assert manifest.with_suffix(".md5").read_text() == checksum(manifest.read_bytes())
    for entry in map(json.loads, files.read_text().splitlines()):
        content = (root / entry["dataFileS3Key"]).read_bytes()
        assert entry["md5Checksum"] == checksum(content)
        yield from map(json.loads, gzip.decompress(content).splitlines())
