"""The procedures for several regions."""

import pytest
import shop
from machines import start, until
from shop import ORDERS, RARE_REPAIRS

pytestmark = pytest.mark.long


def in_two_regions(number):
    return {"Datacenter": "dc1" if number <= 3 else "dc2"}


@pytest.mark.follows("guide/regions.md")
def test_keeping_copies_in_each_region(site, page):
    machines = site.cluster(6, each=in_two_regions)
    machines[0].type(page.step("CREATE KEYSPACE"))
    shop.create(machines[0])

    page.says("requests at `LOCAL_ONE`, `LOCAL_QUORUM` and `LOCAL_SERIAL` succeed wherever a local quorum is serving")
    shop.lose(machines[3:], *machines[:3])
    shop.insert(machines[3], {100}, level="LOCAL_QUORUM")
    assert shop.ids(machines[4], level="LOCAL_QUORUM") == ORDERS | {100}


@pytest.mark.follows("guide/regions/add-region.md")
def test_adding_and_retiring_a_region(site, page):
    old = site.cluster(3, **RARE_REPAIRS)
    shop.create(old[0])
    new = [site.machine(f"10.0.0.{number}", Datacenter="dc2", Join=["10.0.0.1:7000"], **RARE_REPAIRS) for number in (4, 5, 6)]
    start(*new)
    old[0].type(page.step("'dc2': 3"))
    shop.settle(old[0], 6)
    assert shop.ids_without(new[0], old + new[1:]) == ORDERS
    shop.settle(old[0], 6)
    assert shop.ids(new[0], level="LOCAL_QUORUM") == shop.ids(old[0], level="LOCAL_QUORUM") == ORDERS

    # Half of the copies are there, so QUORUM needs that region.
    assert "QUORUM" in old[0].type(page.step("--can-stop"), status=1)

    old[0].type(page.step("'dc2': 0"))
    shop.settle(old[0], 6)
    for machine in new:
        machine.type("coterie leave --no-wait")
    shop.settle(old[0], 3)
    assert shop.ids_of_sole_survivor(old[0], old[1:]) == ORDERS


@pytest.mark.follows("guide/regions/lost-region.md")
def test_giving_up_a_lost_region(site, page):
    machines = site.cluster(6, each=in_two_regions)
    one = machines[0]
    shop.create(one, "'dc1': 3, 'dc2': 3")
    shop.create(one, "'dc1': 3, 'dc2': 3", "bank", "accounts", leader=True)
    shop.lose(machines[:3], *machines[3:])

    page.says("It then removes `dc2` from every keyspace, removes its nodes, and restarts Raft groups that have lost their majority.")
    one.type(page.step("coterie take-over") + " --yes")
    shop.settle(one, 3)
    assert "dc2" not in str(one.rows("SELECT replication FROM system_schema.keyspaces", "ONE"))
    assert shop.ids(one) == ORDERS
    until("the leader-based keyspace takes writes", lambda: one.tries("INSERT INTO bank.accounts (id) VALUES (100)"))
    assert shop.ids(one, "bank.accounts", "QUORUM") == ORDERS | {100}


@pytest.mark.follows("guide/regions/backups.md")
def test_backing_up_each_region(site, page):
    def with_address(number):
        backup = {"To": f"s3://backups-{'west' if number == 1 else 'east'}/shop-1", "Scope": "datacenter", "Every": "0s"}
        return {"Datacenter": f"dc{number}", "Backup": backup}

    west, east = site.cluster(2, each=with_address)
    shop.create(west, "'dc1': 1, 'dc2': 1")

    page.says("so that it needs no other region to make them")
    shop.lose([west], east)
    assert "is complete" in west.type("coterie backup")
    start(east)
    shop.settle(west, 2)
    west.type(page.step("coterie restore"))
    assert shop.ids(west, "shop.orders_then") == ORDERS


@pytest.mark.follows("guide/regions/cut-off.md")
def test_routing_clients_to_a_region_without_a_majority(site, page):
    machines = site.cluster(4, each=lambda number: {"Datacenter": "dc1" if number == 1 else "dc2"})
    alone = machines[0]
    shop.create(alone, "'dc1': 1, 'dc2': 3")
    shop.lose([alone], *machines[1:])

    page.says("Plain `/readyz` fails without a majority of all nodes")
    until("the node reports that it has no majority", lambda: not alone.tries(f"curl --fail http://{alone.address}:9180/readyz"))
    alone.type(page.step("majority=local"))

    page.says("Requests at local levels work everywhere")
    shop.insert(alone, {100}, level="LOCAL_QUORUM")
    assert shop.ids(alone, level="LOCAL_QUORUM") == ORDERS | {100}
    page.says("answers `CREATE … IF NOT EXISTS`")
    alone.type("CREATE TABLE IF NOT EXISTS shop.orders (id int PRIMARY KEY)")
    assert "Unavailable" in alone.type("CREATE TABLE shop.returns (id int PRIMARY KEY)", status=1)
