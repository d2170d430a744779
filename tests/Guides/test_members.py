"""The procedures that change the members or the number of copies."""

import shutil

import pytest
import shop
from machines import start, until
from shop import ORDERS

pytestmark = pytest.mark.long


@pytest.mark.follows("guide/operate.md")
def test_restarting_a_node(site, page):
    one, two, three = site.cluster(3)
    shop.create(one)
    restart = page.step("--can-stop")
    until("the node can be stopped", lambda: one.tries("coterie status --can-stop"))
    one.type(restart)
    assert shop.ids(one, level="QUORUM") == ORDERS

    page.says("The check exits with 1 if stopping the node [is not safe]")
    shop.lose([one, two], three)
    one.type(restart.split(" && ")[0], status=1)


@pytest.mark.follows("guide/operate/add-node.md")
def test_adding_a_node(site, page):
    first = site.cluster(3)
    shop.create(first[0])
    new, join = site.machine("10.0.0.4"), page.step("--join")
    new.type(join)

    page.says("A new node serves clients once it has its share of the data.")
    new.wait_until_ready()
    assert shop.ids(new) == ORDERS
    shop.settle(first[0], 4)
    assert new.address in first[0].type(page.step("coterie status"))

    page.says("a node that has joined restarts with the same command")
    new.stop()
    new.type(join)
    new.wait_until_ready()

    page.says("New nodes do not add copies.")
    shop.settle(new, 4)
    shop.lose(first[:1], first[1], first[2], new)
    assert "Unavailable" in first[0].type("coterie cql --consistency ONE -e 'SELECT id FROM shop.orders'", status=1)


@pytest.mark.follows("guide/operate/remove-node.md")
def test_removing_a_live_node(site, page):
    one, *_, four = site.cluster(4)
    shop.create(one)
    leave = page.step("coterie leave --contact")

    page.says("With `--no-wait` the command returns at once.")
    one.type(f"{leave} --no-wait")
    assert "is staying" in one.type(page.step("--cancel"))
    shop.settle(one, 4)

    page.says("The node's process exits with code 0")
    assert "The node has left" in one.type(leave)
    assert four.wait_for_exit() == 0
    shop.settle(one, 3)
    assert shop.ids(one) == ORDERS

    page.says("If a keyspace would have fewer nodes than replicas, the command is refused")
    assert "shop" in one.type("coterie leave", status=1)

    page.says("If you start the node on that data, it says so and exits with code 78.")
    four.begin()
    assert four.wait_for_exit() == 78


@pytest.mark.follows("guide/operate/dead-node.md")
def test_replacing_and_removing_a_dead_node(site, page):
    *three, four = site.cluster(4)
    shop.create(three[0])
    remove = page.step("coterie remove")
    page.says("The command is refused while the node still answers any other node")
    three[0].type(remove + " --yes", status=1)

    shop.lose(three, four)
    new = site.machine("10.0.0.5")
    new.type(page.step("coterie replace"))
    new.wait_until_ready()
    shop.settle(new, 4)
    assert shop.ids(new) == ORDERS

    page.says("The others then rebuild the dead node's copies")
    shop.lose(three, new)
    assert "will be removed for good" in three[0].type(remove.replace("10.0.0.4", "10.0.0.5") + " --yes")
    shop.settle(three[0], 3)
    assert shop.ids_of_sole_survivor(three[0], three[1:]) == ORDERS


@pytest.mark.follows("guide/operate/lost-majority.md")
def test_recovering_from_a_lost_majority(site, page):
    *dead, four, five = site.cluster(5)
    shop.create(four, "'dc1': 4")
    shop.lose([four, five], *dead)

    page.says("every metadata change is refused")
    assert "majority" in four.type(page.step("coterie remove") + " --yes", status=1)

    assert "removed for good" in five.type(page.step("coterie take-over 10") + " --yes")
    until("the schema can change", lambda: four.tries("CREATE TABLE IF NOT EXISTS shop.later (id int PRIMARY KEY)"))

    page.says("In leaderless keyspaces, `QUORUM` works again once there are enough.")
    start(site.machine("10.0.0.6", Join=["10.0.0.4:7000"]))
    shop.settle(four, 3)
    assert shop.ids(four, level="QUORUM") == ORDERS


@pytest.mark.follows("guide/operate/replication.md")
def test_changing_the_replication_factor(site, page):
    one, *others = site.cluster(5)
    shop.create(one)

    page.says("To go from three copies to five")
    one.type(page.step("ALTER KEYSPACE"))
    shop.settle(one, 5)
    assert shop.ids_of_sole_survivor(one, others) == ORDERS


@pytest.mark.follows("guide/operate/move-node.md")
def test_changing_the_address_of_a_node(site, page):
    one, two, three = site.cluster(3)
    shop.create(one)
    three.stop()
    moved = site.machine("10.0.0.9", InitialNodes=["10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.9:7000"])
    shutil.move(three.data, moved.data)
    start(moved)

    page.says("Other nodes and drivers learn the new addresses automatically.")
    shop.settle(one, 3)
    assert f"{moved.address}:9042" in [member["cqlAddress"] for member in two.members()]
    assert shop.ids_of_sole_survivor(moved, [one, two]) == ORDERS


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
    assert shop.ids(new) == ORDERS
