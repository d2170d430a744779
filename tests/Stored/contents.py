"""What a set holds: a little of everything that a user can store, and the questions whose answers must stay the same for ever.

Each set is asked what it has answers to. What is new here, questions and what they are about, comes into the next set.
"""

import datetime
import decimal
import uuid

from cassandra import ConsistencyLevel
from cassandra.query import SimpleStatement

QUESTIONS = (
    "SELECT * FROM stored.types",
    "SELECT * FROM stored.empties",
    "SELECT * FROM stored.collections",
    "SELECT * FROM stored.cart",
    "SELECT * FROM stored.events WHERE device = 'd1' AND day = '2026-12-17'",
    "SELECT * FROM stored.events WHERE device = 'd1' AND day = '2026-12-17' ORDER BY at ASC LIMIT 3",
    "SELECT * FROM stored.static",
    "SELECT k, writetime(v) FROM stored.stamped",
    "SELECT * FROM stored.deleted",
    "SELECT * FROM stored.overwritten",
    "SELECT count(*) FROM stored.many",
    'SELECT * FROM stored."MixedCase"',
    "SELECT * FROM stored.server_stamped",
    "SELECT * FROM stored.late",
    "SELECT * FROM stored.composed",
    "SELECT k, v FROM stored.indexed WHERE v = 'b'",
    "SELECT k FROM stored.indexed WHERE tags CONTAINS 'even'",
    "SELECT * FROM stored.altered",
    "SELECT * FROM stored.visits",
    "SELECT * FROM stored.claimed",
    "SELECT * FROM stored.lines",
    "SELECT * FROM stored.orders_feed WHERE feed_shard = 0 AND feed_seq > 0",
    "SELECT * FROM stored.grown",
    "SELECT * FROM stored.early",
    "SELECT * FROM stored.again_feed WHERE feed_shard = 0 AND feed_seq > 0",
    "SELECT * FROM stored.limited",
    "SELECT * FROM stored.limited_feed WHERE feed_shard = 0 AND feed_seq > 0",
    "SELECT extensions FROM system_schema.tables WHERE keyspace_name = 'stored' AND table_name = 'limited'",
    "SELECT * FROM agreed.account",
    "SELECT * FROM agreed.log WHERE k = 'a'",
    "SELECT * FROM system_auth.roles",
    "LIST ROLES",
    "LIST ALL PERMISSIONS OF \"Ann's\"",
    "LIST ALL PERMISSIONS ON TABLE stored.many",
    "SELECT keyspace_name, table_name, comment, default_time_to_live, gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = 'stored'",
    "SELECT keyspace_name, table_name, column_name, kind, position, clustering_order, type FROM system_schema.columns WHERE keyspace_name = 'stored'",
)

REPLICATION = "{'class': 'NetworkTopologyStrategy', 'replication_factor': 3}"

