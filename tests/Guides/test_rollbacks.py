"""The procedures that return a whole cluster to its snapshots."""

import shutil

import pytest
import shop
from machines import start, stop, until
from shop import ORDERS

pytestmark = pytest.mark.long


def declare(machines, step):
    """Declares the rollback of these machines, and waits until they begin to restart."""
    def stops():
        return [(machine.folder / "log").read_text().count("] Stopping") for machine in machines]

    # The command declares nothing until it reaches all nodes.
    until("the nodes answer", lambda: all(machine.tries("coterie status") for machine in machines))
    before = stops()
    until("the rollback is declared", lambda: machines[0].tries(f"{step} --yes"))
    until("the nodes restart", lambda: all(now > then for now, then in zip(stops(), before)))


def await_rows(machine, rows):
    machine.wait_until_ready()
    shop.settle(machine, 3)
    assert shop.ids(machine) == rows


@pytest.mark.follows("guide/upgrade/roll-back.md")
def test_rolling_back_a_cluster_and_undoing_that(site, page):
    page.leave("From snapshots of volumes")
    machines = site.cluster(3)
    one = machines[0]
    shop.create(one)
    one.type("coterie snapshot --name before-change")
    one.rows("DELETE FROM shop.orders WHERE id = 1; CREATE TABLE shop.later (id int PRIMARY KEY)")
    shop.insert(one, {100})

    def replace_stores(*steps):
        stop(*machines)
        for machine in machines:
            for step in steps:
                machine.type(step, folder=machine.data)
        start(*machines)
        shop.settle(one, 3)
        one.type(page.step("coterie repair"))

    replace_stores(page.step("mv store"), page.step("mv snapshots").replace("before-format-13", "before-change"))
    page.says("**Everything written after the snapshot is lost**, acknowledged or not: rows, deletes and tables.")
    assert shop.ids(one) == ORDERS
    assert not one.tries("SELECT * FROM shop.later")

    page.says("Until clients have written, you can undo the rollback by repeating these steps with that directory.")
    replace_stores("mv store store.undone", "mv store.given-up store")
    declare(machines, page.step("coterie declare-rollback"))
    await_rows(one, ORDERS - {1} | {100})
    one.type("SELECT * FROM shop.later")

    page.skip("coterie declare-rollback", because="it follows a rollback to 0.12.0, and this test has only the present program")


@pytest.mark.follows("guide/upgrade/roll-back.md", "From snapshots of volumes")
@pytest.mark.parametrize("restored", [3, 1], ids=["all", "minority"])
def test_rolling_back_to_snapshots_of_volumes(site, page, restored):
    machines = site.cluster(3)
    one = machines[0]
    shop.create(one)
    stop(*machines)
    snapshots = [machine.copy_volume() for machine in machines[:restored]]
    start(*machines)
    shop.settle(one, 3)
    shop.insert(one, {100})

    stop(*machines)
    for machine, snapshot in zip(machines, snapshots):
        machine.restore_volume(snapshot)
    page.says("If you restore half of the nodes or fewer, **leave the others stopped in step 1**.")
    for machine in machines[:restored]:
        machine.begin()

    step = page.step("coterie declare-rollback")
    if restored == 1:
        page.says("In step 2, name the restored nodes and add `--minority`. Then move the stores of the others away, and start them.")
        until("the node answers", lambda: one.tries("coterie status"))
        assert "--minority" in one.type(f"{step} 10.0.0.1 --yes", status=1)
        step += site.localize(" 10.0.0.1 --minority")
    declare(machines[:restored], step)
    for machine in machines[restored:]:
        shutil.move(machine.data / "store", machine.data / "store.moved")
        machine.begin()

    await_rows(one, ORDERS)
    one.type(page.step("coterie repair"))
    assert shop.ids_of_sole_survivor(machines[2], machines[:2]) == ORDERS


@pytest.mark.follows("guide/repair/old-disk.md", "A store that missed a rollback")
def test_returning_to_the_store_that_missed_a_mistaken_rollback(site, page):
    machines = site.cluster(3)
    one, two, missed = machines
    shop.create(one)
    one.type("coterie snapshot --name mistake")
    shop.insert(one, {100})
    stop(*machines)
    for machine in (one, two):
        machine.type("mv store store.given-up && mv snapshots/mistake store", folder=machine.data)
    start(one, two)

    page.says("Such a node serves nobody")
    missed.begin()
    until("the store is refused", lambda: "has missed a rollback" in (missed.folder / "log").read_text())
    assert not missed.tries("SELECT id FROM shop.orders")

    page.says("Stop all nodes. On the others, put `store.given-up` back, or else move the store away.")
    stop(*machines)
    one.type("mv store store.mistaken && mv store.given-up store", folder=one.data)
    two.type("mv store store.mistaken", folder=two.data)
    start(*machines)
    declare(machines, page.step("coterie declare-rollback"))
    await_rows(missed, ORDERS | {100})
    assert shop.ids_of_sole_survivor(two, [one, missed]) == ORDERS | {100}


@pytest.mark.follows("guide/upgrade/roll-back.md", "")
def test_rolling_back_while_a_node_lacks_the_snapshot(site, page):
    machines = site.cluster(3)
    *others, lacking = machines
    shop.create(lacking)
    lacking.type("coterie snapshot --name before-change")
    shutil.rmtree(lacking.data / "snapshots")
    shop.insert(lacking, {100})

    page.says("If a node lacks the snapshot, skip the second line of step 3.")
    stop(*machines)
    give_up, restore = page.step("mv store"), page.step("mv snapshots").replace("before-format-13", "before-change")
    lacking.type(give_up, folder=lacking.data)
    for machine in others:
        machine.type(f"{give_up} && {restore}", folder=machine.data)
    start(*machines)
    shop.settle(lacking, 3)
    assert shop.ids_of_sole_survivor(lacking, others) == ORDERS

    for part in ("coterie repair", "coterie declare-rollback"):
        page.skip(part, because="test_rolling_back_a_cluster_and_undoing_that runs it")
