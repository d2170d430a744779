"""A table's change feed, read with a prepared statement."""

from coterie_cluster import wait_until


def test_each_kind_of_record_is_read_with_a_prepared_statement(session, keyspace):
    session.execute("CREATE TABLE t (p int, c int, v text, s set<text>, PRIMARY KEY (p, c)) WITH feed = {'shards': 1}")
    read = session.prepare("SELECT * FROM t_feed WHERE feed_shard = ? AND feed_seq > ? LIMIT 1000")
    changes = {
        "INSERT INTO t (p, c, v, s) VALUES (1, 2, 'a', {'x', 'y'}) USING TTL 3600":
            {"feed_op": "insert", "c": 2, "v": "a", "s": {"x", "y"}, "feed_replaced": {"s"}, "feed_ttl": 3600},
        "UPDATE t SET v = null, s = s - {'x'} WHERE p = 1 AND c = 2":
            {"feed_op": "update", "c": 2, "feed_deleted": {"v"}, "feed_removed_s": {"x"}},
        "DELETE FROM t WHERE p = 1 AND c = 2":
            {"feed_op": "delete", "c": 2},
        "DELETE FROM t WHERE p = 1 AND c > 3 AND c <= 7":
            {"feed_op": "delete_range", "feed_from": (3,), "feed_from_inclusive": False, "feed_to": (7,), "feed_to_inclusive": True},
        "DELETE FROM t WHERE p = 1":
            {"feed_op": "delete_partition"},
    }
    for cursor, (statement, expected) in enumerate(changes.items()):
        session.execute(statement)
        [record] = wait_until(lambda cursor=cursor: list(session.execute(read, (0, cursor))), 60, f"no record of {statement}")
        found = {name: value for name, value in record._asdict().items() if value is not None}
        assert found.pop("feed_id") and found.pop("feed_table_id") and found.pop("feed_timestamp")
        assert ("feed_ttl" in found) == bool(found.pop("feed_expires_at", None))
        assert found == {"feed_shard": 0, "feed_seq": cursor + 1, "p": 1, **expected}
