"""The procedures for lost disks and for snapshots."""

import shutil

import pytest
import shop
from machines import start, stop, until
from shop import NO_REPAIRS, ORDERS

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/repair.md")
def test_comparing_replicas(site, page):
    one, two, three = site.cluster(3, **NO_REPAIRS)
    shop.create(one, table="cart")
    dry_run = page.step("coterie repair shop")
    assert " 0 rows different, nothing sent (dry run)" in one.type(dry_run)

    shop.lose([one], three)
    shop.insert(one, {100}, "shop.cart", "QUORUM")
    start(three)
    shop.settle(one, 3)
    page.says("`--dry-run` sends nothing")
    assert " 0 rows different" not in one.type(dry_run)
    shop.lose([three], one, two)
    assert shop.ids(three, "shop.cart", "ONE") == ORDERS

    start(one, two)
    shop.settle(one, 3)
    one.type(dry_run.replace(" --dry-run", ""))
    shop.lose([three], one, two)
    assert shop.ids(three, "shop.cart", "ONE") == ORDERS | {100}


@pytest.mark.follows("guide/repair/lost-disk.md")
def test_refilling_a_lost_disk(site, page):
    one, two, three = site.cluster(3)
    shop.create(one)
    is_ready = page.step("--ready")
    shop.lose([one], two, three)
    shutil.rmtree(two.data)
    three.begin()
    two.begin()
    until("the node is ready", lambda: two.tries(is_ready))
    assert shop.ids_without(two, [one, three]) == ORDERS

    page.says("The command is refused while any node sees that replica alive.")
    accept = page.step("--accept-loss")
    shop.settle(one, 3)
    one.type(accept, status=1)

    page.says("The node waits for *every* other replica")
    shop.lose([one], two, three)
    shutil.rmtree(two.data)
    two.begin()
    until("the node is incomplete", lambda: "incomplete" in one.type("coterie status"))
    assert not two.tries(is_ready)
    assert "gives up" in one.type(accept)
    until("the node is ready", lambda: two.tries(is_ready))
    assert shop.ids_of_sole_survivor(two, [one]) == ORDERS


@pytest.mark.follows("guide/repair/lost-rows.md")
def test_accepting_the_loss_of_the_only_copy(site, page):
    one, _, three = site.cluster(3)
    shop.create(one, copies="'dc1': 1", table="cart")
    shop.lose([one], three)
    shutil.rmtree(three.data)
    three.begin()

    page.says("`coterie status` names the tables and the nodes.")
    until("status reports the loss", lambda: "some rows of shop.cart fail" in one.type("coterie status"))
    assert not one.tries("coterie cql -e 'SELECT id FROM shop.cart'")
    assert "nothing to accept" in one.type("coterie accept-loss --only-warnings --yes")
    assert "- the rows of shop.cart that were only on" in one.type(page.step("coterie accept-loss") + " --yes")

    until("the table is served", lambda: one.tries("coterie cql -e 'SELECT id FROM shop.cart'"))
    assert shop.ids(one, "shop.cart", "ONE") < ORDERS
    shop.insert(one, ORDERS, "shop.cart", "ONE")
    assert shop.ids(one, "shop.cart", "ONE") == ORDERS


@pytest.mark.follows("guide/repair/most-disks.md")
def test_recovering_from_two_lost_disks_of_three(site, page):
    one, two, three = site.cluster(3)
    shop.create(three)
    shop.create(three, keyspace="bank", table="accounts", leader=True)
    until("the survivor has all accounts", lambda: shop.ids(three, "bank.accounts", "ONE") == ORDERS)
    shop.lose([three], one, two)
    for machine in (one, two):
        shutil.rmtree(machine.data)
        machine.begin()

    page.says("`coterie status` then says that Raft groups can elect no leader, and names the tables.")
    until("status advises a takeover", lambda: "take-over" in (said := three.type("coterie status")) and "bank.accounts" in said)
    page.says("All members must be up")
    until("all members answer", lambda: all(node["report"] for node in three.status()["nodes"]))
    assert "bank.accounts" in three.type(page.step("coterie take-over") + " --yes")

    shop.settle(three, 3)
    shop.insert(one, {100}, "bank.accounts", "QUORUM")
    assert shop.ids(one, "bank.accounts", "QUORUM") == ORDERS | {100}
    assert shop.ids_of_sole_survivor(one, [two, three]) == ORDERS


