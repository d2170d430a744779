"""The checkout of docs/guide/carts/checkout.md, with the statements of that page."""

import pathlib
import re
import uuid
from concurrent.futures import ThreadPoolExecutor

from cassandra import ConsistencyLevel, WriteTimeout
from cassandra.query import BatchStatement, BatchType

GUIDE = (pathlib.Path(__file__).resolve().parents[3] / "docs/guide/carts/checkout.md").read_text()


class Shop:
    def __init__(self, session):
        self.session = session
        block = GUIDE.split("## With other drivers")[1].split("```")[1]
        for create in re.findall(r"CREATE [^;]+", block):
            session.execute(create)
        self.steps = {name: session.prepare(text) for text, name in re.findall(r"^(.+); +-- (\w)$", block, re.MULTILINE)}
        self.steps["A"].consistency_level = self.steps["C"].consistency_level = ConsistencyLevel.SERIAL

    def run(self, step, *values):
        return self.session.execute(self.steps[step], ("ada", *values))

    def add(self, sku):
        self.session.execute("INSERT INTO carts (customer, sku, line) VALUES ('ada', %s, %s)", (sku, uuid.uuid4()))
        return self.cart()

    def cart(self):
        lines = set(self.run("B"))
        return lines - set(self.run("C", [line for _, line in lines]))

    def check_out(self, seen, order_id):
        while (stored := self.run("A", order_id).one()) is None:
            self.place(seen & self.cart(), order_id)
        for sku, lines in stored.lines.items():
            self.run("F", sku, list(lines))
        return sorted(stored.lines)

    def place(self, lines, order_id):
        batch = BatchStatement(BatchType.UNLOGGED)
        batch.add(self.steps["D"], ("ada", order_id, {sku: {line} for sku, line in lines}))
        for sku, line in lines:
            batch.add(self.steps["E"], ("ada", line, sku))
        try:
            self.session.execute(batch)
        except WriteTimeout:
            pass  # Step 1 finds out whether it was applied.


def test_racing_and_repeated_checkouts_order_each_line_once(session, keyspace):
    shop = Shop(session)
    views = [shop.add(sku) for sku in ("cocoa", "coffee", "tea")] * 2
    ids = [uuid.uuid4() for _ in views]

    with ThreadPoolExecutor(len(views)) as devices:
        orders = list(devices.map(shop.check_out, views, ids))
    larger = shop.add("milk")

    assert sorted(sku for order in orders for sku in order) == ["cocoa", "coffee", "tea"]
    assert [shop.check_out(larger, order_id) for order_id in ids] == orders
    assert [sku for sku, _ in shop.run("B")] == ["milk"]
