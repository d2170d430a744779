"""The procedures for lost disks, old disks and snapshots."""

import shutil

import pytest
import shop
from machines import start, until
from shop import ORDERS

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/repair.md")
def test_comparing_replicas(site, page):
    one, *_ = site.cluster(3)
    shop.create(one, table="cart")
    assert "0 rows different, nothing sent (dry run)" in one.type(page.step("coterie repair shop"))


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


@pytest.mark.follows("guide/repair/old-disk.md")
def test_choosing_the_data_of_an_old_disk(site, page):
    one, two = site.cluster(2)
    shop.create(one, "'dc1': 2")
    two.stop()
    snapshot = shutil.copytree(two.data, site.folder / "snapshot")

    def return_on_snapshot():
        two.stop()
        shutil.rmtree(two.data)
        shutil.copytree(snapshot, two.data)
        two.begin()
        page.says("The node waits for your decision")
        until("the disk is reported as old", lambda: "old-disk" in [finding["kind"] for finding in one.status()["findings"]])

    start(two)
    shop.settle(one, 2)
    shop.insert(one, {100})
    # A peer records the position of a node's store at the latest when that node starts.
    two.restart()
    return_on_snapshot()
    for part in ("systemctl stop", "--AcceptOldDisk"):
        two.type(page.step(part))
    two.wait_until_ready()
    shop.settle(one, 2)
    assert shop.ids(two) == ORDERS | {100}

    return_on_snapshot()
    for part in ("systemctl stop", "mv ", "systemctl start"):
        two.type(page.step(part))
    assert shop.ids_of_sole_survivor(two, [one]) == ORDERS | {100}


@pytest.mark.follows("guide/upgrade/snapshots.md")
def test_taking_snapshots(site, page):
    machines = site.cluster(2)
    page.says("takes a snapshot on all nodes at once")
    machines[0].type(page.step("--name"))
    assert machines[1].type(page.step("--list")).count("before-change") == 2
    assert all((machine.data / "snapshots" / "before-change").is_dir() for machine in machines)
    machines[0].type(page.step("--clear"))
    assert not any((machine.data / "snapshots" / "before-change").exists() for machine in machines)


@pytest.mark.follows("guide/upgrade/roll-back.md")
def test_rolling_back_a_cluster(site, page):
    machines = site.cluster(3)
    one = machines[0]
    shop.create(one)
    one.type("coterie snapshot --name before-change")
    one.rows("DELETE FROM shop.orders WHERE id = 1; CREATE TABLE shop.later (id int PRIMARY KEY)")
    shop.insert(one, {100})

    steps = [page.step("mv store"), page.step("mv snapshots").replace("before-format-1", "before-change")]
    for machine in machines:
        machine.stop()
    for machine in machines:
        for step in steps:
            machine.type(step, folder=machine.data)
    start(*machines)
    shop.settle(one, 3)
    one.type(page.step("coterie repair"))

    page.says("**Everything written after the snapshot is lost**, acknowledged or not: rows, deletes and tables.")
    assert shop.ids(one) == ORDERS
    assert not one.tries("SELECT * FROM shop.later")