SCHEMA = (
    f"CREATE KEYSPACE stored WITH replication = {REPLICATION}",
    f"CREATE KEYSPACE agreed WITH replication = {REPLICATION} AND consistency = 'global'",
    "CREATE TABLE stored.types (k int PRIMARY KEY, a ascii, b bigint, c blob, d boolean, e date, f decimal, g double, h duration, i float, j inet,"
    " l smallint, m text, n time, o timestamp, p timeuuid, q tinyint, r uuid, s varint)",
    "CREATE TABLE stored.empties (k text PRIMARY KEY, v text, b blob, n int)",
    "CREATE TABLE stored.collections (k int PRIMARY KEY, l list<text>, s set<int>, m map<text, bigint>, fl frozen<list<int>>, fm frozen<map<text, frozen<set<int>>>>)",
    "CREATE TABLE stored.cart (user text PRIMARY KEY, items map<text, int>, seen set<timestamp>)",
    "CREATE TABLE stored.events (device text, day date, at timestamp, reading double, PRIMARY KEY ((device, day), at))"
    " WITH CLUSTERING ORDER BY (at DESC) AND comment = 'readings; newest first'",
    "CREATE TABLE stored.static (k int, c int, s text static, v text, PRIMARY KEY (k, c))",
    "CREATE TABLE stored.stamped (k int PRIMARY KEY, v text)",
    "CREATE TABLE stored.deleted (k int, c int, v text, PRIMARY KEY (k, c)) WITH gc_grace_seconds = 864000",
    "CREATE TABLE stored.overwritten (k int PRIMARY KEY, v int, w int)",
    "CREATE TABLE stored.many (k int PRIMARY KEY, v text)",
    'CREATE TABLE stored."MixedCase" ("The Key" text PRIMARY KEY, "select" int)',
    "CREATE TABLE stored.server_stamped (k int PRIMARY KEY, v text) WITH timestamps = 'server'",
    "CREATE TABLE stored.late (k int PRIMARY KEY, v text)",
    "CREATE TABLE stored.dropped (k int PRIMARY KEY)",
    "CREATE TABLE stored.truncated (k int PRIMARY KEY, v text)",
    "CREATE TABLE stored.short (k int PRIMARY KEY, v text) WITH default_time_to_live = 315360000",
    "CREATE TYPE stored.place (street text, number int)",
    "CREATE TABLE stored.composed (k int PRIMARY KEY, home place, work frozen<place>, pair tuple<int, text>, v vector<float, 3>, places map<text, frozen<place>>)",
    "CREATE TABLE stored.indexed (k int PRIMARY KEY, v text, tags set<text>)",
    "CREATE INDEX ON stored.indexed (v)",
    "CREATE INDEX ON stored.indexed (tags)",
    "CREATE TABLE stored.altered (k int, c int, gone text, kept text, PRIMARY KEY (k, c))",
    "CREATE TABLE stored.visits (page text, day int, hits counter, bytes counter, PRIMARY KEY (page, day))",
    "CREATE TABLE stored.claimed (name text PRIMARY KEY, owner text, version int)",
    "CREATE TABLE stored.lines (customer text, line uuid, quantity int, PRIMARY KEY (customer, line)) WITH conflicts = 'add_wins'",
    "CREATE TABLE stored.orders (k int PRIMARY KEY, v text) WITH feed = {'shards': 1, 'keep_seconds': 315360000}",
    "CREATE TYPE stored.label (name text)",
    "CREATE TABLE stored.grown (k int PRIMARY KEY, labels set<frozen<label>>)",
    "CREATE TABLE stored.early (k int PRIMARY KEY, v text) WITH default_time_to_live = 315360000 AND sweep_expired = 'early'",
    "CREATE TABLE stored.again (k int PRIMARY KEY, v text) WITH feed = {'shards': 1, 'keep_seconds': 315360000}",
    "CREATE TABLE stored.limited (k int PRIMARY KEY, v text) WITH max_ttl = 315360000 AND feed = {'shards': 1, 'keep_seconds': 315360000}",
    "CREATE TABLE agreed.account (id text PRIMARY KEY, balance bigint, owner text)",
    "CREATE TABLE agreed.log (k text, n int, v text, PRIMARY KEY (k, n))",
)

DAY = datetime.date(2026, 12, 17)

# The ends of each type's range, and what is easily taken for something else.
ONE_OF_EACH_TYPE = {
    "k": 1, "a": "ascii", "b": -2**63, "c": b"\x00\xff\x00", "d": True, "e": datetime.date(2024, 2, 29), "f": decimal.Decimal("-12345678901234567890.0100"),
    "g": float("nan"), "i": -0.0, "j": "::1", "l": -2**15, "m": "Größe \U0001F600 e\u0301", "n": datetime.time(23, 59, 59, 999999),
    "o": datetime.datetime(9999, 12, 31, 23, 59, 59), "p": uuid.UUID("f81d4fae-7dec-11d0-a765-00a0c91e6bf6"), "q": -128, "r": uuid.UUID(int=2**128 - 1), "s": -2**200,
}


