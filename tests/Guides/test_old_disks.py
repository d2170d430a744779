"""The procedures for disks that have come back from snapshots."""

import pytest
import shop
from machines import start, stop, until
from shop import NO_REPAIRS, ORDERS, RARE_REPAIRS

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/repair/old-disk.md", "")
def test_an_old_disk_recovers_by_itself(site, page):
    one, *others = site.cluster(3, **RARE_REPAIRS)
    shop.create(one)
    one.stop()
    snapshot = one.copy_volume()
    start(one)
    shop.settle(one, 3)
    shop.insert(one, {100})
    one.restart()

    page.says("Usually you only start the node, and wait.")
    one.stop()
    one.restore_volume(snapshot)
    start(one)
    shop.settle(one, 3)
    page.says("It moves the store to `store.old-<UTC time>`, and recovers as with an empty disk")
    assert len(list(one.data.glob("store.old-*"))) == 1
    assert shop.ids_of_sole_survivor(one, others) == ORDERS | {100}


@pytest.mark.follows("guide/repair/old-disk.md")
def test_choosing_the_data_of_an_old_disk(site, page):
    page.leave("A store that missed a rollback")
    one, two = site.cluster(2, **NO_REPAIRS)
    shop.create(one, "'dc1': 2")
    shop.lose([two], one)
    shop.insert(two, {200}, level="ONE")
    two.stop()
    snapshot = two.copy_volume()

    def return_on_snapshot():
        two.stop()
        two.restore_volume(snapshot)
        two.begin()
        page.says("The node waits for your decision")
        shop.await_finding(one, "old-disk")

    start(one, two)
    shop.settle(one, 2)
    shop.insert(one, {100})
    # A peer records the position of a node's store at the latest when that node starts.
    two.restart()
    return_on_snapshot()

    # A refill needs comparisons. Until now, they would have spread the snapshot's own row.
    for machine in (one, two):
        machine.configure(**RARE_REPAIRS)
    one.stop()
    one.begin()
    page.says("You lose the rows, hints and batches that only this node had, even acknowledged ones.")
    for part in ("systemctl stop", "mv ", "systemctl start"):
        two.type(page.step(part))
    assert shop.ids_without(two, [one]) == ORDERS | {100}

    shop.settle(one, 2)
    return_on_snapshot()
    page.says("Keeping this node's rows too")
    for part in ("systemctl stop", "--AcceptOldDisk"):
        two.type(page.step(part))
    two.wait_until_ready()
    shop.settle(one, 2)
    assert shop.ids(two) == ORDERS | {100, 200}


@pytest.mark.follows("guide/repair/old-disk.md", "Stores that contradict each other")
def test_choosing_between_stores_that_contradict_each_other(site, page):
    machines = site.cluster(3, **RARE_REPAIRS)
    one, two, other = machines
    shop.create(one)
    stop(*machines)
    snapshots = [machine.copy_volume() for machine in (one, two)]
    start(*machines)
    shop.settle(one, 3)
    one.type("CREATE TABLE shop.undone (id int PRIMARY KEY)")
    shop.insert(one, {100})
    stop(*machines)

    page.says("That follows from a rollback that was not recorded.")
    for machine, snapshot in zip((one, two), snapshots):
        machine.restore_volume(snapshot)
    start(one, two)
    one.type("CREATE TABLE shop.kept (id int PRIMARY KEY)")
    shop.insert(one, {200}, level="QUORUM")

    page.says("A node that serves goes on, and one that starts waits.")
    other.begin()
    until("the node reports the contradiction", lambda: "its metadata log differs" in (other.folder / "log").read_text())
    assert not other.tries("SELECT id FROM shop.orders")
    assert shop.ids(one, level="QUORUM") == ORDERS | {200}

    page.says("Stop the others, and move their stores away.")
    other.stop()
    other.type("mv store store.given-up", folder=other.data)
    start(other)
    shop.settle(one, 3)
    assert shop.ids_of_sole_survivor(other, [one, two]) == ORDERS | {200}
