"""The guarantees of a change feed, with kill -9 under load."""

import concurrent.futures
import itertools
import threading

import figures
import pytest
from cassandra import ConsistencyLevel, OperationTimedOut, RequestExecutionException
from cassandra.cluster import NoHostAvailable
from cassandra.policies import ConstantReconnectionPolicy
from cassandra.query import SimpleStatement
from conftest import with_all_pools
from coterie_cluster import Cluster, wait_until
from load import PACE_SECONDS

SHARDS = 4
PARTITIONS = 16
WRITES_IN_A_PHASE = 100
ONE, QUORUM = ConsistencyLevel.ONE, ConsistencyLevel.QUORUM

# What a dead node may cause. A refused cursor is not among them.
FAULTS = (NoHostAvailable, OperationTimedOut, RequestExecutionException)


class Writer:
    """Sends writes that can be told apart, and notes the record that each acknowledged one must have: (feed_op, p, c, v)."""

    def __init__(self, session, number, level):
        self.session, self.level = session, level
        self.rows = itertools.count(1_000_000 * (number + 1))
        self.acknowledged = []

    def step(self):
        c = next(self.rows)
        p, other, v = c % PARTITIONS, (c + 1) % PARTITIONS, str(c)
        insert = "INSERT INTO t (p, c, v) VALUES ({}, {}, '{}')".format
        statement, *records = [
            (insert(p, c, v), ("insert", p, c, v)),
            # All writers overwrite row 0, so that merging depends on the order.
            (f"UPDATE t SET v = '{v}' WHERE p = {p} AND c = 0", ("update", p, 0, v)),
            # This is refused only if the driver has sent it twice.
            (f"{insert(p, c, v)} IF NOT EXISTS", ("insert", p, c, v)),
            (f"BEGIN BATCH {insert(p, c, v)}; {insert(p, -c, v)}; {insert(other, c, v)} APPLY BATCH",
             ("insert", p, c, v), ("insert", p, -c, v), ("insert", other, c, v)),
            (f"DELETE FROM t WHERE p = {(c - 4) % PARTITIONS} AND c = {c - 4}", ("delete", (c - 4) % PARTITIONS, c - 4, None)),
        ][c % 5]
        self.session.execute(SimpleStatement(statement, consistency_level=self.level))
        self.acknowledged.append(records)


class Reader:
    """Follows all shards through one node, and continues at its cursors when that node is back."""

    def __init__(self, session, node, level):
        self.session, self.node = session, node
        self.host = session.cluster.metadata.get_host(node.address, node.port)
        self.read = session.prepare("SELECT * FROM t_feed WHERE feed_shard = ? AND feed_seq > ? LIMIT 1000")
        self.read.consistency_level = level
        self.shards = [[] for _ in range(SHARDS)]

    def step(self):
        for shard, records in enumerate(self.shards):
            records.extend(self.session.execute(self.read, (shard, records[-1].feed_seq if records else 0), host=self.host))

    def records(self):
        return [record for records in self.shards for record in records]


@pytest.mark.long
@pytest.mark.parametrize("consistency", ["eventual", "global"])
def test_each_node_is_killed_in_turn_and_readers_miss_nothing(connect, consistency):
    with Cluster() as cluster:
        addresses = [node.address for node in cluster.nodes]
        session = with_all_pools(connect(addresses, reconnection_policy=ConstantReconnectionPolicy(0.5, None)).connect())
        session.execute(f"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 3}} AND consistency = '{consistency}'")
        session.set_keyspace("k")
        session.execute(f"CREATE TABLE t (p int, c int, v text, PRIMARY KEY (p, c)) WITH feed = {{'shards': {SHARDS}}}")
        writers = [Writer(session, number, level) for number, level in enumerate([QUORUM, ONE, QUORUM, ONE])]
        readers = [Reader(session, node, level) for node, level in zip(cluster.nodes, [ONE, QUORUM, ONE], strict=True)]
        kill_in_turn(cluster, writers, readers)

        # This one starts after the faults, so it shows that no number has changed.
        readers.append(Reader(session, cluster.nodes[0], QUORUM))
        acknowledged = {record for writer in writers for records in writer.acknowledged for record in records}
        differences = {}

        # Writes that timed out may still arrive, in the table before the feed.
        def is_complete():
            for reader in readers:
                reader.step()
            records = readers[0].records()
            table = {(row.p, row.c): row.v for row in session.execute(SimpleStatement("SELECT * FROM t", consistency_level=ConsistencyLevel.ALL))}
            differences["acknowledged writes without a record"] = acknowledged - {(one.feed_op, one.p, one.c, one.v) for one in records}
            differences["rows that differ between the feed and the table"] = merged(records, consistency).items() ^ table.items()
            differences["nodes whose readers differ from the first"] = [reader.node for reader in readers if reader.records() != records]
            return not any(differences.values())

        wait_until(lambda: attempt(is_complete), 120, differences)
        for records in readers[0].shards:
            assert [record.feed_seq for record in records] == list(range(1, len(records) + 1))
        figures.report(f"a feed with each node killed, {consistency}: {len(readers[0].records())} records, {len(acknowledged)} of acknowledged writes")


def kill_in_turn(cluster, writers, readers):
    stopping = threading.Event()

    def repeat(client):
        while not stopping.wait(PACE_SECONDS):
            attempt(client.step)

    def run_phase(dead=None):
        def counts():
            return [len(writer.acknowledged) for writer in writers] + [len(reader.records()) for reader in readers if reader.node is not dead]

        before = counts()
        wait_until(
            lambda: any(one.done() for one in running) or all(now >= then + WRITES_IN_A_PHASE for now, then in zip(counts(), before, strict=True)),
            180, f"a writer or a reader makes no progress; dead: {dead}")

    with concurrent.futures.ThreadPoolExecutor(len(writers + readers)) as threads:
        running = [threads.submit(repeat, client) for client in writers + readers]
        try:
            run_phase()
            for node in cluster.nodes:
                node.kill()
                run_phase(dead=node)
                node.start()
                run_phase()
        finally:
            stopping.set()
    for one in running:
        one.result()


def attempt(request):
    try:
        return request()
    except FAULTS:
        return None


def merged(records, consistency):
    """The rows that the records add up to: by timestamp without a leader, and in the feed's order with one."""
    ordered = sorted(records, key=lambda record: record.feed_timestamp) if consistency == "eventual" else records
    last = {(record.p, record.c): record for record in ordered}
    return {key: record.v for key, record in last.items() if record.feed_op != "delete"}