def fill(session):
    for statement in SCHEMA:
        session.execute(statement)
    for write in (fill_feed, fill_changed_schemas, fill_add_wins, fill_types, fill_composed, fill_collections, fill_rows, fill_indexed, fill_roles,
                  fill_what_goes, fill_counters, fill_conditional, fill_leader_based, fill_limited):
        write(session, lambda text, *values: session.execute(session.prepare(text), values))


def fill_feed(session, run):
    for k in range(3):
        run("INSERT INTO stored.orders (k, v) VALUES (?, ?)", k, f"order {k}")
    session.execute("DELETE FROM stored.orders WHERE k = 1")


def fill_changed_schemas(session, run):
    session.execute("INSERT INTO stored.grown (k, labels) VALUES (1, {{name: 'old'}})")
    session.execute("ALTER TYPE stored.label ADD colour text")
    session.execute("UPDATE stored.grown SET labels = labels + {{name: 'old'}, {name: 'new', colour: 'red'}} WHERE k = 1")
    session.execute("INSERT INTO stored.early (k, v) VALUES (1, 'lives ten years')")
    session.execute("DROP TABLE stored.again")
    session.execute("CREATE TABLE stored.again (k int PRIMARY KEY, v text) WITH feed = {'shards': 1, 'keep_seconds': 315360000}")
    session.execute("INSERT INTO stored.again (k, v) VALUES (1, 'in the second table of this name')")


def fill_add_wins(session, run):
    for line in range(3):
        run("INSERT INTO stored.lines (customer, line, quantity) VALUES ('ann', ?, 1)", uuid.UUID(int=line))
    run("DELETE FROM stored.lines WHERE customer = 'ann' AND line = ?", uuid.UUID(int=1))


def fill_types(session, run):
    names = ", ".join(ONE_OF_EACH_TYPE)
    run(f"INSERT INTO stored.types ({names}) VALUES ({', '.join('?' * len(ONE_OF_EACH_TYPE))})", *ONE_OF_EACH_TYPE.values())
    session.execute("INSERT INTO stored.types (k, h, f, s) VALUES (2, 1y2mo3w4d5h6m7s8ms9us10ns, 0E-30, 0)")
    run("INSERT INTO stored.empties (k, v, b) VALUES (?, ?, ?)", "empty", "", b"")
    run("INSERT INTO stored.empties (k) VALUES (?)", "key only")


def fill_composed(session, run):
    session.execute("INSERT INTO stored.composed (k, home, work, pair, v, places) VALUES (1, {street: 'High Street', number: 1}, {street: 'Mill Lane'}, (1, 'one'), [1, 2.5, -3], {'x': {number: 7}})")
    session.execute("UPDATE stored.composed SET home.number = 12 WHERE k = 1")
    session.execute("INSERT INTO stored.composed (k, pair) VALUES (2, (null, 'half'))")


def fill_collections(session, run):
    run("INSERT INTO stored.collections (k, l, s, m, fl, fm) VALUES (?, ?, ?, ?, ?, ?)",
        1, ["b", "a", "b"], {3, 1, 2}, {"x": 1, "y": -1}, [3, 2, 1], {"k": {1, 2}})
    for change in ("l = l + ['z']", "l = ['first'] + l", "s = s - {3}", "m = m + {'z': 9}", "m['x'] = 5", "l[1] = 'second'"):
        session.execute(f"UPDATE stored.collections SET {change} WHERE k = 1")
    session.execute("DELETE m['y'] FROM stored.collections WHERE k = 1")
    for user in ("ann", "ben"):
        for hour, item in enumerate(("tea", "milk", "bread")):
            run("UPDATE stored.cart SET items = items + ?, seen = seen + ? WHERE user = ?",
                {item: hour + 1}, {datetime.datetime(2026, 12, 17, hour)}, user)
    session.execute("DELETE items['milk'] FROM stored.cart WHERE user = 'ben'")


