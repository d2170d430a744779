"""The requests in answers/ get the answers that DynamoDB gives."""

import json
import pathlib
import time
import uuid

import pytest

import exchanges
from coterie_cluster import wait_until
from wire import Wire

FILES = sorted((pathlib.Path(__file__).parent / "answers").glob("*.txt"))
TABLE_CHANGES = {"CreateTable", "UpdateTable", "DeleteTable"}
UNORDERED = {"SS", "NS", "BS", "AttributeDefinitions", "GlobalSecondaryIndexes", "LocalSecondaryIndexes", "NonKeyAttributes", "Tags", "TableNames"}


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_answers(cluster, path):
    with Wire(cluster.nodes[0]) as wire:
        run = Run(wire)
        try:
            differences = [f"{path.name}:{exchange.line}: {difference}" for exchange in exchanges.read(path) if (difference := run.check(exchange))]
        finally:
            run.drop_tables()
    if differences:
        pytest.fail("\n".join(differences), pytrace=False)


class Run:
    """One file's way through a node."""

    def __init__(self, wire):
        self.wire = wire
        self.variables = {"$run": uuid.uuid4().hex}
        self.tables = set()

    def check(self, exchange):
        """What is wrong with the answer, if anything."""
        assert exchange.options.keys() <= {"raw", "header", "pages", "segments", "until", "unordered", "save"}
        deadline = time.monotonic() + float(exchange.options.get("until", 0))
        expected = exchanges.spelled_out(exchange.answer, {})
        while True:
            error, answer = self.ask(exchange)
            if error == exchange.error and Comparison(exchange).fits(expected, answer):
                return None
            if time.monotonic() >= deadline:
                return f"{exchange.operation}: expected {exchange.error or ''} {json.dumps(exchange.answer)[:500]}, got {error or ''} {json.dumps(answer)[:500]}"

    def ask(self, exchange):
        operation, options = exchange.operation, exchange.options
        request = exchange.request.encode() if "raw" in options else exchanges.spelled_out(json.loads(exchange.request), self.variables)
        if "pages" in options or "segments" in options:
            return self.all_pages(operation, request, "segments" in options)
        header, _, value = options.get("header", "").partition(":")
        error, answer = self.wire.send(operation, request, {header: value.strip()})
        if error is None and operation in TABLE_CHANGES:
            self.tables.add(request["TableName"])
            wait_until(lambda: self.is_settled(request["TableName"]), 60, "a table is not ready")
        if error is None and operation == "ListTables":
            answer["TableNames"] = [name for name in answer["TableNames"] if name in self.tables]
        if error is None and "save" in options:
            name, path = options["save"].split()
            outer, inner = path.split(".")
            self.variables[f"${name}"] = answer[outer][inner]
        return error, answer

    def all_pages(self, operation, request, of_all_segments):
        rows, last, start = ("TableNames", "LastEvaluatedTableName", "ExclusiveStartTableName") if operation == "ListTables" else ("Items", "LastEvaluatedKey", "ExclusiveStartKey")
        waiting = [request | {"Segment": segment} for segment in range(request["Segment"], request["TotalSegments"])] if of_all_segments else [request]
        whole = {}
        while waiting:
            asked = waiting.pop()
            error, page = self.wire.send(operation, asked)
            if error:
                return error, page
            assert "Limit" not in asked or len(page.get(rows, [])) <= asked["Limit"]
            if last in page:
                waiting.append(asked | {start: page.pop(last)})
            whole = {name: whole[name] + part for name, part in page.items()} if whole else page
        if operation == "ListTables":
            whole[rows] = [name for name in whole[rows] if name in self.tables]
        return None, whole

    def is_settled(self, table):
        error, answer = self.wire.send("DescribeTable", {"TableName": table})
        return error or all(index["IndexStatus"] == "ACTIVE" for index in answer["Table"].get("GlobalSecondaryIndexes", []))

    def drop_tables(self):
        for table in self.tables:
            if self.wire.send("DeleteTable", {"TableName": table})[0] == "ValidationException 400":
                self.wire.send("UpdateTable", {"TableName": table, "DeletionProtectionEnabled": False})
                self.wire.send("DeleteTable", {"TableName": table})


class Comparison:
    """Whether an answer is the expected one, as far as DynamoDB promises."""

    def __init__(self, exchange):
        self.is_description = exchange.operation in TABLE_CHANGES | {"DescribeTable"}
        self.ignored = {"TableStatus"} if exchange.operation in TABLE_CHANGES else set()
        self.unordered = UNORDERED | ({"Items"} if exchange.operation == "Scan" or "unordered" in exchange.options else set())
        if exchange.operation == "BatchGetItem":
            self.unordered |= set(exchange.answer.get("Responses", ()))

    def fits(self, expected, got, name=None):
        match expected, got:
            case "...", _:
                return got is not None
            case None, _:
                return not got
            case dict(), dict():
                return (self.is_description or got.keys() == expected.keys()) and all(self.fits(expected[key], got.get(key), key) for key in expected.keys() - self.ignored)
            case list(), list() if name in self.unordered:
                left = list(got)
                for element in expected:
                    place = next((place for place, candidate in enumerate(left) if self.fits(element, candidate)), None)
                    if place is None:
                        return False
                    del left[place]
                return not left
            case list(), list():
                return len(expected) == len(got) and all(map(self.fits, expected, got))
        return expected == got and isinstance(expected, bool) == isinstance(got, bool)
