"""What was dropped comes back, and what a backup has, under load."""

import pytest

from coterie_cluster import Cluster
from load import Load


@pytest.mark.long
def test_a_table_comes_back_from_a_drop_and_from_a_backup_and_no_request_fails():
    with Cluster() as cluster, Load([node.address for node in cluster.nodes]) as load:
        backups = cluster.directory / "backups"
        backups.mkdir()
        load.session.execute("CREATE TABLE load.orders (id int PRIMARY KEY, v text)")
        add_orders(load.session, range(100))
        cluster.nodes[0].run("backup", "--to", str(backups))
        add_orders(load.session, range(100, 200))
        load.session.execute("DROP TABLE load.orders")
        cluster.nodes[1].run("undrop", "load.orders")
        cluster.nodes[2].run("restore", "--from", str(backups), "--table", "load.orders", "--as", "orders_then")
        assert orders(load.session, "orders") == set(range(200))
        assert orders(load.session, "orders_then") == set(range(100))
        load.stop()
        load.report("a table was dropped and brought back, and restored from a backup beside it")
        load.check_nothing_failed()


def add_orders(session, ids):
    for order in ids:
        session.execute("INSERT INTO load.orders (id, v) VALUES (%s, 'paid')", (order,))


def orders(session, table):
    return {row.id for row in session.execute(f"SELECT id FROM load.{table}")}