def fill_rows(session, run):
    for minute in range(30):
        run("INSERT INTO stored.events (device, day, at, reading) VALUES (?, ?, ?, ?) USING TTL 630000000",
            "d1", DAY, datetime.datetime(2026, 12, 17, 8, minute), minute / 7)
    for c in range(5):
        run("INSERT INTO stored.static (k, c, s, v) VALUES (?, ?, ?, ?)", 1, c, f"s{c}", f"v{c}")
    session.execute("INSERT INTO stored.static (k, s) VALUES (2, 'alone')")
    session.execute("INSERT INTO stored.stamped (k, v) VALUES (1, 'old') USING TIMESTAMP 1")
    session.execute("INSERT INTO stored.stamped (k, v) VALUES (2, 'future') USING TIMESTAMP 253402300799000000",
                    custom_payload={"coterie.any-timestamp": b""})
    for k in range(2000):
        run("INSERT INTO stored.many (k, v) VALUES (?, ?)", k, "v" * (k % 50))
    run('INSERT INTO stored."MixedCase" ("The Key", "select") VALUES (?, ?)', "it's; a -- key", 1)
    session.execute("INSERT INTO stored.server_stamped (k, v) VALUES (1, 'by the server')")
    session.execute("INSERT INTO stored.short (k, v) VALUES (1, 'lives ten years')")
    session.execute("BEGIN BATCH INSERT INTO stored.many (k, v) VALUES (100000, 'batch');"
                    " INSERT INTO stored.cart (user, items) VALUES ('cat', {'fish': 1}); APPLY BATCH")


def fill_indexed(session, run):
    for k in range(100):
        run("INSERT INTO stored.indexed (k, v, tags) VALUES (?, ?, ?)", k, "abc"[k % 3], {"odd" if k % 2 else "even"})
    session.execute("UPDATE stored.indexed SET v = 'a' WHERE k = 1")
    session.execute("DELETE FROM stored.indexed WHERE k = 4")


def fill_roles(session, run):
    for statement in (
        "CREATE ROLE staff",
        "CREATE ROLE \"Ann's\" WITH PASSWORD = 'one' AND LOGIN = true AND OPTIONS = {'requests_per_second': 1000, 'requests_in_flight': 64}",
        "CREATE ROLE boss WITH SUPERUSER = true AND LOGIN = true AND OPTIONS = {'requests_per_second': 5}",
        "CREATE ROLE gone WITH PASSWORD = 'two' AND LOGIN = true",
        "GRANT staff TO \"Ann's\"",
        "GRANT gone TO staff",
        "GRANT SELECT ON KEYSPACE stored TO staff",
        "GRANT ALL ON TABLE stored.many TO \"Ann's\"",
        "REVOKE DROP ON TABLE stored.many FROM \"Ann's\"",
        "GRANT MODIFY ON TABLE stored.dropped TO staff",
        "GRANT DESCRIBE ON ALL ROLES TO staff",
        "GRANT ALTER ON ROLE staff TO \"Ann's\"",
        "GRANT CREATE ON ALL KEYSPACES TO gone",
        "ALTER ROLE boss WITH SUPERUSER = false AND OPTIONS = {}",
        "DROP ROLE gone",
    ):
        session.execute(statement)


