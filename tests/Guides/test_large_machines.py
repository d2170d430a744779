"""The procedures for machines with several nodes."""

import shutil

import pytest
import shop
from machines import start, until
from shop import ORDERS, RARE_REPAIRS

pytestmark = pytest.mark.long


def with_two_nodes_on_the_first(site, **settings):
    machines = site.cluster(3, each=lambda number: {"Nodes": 2 if number == 1 else 1}, **settings)
    shop.settle(machines[0], 4)
    shop.create(machines[0])
    return machines


@pytest.mark.follows("guide/large-machines/operate.md")
def test_operating_a_machine_with_several_nodes(site, page):
    one, two, three = site.cluster(3, each=lambda number: {"Nodes": 4 if number == 1 else 2})
    shop.settle(one, 8)
    shop.create(one)
    until("the machine can be stopped", lambda: two.tries("coterie status --can-stop"))
    two.type(page.step("systemctl restart"))

    page.says("If `Nodes` is lowered while a directory still belongs to a member, the service refuses to start")
    one.configure(Nodes=3)
    assert "node4 belongs to a member" in one.type("coterie check-config coterie.json", status=78)
    one.type(page.step("coterie leave"))
    until("the configuration is valid", lambda: one.tries("coterie check-config coterie.json"))
    shop.settle(one, 7)

    shop.lose([one, two], three)
    new = site.machine("10.0.0.4", Nodes=2)
    names = {"DEAD1,DEAD2,…": "10.0.0.3:9042,10.0.0.3:9043", "FILE": "coterie.json", "PEER": "10.0.0.1:7000"}
    new.type(" ".join(names.get(word, word) for word in page.step("coterie replace").split()))
    new.wait_until_ready()
    shop.settle(one, 7)
    assert shop.ids_of_sole_survivor(new, [one, two]) == ORDERS


@pytest.mark.follows("guide/large-machines/operate.md", "Adding nodes")
def test_adding_nodes_to_a_machine(site, page):
    one, *others = site.cluster(3, **RARE_REPAIRS)
    shop.create(one)

    page.says("Raise `Nodes` and restart, one machine at a time.")
    one.configure(Nodes=2)
    one.restart()
    shop.settle(one, 4)
    assert shop.ids_of_sole_survivor(one, others) == ORDERS


@pytest.mark.follows("guide/large-machines/operate.md", "Removing nodes")
def test_letting_a_node_that_has_left_join_anew(site, page):
    one, *others = with_two_nodes_on_the_first(site, **RARE_REPAIRS)
    one.type(page.step("coterie leave").replace("9183", "9181"))
    shop.settle(one, 3)

    page.says("To let it join anew, restart with a new `RejoinToken`")
    one.configure(RejoinToken="second")
    one.restart()
    shop.settle(one, 4)
    assert shop.ids_of_sole_survivor(one, others) == ORDERS


@pytest.mark.follows("guide/large-machines/operate.md", "Retiring the machine")
def test_retiring_a_machine(site, page):
    one, two, three = with_two_nodes_on_the_first(site, **RARE_REPAIRS)
    page.says("Make every node leave, the first one last")
    one.type("coterie leave --contact 10.0.0.1:9181")
    shop.settle(one, 3)
    page.says("That is refused if fewer machines than copies would remain.")
    assert "shop" in one.type("coterie leave", status=1)

    new = site.machine("10.0.0.4", Join=["10.0.0.2:7000"], **RARE_REPAIRS)
    start(new)
    shop.settle(one, 4)
    one.type("coterie leave")
    assert one.wait_for_exit() == 0
    shop.settle(new, 3)
    assert shop.ids_of_sole_survivor(new, [two, three]) == ORDERS


@pytest.mark.follows("guide/large-machines/operate.md", "Replacing a disk or the machine")
def test_refilling_all_nodes_of_a_machine(site, page):
    one, *others = with_two_nodes_on_the_first(site, **RARE_REPAIRS)
    shop.lose(others, one)
    shutil.rmtree(one.data)

    page.says("After a lost disk, start the service with the same addresses.")
    start(one)
    shop.settle(one, 4)
    assert shop.ids_of_sole_survivor(one, others) == ORDERS

    page.skip("coterie replace", because="test_operating_a_machine_with_several_nodes runs it")


@pytest.mark.follows("guide/large-machines/operate.md", "Starting the nodes yourself")
def test_starting_a_further_node_of_a_machine_by_hand(site, page):
    shared = {"Storage": {"NodesOnMachine": 2}}
    one, two, three = site.cluster(3, each=lambda number: shared if number == 1 else {}, **RARE_REPAIRS)
    shop.create(one)

    page.says("Give every node but the first `Join`, and `Beside` with the first one's peer address.")
    further = site.machine("10.0.0.4", Join=["10.0.0.1:7000"], Beside="10.0.0.1:7000", **shared, **RARE_REPAIRS)
    start(further)
    shop.settle(one, 4)

    # The two nodes count as one machine, so no row has two of its three copies there.
    shop.lose([two, three], one, further)
    assert shop.ids(two, level="QUORUM") == ORDERS
