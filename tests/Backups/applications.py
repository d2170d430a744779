"""The drill's applications. Each records when its writes were acknowledged."""

import contextlib
import json
import os
import random
import re
import subprocess
import time
import urllib.parse
import urllib.request
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from seaweed import ROOT
from servers import eventually


class Shop:
    """samples/Shop, and one customer whose session is stored in the cluster."""

    def __init__(self, home, password):
        self.acknowledged = {}
        self._home, self._password = home, password
        self._browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
        self._url = None

    @contextlib.contextmanager
    def running(self, cluster):
        connection = f"Contact Points={cluster.nodes[0].address};Username=shop;Password={self._password};Timeout=60"
        log = self._home / "shop.log"
        with log.open("w") as output:
            process = subprocess.Popen(
                ["dotnet", ROOT / "artifacts/bin/Shop/release/Shop.dll", "--urls=http://127.0.0.1:0"], cwd=self._home,
                env=os.environ | {"HOME": str(self._home), "ConnectionStrings__shop": connection}, stdout=output, stderr=output)

        def listening():
            assert process.poll() is None, log.read_text()
            return re.search(r"Now listening on: (\S+)\n", log.read_text())

        try:
            self._url = eventually(listening, "the shop's start")[1]
            yield
        finally:
            process.kill()
            process.wait()

    def write(self):
        line = self._add(random.choice(("tea", "coffee", "cocoa")))
        order = str(uuid.uuid4())
        self._ask(f"/checkout?id={order}", {"line": line})
        self.acknowledged[order] = time.time()

    def orders(self):
        page = json.loads(self._ask("/orders"))
        orders = page["orders"]
        while page["next"]:
            page = json.loads(self._ask("/orders?" + urllib.parse.urlencode({"page": page["next"]})))
            orders += page["orders"]
        return {order["id"]: [line["product"] for line in order["lines"].values()] for order in orders}

    def sales(self):
        return {row["product"]: row["units"] for row in json.loads(self._ask("/sales"))}

    def _add(self, product):
        before = {line["line"] for line in json.loads(self._ask("/cart"))}
        self._ask(f"/cart/{product}", {})
        [added] = {line["line"] for line in json.loads(self._ask("/cart"))} - before
        return added

    def _ask(self, path, form=None):
        with self._browser.open(self._url + path, None if form is None else urllib.parse.urlencode(form).encode(), timeout=120) as answer:
            return answer.read()


class Bank:
    """A transfer is one DynamoDB transaction, which changes two accounts and adds an item to the table of transfers."""

    ACCOUNTS = tuple(f"account-{n}" for n in range(10))

    def __init__(self, variables):
        self.acknowledged = {}
        self._keys = {name.lower(): value for name, value in re.findall(r"(AWS_\w+)=(\S+)", variables)}
        self._db = None

    def connect(self, cluster):
        config = Config(retries={"total_max_attempts": 3})
        self._db = boto3.Session().resource("dynamodb", endpoint_url=cluster.nodes[-1].dynamodb, config=config, **self._keys).meta.client

    def create_tables(self):
        for name in ("accounts", "transfers"):
            self._db.create_table(
                TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
                AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])

    def write(self):
        payer, payee = random.sample(self.ACCOUNTS, 2)
        transfer = {"id": str(uuid.uuid4()), "payer": payer, "payee": payee, "amount": random.randint(1, 100)}
        updates = [
            {"Update": {"TableName": "accounts", "Key": {"id": account}, "UpdateExpression": "ADD balance :amount, transfers :id",
                        "ExpressionAttributeValues": {":amount": sign * transfer["amount"], ":id": {transfer["id"]}}}}
            for account, sign in ((payer, -1), (payee, 1))]
        try:
            self._db.transact_write_items(TransactItems=[*updates, {"Put": {"TableName": "transfers", "Item": transfer}}])
            self.acknowledged[transfer["id"]] = time.time()
        except ClientError as error:
            if error.response["Error"]["Code"] not in ("TransactionCanceledException", "TransactionInProgressException"):
                raise

    def transfers(self):
        """The ids of the whole transfers, and of those that have only some of their three writes."""
        seen = [item["id"] for item in self._scan("transfers")] + [one for item in self._scan("accounts") for one in item["transfers"]]
        whole = {one for one in seen if seen.count(one) == 3}
        return whole, set(seen) - whole

    def total(self):
        return sum(item["balance"] for item in self._scan("accounts"))

    def _scan(self, table):
        return [item for page in self._db.get_paginator("scan").paginate(TableName=table, ConsistentRead=True) for item in page["Items"]]