def fill_what_goes(session, run):
    for c in range(40):
        run("INSERT INTO stored.deleted (k, c, v) VALUES (?, ?, ?)", c % 4, c, "x")
    for where in ("k = 0", "k = 1 AND c > 10 AND c < 30", "k = 2 AND c = 2", "k = 2 AND c IN (6, 10)"):
        session.execute(f"DELETE FROM stored.deleted WHERE {where}")
    session.execute("DELETE v FROM stored.deleted WHERE k = 3 AND c = 3")
    for v in range(200):
        run("INSERT INTO stored.overwritten (k, v, w) VALUES (?, ?, ?)", v % 2, v, -v)
    session.execute("DELETE w FROM stored.overwritten WHERE k = 1")
    for c in range(10):
        run("INSERT INTO stored.altered (k, c, gone, kept) VALUES (1, ?, 'gone', 'kept')", c)
    session.execute("ALTER TABLE stored.altered DROP gone")
    session.execute("ALTER TABLE stored.altered ADD added int")
    session.execute("ALTER TABLE stored.altered RENAME c TO renamed")
    session.execute("UPDATE stored.altered SET added = 5 WHERE k = 1 AND renamed = 5")
    session.execute("DROP TABLE stored.dropped")
    session.execute("INSERT INTO stored.truncated (k, v) VALUES (1, 'gone')")
    session.execute("TRUNCATE stored.truncated")


def fill_counters(session, run):
    for day in range(20):
        run("UPDATE stored.visits SET hits = hits + ?, bytes = bytes - ? WHERE page = 'start' AND day = ?", day, 2**40, day % 4)
    session.execute("DELETE FROM stored.visits WHERE page = 'start' AND day = 3")


def fill_conditional(session, run):
    for name in ("ann", "ben", "cat"):
        for owner in (1, 2):
            run("INSERT INTO stored.claimed (name, owner, version) VALUES (?, ?, 0) IF NOT EXISTS", name, f"owner {owner}")
    for version in range(10):
        run("UPDATE stored.claimed SET version = ? WHERE name = 'ann' IF version = ?", version + 1, version)
    session.execute("DELETE FROM stored.claimed WHERE name = 'cat' IF version = 0")


def fill_leader_based(session, run):
    for name in ("a", "b", "c"):
        run("INSERT INTO agreed.account (id, balance, owner) VALUES (?, ?, ?) IF NOT EXISTS", name, 100, name * 3)
    run("UPDATE agreed.account SET balance = ? WHERE id = ? IF balance = ?", 50, "a", 100)
    run("UPDATE agreed.account SET balance = ? WHERE id = ? IF balance = ?", 0, "b", 7)
    for n in range(20):
        run("INSERT INTO agreed.log (k, n, v) VALUES (?, ?, ?)", "a", n, f"entry {n}")
    session.execute("DELETE FROM agreed.log WHERE k = 'a' AND n < 5")


def fill_limited(session, run):
    for k in range(3):
        run("INSERT INTO stored.limited (k, v) VALUES (?, ?)", k, "lives ten years at most")
    session.execute("DELETE FROM stored.limited WHERE k = 1")
    session.execute(SimpleStatement("UPDATE stored.limited SET v = 'changed at LOCAL_SERIAL' WHERE k = 2 IF EXISTS",
                                    serial_consistency_level=ConsistencyLevel.LOCAL_SERIAL))


def fill_late(session):
    """For while a node is down: the others keep it as hints."""
    for k in range(50):
        session.execute(f"INSERT INTO stored.late (k, v) VALUES ({k}, 'while one node was down')")
    session.execute("DELETE FROM stored.late WHERE k = 49")


def answers(session, questions=QUESTIONS):
    found = {}
    for question in questions:
        statement = SimpleStatement(question, consistency_level=ConsistencyLevel.QUORUM, fetch_size=100)
        rows = [[plain(value) for value in row] for row in session.execute(statement)]

        # Partitions come in the order of their tokens, which says nothing to who reads the file.
        found[question] = rows if "WHERE" in question else sorted(rows, key=repr)
    return found


def plain(value):
    """As JSON has it, whatever type the driver made of it."""
    if hasattr(value, "items"):
        return sorted([plain(key), plain(one)] for key, one in value.items())
    if isinstance(value, (set, frozenset)) or type(value).__name__ == "SortedSet":
        return sorted((plain(one) for one in value), key=repr)
    if isinstance(value, (list, tuple)):
        return [plain(one) for one in value]
    return value if value is None or isinstance(value, (bool, int, str)) else repr(value)
