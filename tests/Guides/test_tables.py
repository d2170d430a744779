"""The procedures that save tables, bring them back or copy them."""

import datetime
import pathlib
import re
import time

import pytest
import shop
from machines import until
from shop import ORDERS

BUCKET = {"To": "s3://my-backups/shop-1", "Every": "0s"}


def with_orders(site, nodes=1):
    machines = site.cluster(nodes, Backup=BUCKET)
    shop.create(machines[0], f"'dc1': {nodes}")
    return machines


@pytest.mark.follows("guide/operate/undrop.md")
def test_recovering_dropped_tables(site, page):
    [one] = with_orders(site)
    shop.create(one, "'dc1': 1", "bank", "accounts")
    one.type("TRUNCATE shop.orders; DROP KEYSPACE bank")

    kept = one.type(page.step("coterie undrop"))
    assert "shop.orders@" in kept and "bank@" in kept
    one.type(page.step("--as"))
    one.type(page.step("undrop bank"))

    page.says("bring back a table with all its rows")
    assert (shop.ids(one, "shop.orders_before"), shop.ids(one, "bank.accounts"), shop.ids(one)) == (ORDERS, ORDERS, set())

    one.type("DROP KEYSPACE bank")
    one.type(page.step("--forget").replace("NAME", "bank"), answer="yes\n")
    assert "bank@" not in one.type("coterie undrop")


@pytest.mark.long
@pytest.mark.follows("guide/backups.md")
def test_restoring_beside_the_live_table(site, page):
    one, two, three = with_orders(site, 3)
    page.says("backups stay complete while any one node is dead or sick")
    shop.lose([one, two], three)
    assert "is complete" in one.type("coterie backup --name nightly")

    assert "nightly" in one.type(page.step("--list"))
    assert "shop.orders_then: 40 rows" in one.type(page.step("coterie restore"))
    assert shop.ids(one, "shop.orders_then", "QUORUM") == ORDERS


@pytest.mark.long
@pytest.mark.follows("guide/backups/restore.md")
def test_restoring_tables(site, page):
    [one] = with_orders(site)
    one.type("coterie backup --name first")
    between = datetime.datetime.now(datetime.UTC).isoformat()
    shop.insert(one, {100})
    one.type("coterie backup --name second")
    shop.insert(one, {200})

    page.says("`--from ADDRESS` takes the last complete one")
    one.type(page.step("--as orders_then"))
    assert shop.ids(one, "shop.orders_then") == ORDERS | {100}
    one.type("DROP TABLE shop.orders_then")

    page.says("takes the last complete backup that ended before that time, and says which")
    assert "first" in one.type(page.step("--at").replace("2026-12-24T18:00Z", between))
    assert shop.ids(one, "shop.orders_then") == ORDERS

    page.says("**Writes made since the backup are dropped with the old tables.**")
    one.type(page.step("--replace"))
    assert shop.ids(one) == ORDERS | {100}


@pytest.mark.long
@pytest.mark.follows("guide/backups/lost-cluster.md")
def test_recovering_a_lost_cluster(site, page):
    old, _ = site.cluster(2, Backup=BUCKET, Authentication={"Enabled": True})
    shop.create_root(old)
    shop.create(old, "'dc1': 2")
    old.type("CREATE ROLE app WITH PASSWORD = 'for app' AND LOGIN = true; GRANT SELECT ON shop.orders TO app")
    old.type("coterie backup --user root", answer="a secret\n")
    site.close()

    page.says("Start a new cluster of any size")
    [new] = site.cluster(1, first=5, Authentication={"Enabled": True})
    shop.create_root(new)
    new.type(page.step("coterie restore") + " --user root", answer="a secret\n")

    page.says("They log in as before.")
    new.log_in("app", "for app")
    assert shop.ids(new) == ORDERS
    assert "Unauthorized" in new.type("INSERT INTO shop.orders (id) VALUES (100)", status=1)


@pytest.mark.long
@pytest.mark.follows("guide/backups/schedule.md")
def test_making_verifying_and_deleting_a_backup(site, page):
    [one] = with_orders(site)
    one.type(page.step("--name before-migration"))
    one.type(page.step("--verify"))
    assert "before-migration" in one.type("coterie backup --list")

    one.type(page.step("--delete").replace("NAME", "before-migration"))
    assert "before-migration" not in one.type("coterie backup --list")


@pytest.mark.long
@pytest.mark.follows("guide/backups/problems.md")
def test_finding_a_damaged_backup(site, page):
    [one] = with_orders(site)
    one.type("coterie backup --name nightly")
    assert "nightly" in one.type(page.step("coterie status"))

    page.says("reads every object of the last complete backup")
    file = max((site.folder / "backups").rglob("*.sst"), key=lambda file: file.stat().st_size)
    file.unlink()
    assert file.name in one.type(page.step("--verify"), status=1)