@pytest.mark.follows("guide/repair/most-disks.md", "2. Start the nodes with empty data directories")
def test_emptying_all_initial_nodes_while_the_survivor_is_away(site, page):
    first = site.cluster(2)
    survivor = site.machine("10.0.0.3", Join=["10.0.0.1:7000"])
    start(survivor)
    shop.settle(survivor, 3)
    shop.create(survivor)
    for machine in (survivor, *first):
        machine.kill()

    page.says("rename `InitialNodes` to `Join`, and add a surviving node")
    for machine in first:
        shutil.rmtree(machine.data)
        machine.configure(InitialNodes=[], Join=["10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000"])
        machine.begin()
    until("the emptied node waits", lambda: f"waiting for {survivor.address}:7000" in (first[0].folder / "log").read_text())
    assert not first[0].tries("coterie cql -e 'SELECT key FROM system.local'")

    page.says("In leaderless keyspaces, the surviving replica refills the others.")
    survivor.begin()
    for machine in first:
        machine.wait_until_ready()
    shop.settle(survivor, 3)
    assert shop.ids_of_sole_survivor(first[0], [first[1], survivor]) == ORDERS


@pytest.mark.follows("guide/repair/most-disks.md", 'If the log says "No cluster is formed"')
def test_abandoning_the_data_of_all_nodes(site, page):
    machines = site.cluster(3)
    shop.create(machines[0])
    stop(*machines)
    for machine in machines:
        shutil.rmtree(machine.data / "store")
        machine.begin()
    until("no cluster is formed", lambda: "No cluster is formed" in (machines[0].folder / "log").read_text())

    page.says("To abandon the old data, start each node that the message names once")
    for machine in machines:
        machine.stop()
        machine.begin("start", "--config", "coterie.json", page.step("--FormNewCluster"))
    for machine in machines:
        machine.wait_until_ready()
    shop.settle(machines[0], 3)
    assert machines[0].rows("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'shop'", "ONE") == []


@pytest.mark.follows("guide/repair/most-disks.md", 'If the log says "No cluster is formed"')
def test_putting_back_a_store_that_was_set_aside(site, page):
    machines = site.cluster(3)
    one, *others = machines
    shop.create(one)
    stop(*machines)
    for machine in machines:
        (machine.data / "store").rename(machine.data / "store.corrupt-1")
        machine.begin()

    page.says("A new cluster never replaces the old one automatically")
    until("no cluster is formed", lambda: "No cluster is formed" in (one.folder / "log").read_text())

    page.says("Delete the new `store` and rename the old one in its place. The other nodes recover from it.")
    one.stop()
    shutil.rmtree(one.data / "store")
    (one.data / "store.corrupt-1").rename(one.data / "store")
    one.begin()
    for machine in machines:
        machine.wait_until_ready()
    shop.settle(one, 3)
    assert shop.ids_of_sole_survivor(others[0], [one, others[1]]) == ORDERS


@pytest.mark.follows("guide/upgrade/snapshots.md")
def test_taking_snapshots(site, page):
    machines = site.cluster(2)
    page.says("takes a snapshot on all nodes at once")
    machines[0].type(page.step("--name"))
    assert machines[1].type(page.step("--list")).count("before-change") == 2
    assert all((machine.data / "snapshots" / "before-change").is_dir() for machine in machines)
    machines[0].type(page.step("--clear"))
    assert not any((machine.data / "snapshots" / "before-change").exists() for machine in machines)
