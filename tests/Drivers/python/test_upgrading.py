"""Nodes of the released version and of today in one cluster, under load."""

import json
import subprocess

import pytest

from cassandra import ConsistencyLevel
from cassandra.query import SimpleStatement

from coterie_cluster import COTERIE, ROOT, Cluster, wait_until
from load import Load

REPLICATION = "{'class': 'SimpleStrategy', 'replication_factor': 3}"

NEWEST_LEVEL = 13

DOCUMENTS = {key: json.dumps({"key": key, "lines": ["the same text compresses well"] * 20}) for key in range(50)}

ZSTANDARD_FRAME = bytes.fromhex("28b52ffd")


@pytest.mark.parametrize("version, level", [("0.13.0", 12)])
def test_nodes_are_replaced_one_by_one_and_back_and_no_request_fails(connect, version, level):
    released = program_of(version)
    with Cluster(program=released) as cluster:
        session = connect(cluster.contact).connect()
        session.execute(f"CREATE KEYSPACE agreed WITH replication = {REPLICATION} AND consistency = 'global'")
        session.execute("CREATE TABLE agreed.writes (id timeuuid PRIMARY KEY)")
        session.execute(f"CREATE KEYSPACE kept WITH replication = {REPLICATION}")
        session.execute("CREATE TABLE kept.documents (key int PRIMARY KEY, body text)")
        with Load([node.address for node in cluster.nodes]) as load:
            replace_one_by_one(cluster, COTERIE, load)
            schema_agrees(cluster, connect)
            assert format_of(cluster)["level"] == level
            compact_documents(cluster, cluster.nodes[0], load.session)
            replace_one_by_one(cluster, released, load)
            every_node_reads_the_documents(load.session)
            replace_one_by_one(cluster, COTERIE, load)
            if level < NEWEST_LEVEL:
                raised = coterie(cluster, "raise")
                assert raised.returncode == 0, raised.stderr
            assert all(format_of(cluster, node)["level"] == format_of(cluster, node)["storeLevel"] == NEWEST_LEVEL for node in cluster.nodes)
            schema_agrees(cluster, connect)
            for node in cluster.nodes:
                replace(cluster, node, COTERIE, load.session)
            load.stop()
            load.report("three nodes replaced by today's, by those of before, and by today's again; the format level raised")
            load.check_nothing_failed()
            for node in cluster.nodes:
                load.check_everything_acknowledged_is_there(connect(node.address).connect())
        if level < NEWEST_LEVEL:
            the_version_before_is_refused(cluster, released, level, connect, load)
            the_version_before_runs_on_the_automatic_snapshots(cluster, released, level, connect)


def program_of(version):
    built = subprocess.run([str(ROOT / "tests/released.sh"), version], capture_output=True, text=True)
    if "is no version or commit that this clone has" in built.stderr:
        pytest.skip("this clone lacks the history of the last release")
    assert built.returncode == 0, built.stderr
    return built.stdout.strip()


def compact_documents(cluster, node, session):
    """Each restart writes a table file, and a few of those are compacted into the last level, which has another compression."""
    def compacted():
        return {path.name for path in node.directory.glob("**/store/*.sst") if ZSTANDARD_FRAME in read_if_present(path)}

    earlier = compacted()
    for _ in range(8):
        for row in DOCUMENTS.items():
            insert = "INSERT INTO kept.documents (key, body) VALUES (%s, %s)"
            session.execute(SimpleStatement(insert, consistency_level=ConsistencyLevel.ALL, is_idempotent=True), row)
        if compacted() - earlier:
            return
        replace(cluster, node, COTERIE, session)
    pytest.fail("the node has compacted no file")


def read_if_present(path):
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b""


def every_node_reads_the_documents(session):
    select = SimpleStatement("SELECT key, body FROM kept.documents", consistency_level=ConsistencyLevel.ALL, is_idempotent=True)
    assert dict(tuple(row) for row in session.execute(select)) == DOCUMENTS


def the_version_before_is_refused(cluster, released, level, connect, load):
    node = cluster.nodes[0]
    node.kill()
    refused = subprocess.run([released, "start", "--config", str(node.directory / "coterie.json")], capture_output=True, text=True, timeout=60)
    assert refused.returncode != 0 and f"has the format level {NEWEST_LEVEL}, and this program reads none above {level}" in refused.stderr, refused.stderr
    node.start()
    load.check_everything_acknowledged_is_there(connect(node.address).connect())


def the_version_before_runs_on_the_automatic_snapshots(cluster, released, level, connect):
    """Follows docs/guide/upgrade/roll-back.md."""
    session = connect(cluster.contact).connect()
    agreed = count_agreed(session)
    session.execute(SimpleStatement("DELETE FROM kept.documents WHERE key = 0", consistency_level=ConsistencyLevel.QUORUM))
    session.execute("INSERT INTO agreed.writes (id) VALUES (now())")
    session.cluster.shutdown()
    for node in cluster.nodes:
        node.stop()
    for node in cluster.nodes:
        [snapshot] = node.directory.glob(f"**/snapshots/before-format-{NEWEST_LEVEL}")
        store = snapshot.parents[1] / "store"
        store.rename(store.with_name("store.given-up"))
        snapshot.rename(store)
        node.program = released
        node.begin_start()
    wait_until(lambda: all(node.is_serving() for node in cluster.nodes) and see_all_alive(cluster), 120, "the nodes do not serve again")
    cluster.nodes[0].run("repair")

    assert all(format_of(cluster, node)["level"] == level for node in cluster.nodes)
    session = connect(cluster.contact).connect()
    every_node_reads_the_documents(session)
    assert count_agreed(session) == agreed
    members_of_both_versions_agree(session)


def replace_one_by_one(cluster, program, load):
    for node in cluster.nodes:
        replace(cluster, node, program, load.session)
        members_of_both_versions_agree(load.session)


def replace(cluster, node, program, session):
    """Waits for the driver too. It can take longer to reconnect than two more restarts do, and would then have no node left."""
    def is_connected():
        pools = list(session.get_pools())
        return sum(pool.open_count > 0 and not pool.is_shutdown and bool(pool.host.is_up) for pool in pools) == len(cluster.nodes)

    node.replace(program)
    wait_until(lambda: see_all_alive(cluster), 30, "the nodes do not see one another after a restart")
    wait_until(is_connected, 60, "the driver has not reconnected after a restart")


def members_of_both_versions_agree(session):
    """On what is written with a leader of either, through each node."""
    before = count_agreed(session)
    for _ in range(3):
        session.execute(SimpleStatement("INSERT INTO agreed.writes (id) VALUES (now())", is_idempotent=True))
    assert all(count_agreed(session) >= before + 3 for _ in range(3))


def count_agreed(session):
    return session.execute(SimpleStatement("SELECT count(*) FROM agreed.writes", is_idempotent=True)).one()[0]


def schema_agrees(cluster, connect):
    """What drivers wait for after each change of the schema."""
    versions = {connect(node.address).connect().execute("SELECT schema_version FROM system.local").one()[0] for node in cluster.nodes}
    assert len(versions) == 1, versions


def format_of(cluster, node=None):
    return json.loads((node or cluster.nodes[0]).get("/api/format"))


def coterie(cluster, *arguments):
    contact = cluster.nodes[0].admin.removeprefix("http://")
    return subprocess.run([str(COTERIE), "format", *arguments, "--contact", contact], capture_output=True, text=True, timeout=150)


def see_all_alive(cluster):
    return all(node.sees_all_alive() for node in cluster.nodes)
