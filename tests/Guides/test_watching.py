"""The commands that ask how a cluster is, or would be with another setting."""

import re

import pytest
import shop
from machines import start, until

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/troubleshooting.md")
def test_finding_an_outage(site, page):
    one, two, three = site.cluster(3)
    shop.create(one)
    shop.settle(one, 3)
    can_stop = page.step("--can-stop")
    until("the node can be stopped", lambda: one.tries(site.localize(can_stop)))
    page.says("10.0.0.2:9042 can be stopped now")
    assert site.localize("10.0.0.2:9042 can be stopped now") in one.type(can_stop)

    page.says("The exit status is 0 for yes, 1 for no, with the reasons, and 64 for an unknown node")
    one.type("coterie status --can-stop 10.0.0.9", status=64)
    shop.lose([one, two], three)
    assert "QUORUM" in one.type(can_stop, status=1)

    shop.lose([one], two)
    status = " ".join(one.type(page.step("--contact")).split())
    for line in ("In shop, writes and reads still work at ONE", "at QUORUM to shop fail: 10.0.0.2:9042 and 10.0.0.3:9042 are down"):
        page.says(line)
        assert site.localize(line) in status

    one.type(page.step("check-config FILE").replace("FILE", "coterie.json"))
    page.skip("reset-floors", because="it links to operate/wrong-clock.md, which has its own test")
    page.skip("coterie repair", because="it needs a Raft member with other rows, as in the simulator's MemberComparisonTests")
    page.skip("feed_leases", because="it needs a feed processor, which is a .NET program")


@pytest.mark.follows("consistency.md")
def test_reading_a_write_while_one_node_is_down(site, page):
    one, two, three = site.cluster(3)
    one.type("coterie cql", answer=page.block("CREATE KEYSPACE"))
    shop.lose([one, two], three)

    page.says("A read then sees every acknowledged write, and one node can be down")
    assert "Oslo" in one.type("coterie cql", answer=page.block("CONSISTENCY QUORUM"))
    start(three)
    shop.lose([two, three], one)
    assert three.rows("SELECT city FROM shop.profiles WHERE id = 'ann'", "QUORUM") == [{"city": "Oslo"}]


@pytest.mark.follows("consistency/node-down.md")
def test_reading_while_two_nodes_are_down(site, page):
    one, two, three = site.cluster(3)
    shop.create(one, table="profiles")
    shop.lose([one], two, three)

    output = one.type("coterie cql", answer=page.block("CONSISTENCY ONE"), status=1)
    assert "(40 rows)" in output and "Unavailable" in output
    page.says("| `Unavailable`, nothing proposed |")
    assert "Unavailable" in one.type("DROP TABLE shop.profiles", status=1)

    start(two, three)
    shop.settle(one, 3)
    assert shop.ids(one, "shop.profiles") == shop.ORDERS


@pytest.mark.follows("configuration/addresses.md")
def test_checking_readiness(site, page):
    one, two, three = site.cluster(3)
    step = page.step("readyz")
    one.type(step)

    page.says("Otherwise it returns 503 with the reason")
    shop.lose([one], two, three)
    until("the node is not ready", lambda: not one.tries(site.localize(step)))
    assert "majority" in one.type("curl --silent http://127.0.0.1:9180/readyz")


@pytest.mark.follows("guide/deploy/partitions.md")
def test_finding_a_read_of_deleted_rows(site, page):
    [one] = site.cluster(1, Authentication={"Enabled": True}, Partitions={"DeletedRows": 10})
    shop.create_root(one)
    shop.create(one, "'dc1': 1")
    one.type("USE shop; " + page.step("CREATE TABLE"))

    partition = "device = 'door' AND day = '2030-01-01'"
    one.type("; ".join(f"DELETE FROM shop.readings WHERE {partition} AND at = {at}" for at in range(20)))
    assert one.rows(f"SELECT * FROM shop.readings WHERE {partition}") == []

    page.says("the node counts the deleted rows that it had to pass")
    assert "door" in one.type(page.step("curl"), answer="a secret\n")


@pytest.mark.follows("metrics.md")
def test_reading_a_metric(site, page):
    [one] = site.cluster(1)
    shop.create_cart(one)
    assert sum(float(line.split()[-1]) for line in one.type(page.step("curl")).splitlines()) >= 3


@pytest.mark.parametrize("_", [
    pytest.param(None, marks=pytest.mark.follows("quorum-mathematics.md"), id="mathematics"),
    pytest.param(None, marks=pytest.mark.follows("guide/console/quorum.md"), id="console")])
def test_calculating_overlapping_quorums(site, page, _):
    assert "N = 3, R = 2 (QUORUM), W = 2 (QUORUM): strong" in site.machine("10.0.0.1").type(page.step("quorum --n"))


@pytest.mark.follows("quorum-mathematics/latency.md")
def test_calculating_stale_reads(site, page):
    output = site.machine("10.0.0.1").type(page.step("quorum --n"))
    page.says("is 0.44 in both")
    assert float(re.search(r"seen at once by ([\d.]+) %", output)[1]) == pytest.approx(44, abs=1)


@pytest.mark.follows("guide/console.md")
def test_opening_the_console_of_a_development_cluster(site, page):
    one = site.machine("10.0.0.1")
    one.type(page.step("coterie dev"))

    page.says("open http://127.0.0.1:9080")
    fetch = site.localize("curl --fail --silent --location http://127.0.0.1:9080")
    until("the console answers", lambda: one.tries(fetch))
    assert "Skip to content" in one.type(fetch)
    one.stop()