@pytest.mark.long
@pytest.mark.follows("guide/migrate/between-clusters.md")
def test_copying_to_another_cluster(site, page):
    [source], [target] = site.cluster(1, "10.0.1", first=5), site.cluster(1, "10.0.2", first=5)
    shop.create(source, "'dc1': 1", leader=True)
    target.type(page.step("coterie migrate"))

    page.says("New keyspaces and tables keep `consistency`")
    assert "consistency = 'global'" in target.type("DESCRIBE KEYSPACE shop")
    assert shop.ids(target, level="QUORUM") == ORDERS


@pytest.mark.long
@pytest.mark.follows("guide/migrate.md")
def test_copying_again_after_later_writes(site, page):
    """The source is a Coterie, which speaks the same protocol as Cassandra."""
    [source], [target] = site.cluster(1, first=5), site.cluster(1, "10.0.1", first=5)
    shop.create(source, "'dc1': 1")
    assert "alike" in target.type(page.step("coterie migrate"))

    source.type("INSERT INTO shop.orders (id) VALUES (100); DELETE FROM shop.orders WHERE id = 0")
    (target.folder / "password.txt").write_text("not asked for")
    page.says("Later runs write only the differences")
    assert "copied: 1 rows written, 1 deleted" in target.type(page.step("--rate"))
    assert shop.ids(target) == ORDERS - {0} | {100}


@pytest.mark.long
@pytest.mark.follows("guide/backups/directories.md")
def test_backing_up_to_another_directory(site, page):
    [one] = with_orders(site)
    one.type(page.step("coterie backup"))

    page.says("you can move, archive or delete each `DIR/NAME`")
    [backup] = pathlib.Path(site.localize("/mnt/backups/manual")).iterdir()
    one.type(f"mv {backup} /mnt/archive")
    one.type("coterie restore --from /mnt/archive --table shop.orders --as orders_then")
    assert shop.ids(one, "shop.orders_then") == ORDERS


@pytest.mark.long
@pytest.mark.follows("guide/operate/wrong-clock.md")
def test_resetting_floors_after_a_wrong_clock(site, page):
    [one] = site.cluster(1, Lab={"Enabled": True}, Repair={"Interval": "1s"})
    shop.create(one, "'dc1': 1")
    admin = f"http://{one.address}:9180"

    def set_clock(days_ahead):
        one.type(f"curl --fail --json '{{\"seconds\": {days_ahead * 86_400}}}' {admin}/lab/clock")

    def is_floor_ahead():
        metrics = one.type(f"curl --silent {admin}/metrics")
        horizons = re.findall(r"^coterie_deletes_horizon_milliseconds.* (\S+)$", metrics, re.MULTILINE)
        return any(float(horizon) > 1000 * (time.time() + 86_400) for horizon in horizons)

    set_clock(days_ahead=30)
    until("the floor is in the future", is_floor_ahead)
    set_clock(days_ahead=0)
    write = "INSERT INTO shop.orders (id) VALUES (100)"
    error = "a wrong clock has moved its floor into the future. Correct all clocks, then run: coterie reset-floors"
    page.says(error)
    assert error in " ".join(one.type(write, status=1).split())

    one.type(page.step("coterie reset-floors"))
    page.says("Writes resume after three seconds, without a restart.")
    until("writes resume", lambda: one.tries(write))
    assert shop.ids(one) == ORDERS | {100}


@pytest.mark.follows("consistency/deletes.md")
def test_choosing_how_expired_rows_are_swept(site, page):
    [one] = with_orders(site)

    def run(statement, status=0):
        return one.type(f"USE shop; {statement}", status=status)

    create = page.step("CREATE TABLE events")
    page.says("gets the option `sweep_expired = 'early'`")
    run(create)
    assert "sweep_expired = 'early'" in run("DESCRIBE TABLE events")

    page.says("Turning the option on later is refused")
    run(f"DROP TABLE events; {create.removesuffix(';')} AND sweep_expired = 'after_grace'")
    turn_on = page.step("sweep_expired = 'early'")
    run(turn_on, status=1)
    run(page.step("gc_grace_seconds = 0"))
    run(turn_on)
    described = run("DESCRIBE TABLE events")
    assert "sweep_expired = 'early'" in described and "gc_grace_seconds = 864000" in described

    page.says("A write with a longer TTL, with none, or with its own `now_in_seconds` is refused.")
    run(page.step("max_ttl"))
    insert = "INSERT INTO readings (device, at, value) VALUES ('a', now(), 1)"
    run(f"{insert} USING TTL 86401", status=1)
    run(f"{insert} USING TTL 0", status=1)
    page.says("The default TTL is `max_ttl`")
    run(insert)
    [row] = one.rows("SELECT ttl(value) AS left FROM shop.readings")
    assert 80000 < row["left"] <= 86400
