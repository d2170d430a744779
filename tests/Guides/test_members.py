"""The procedures that change the members or the number of copies."""

import json
import shutil

import pytest
import shop
from machines import start, stop, until
from shop import NO_REPAIRS, ORDERS, RARE_REPAIRS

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
    one.type(page.step("--can-stop NODE").replace("NODE", "10.0.0.2"), status=1)


@pytest.mark.follows("guide/operate/add-node.md")
def test_adding_a_node(site, page):
    first = site.cluster(3, **RARE_REPAIRS)
    shop.create(first[0])
    new, join = site.machine("10.0.0.4", **RARE_REPAIRS), page.step("--join")
    new.type(join)

    page.says("A new node serves clients once it has its share of the data.")
    new.wait_until_ready()
    shop.settle(first[0], 4)
    assert shop.ids_without(new, first[1:]) == ORDERS
    assert new.address in first[0].type(page.step("coterie status"))

    page.says("a node that has joined restarts with the same command")
    new.stop()
    new.type(join)
    new.wait_until_ready()

    unwanted = site.machine("10.0.0.5")
    unwanted.type(join.replace("10.0.0.4", "10.0.0.5"))
    until("the node is a member", lambda: len(new.members()) == 5)
    assert "The node has left" in unwanted.type(page.step("coterie leave"))
    page.says("The node exits with 0, or with 78 if it had no share of the data yet.")
    assert unwanted.wait_for_exit() in (0, 78)

    page.says("New nodes do not add copies.")
    shop.settle(new, 4)
    shop.lose(first[:1], first[1], first[2], new)
    assert "Unavailable" in first[0].type("coterie cql --consistency ONE -e 'SELECT id FROM shop.orders'", status=1)


@pytest.mark.follows("guide/operate/remove-node.md")
def test_removing_a_live_node(site, page):
    one, two, three, four = site.cluster(4, **RARE_REPAIRS)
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
    assert shop.ids_without(one, [two, three]) == ORDERS

    page.says("If a keyspace would have fewer nodes than replicas, the command is refused")
    assert "shop" in one.type("coterie leave", status=1)

    page.says("If you start the node on that data, it says so and exits with code 78.")
    four.begin()
    assert four.wait_for_exit() == 78


@pytest.mark.follows("guide/operate/dead-node.md")
def test_replacing_and_removing_a_dead_node(site, page):
    *three, four = site.cluster(4, **RARE_REPAIRS)
    shop.create(three[0])
    remove = page.step("coterie remove")
    page.says("The command is refused while the node still answers any other node")
    three[0].type(remove + " --yes", status=1)

    shop.lose(three, four)
    new = site.machine("10.0.0.5", **RARE_REPAIRS)
    new.type(page.step("coterie replace"))
    new.wait_until_ready()
    shop.settle(new, 4)
    assert shop.ids_without(new, three[1:]) == ORDERS
    shop.settle(new, 4)

    page.says("The others then rebuild the dead node's copies")
    shop.lose(three, new)
    assert "will be removed for good" in three[0].type(remove.replace("10.0.0.4", "10.0.0.5") + " --yes")
    shop.settle(three[0], 3)
    assert shop.ids_of_sole_survivor(three[0], three[1:]) == ORDERS


@pytest.mark.follows("guide/operate/add-node.md", "Growing a cluster of one machine")
def test_growing_a_cluster_of_one_machine(site, page):
    [first] = site.cluster(1)
    second = site.machine("10.0.0.2", Join=["10.0.0.1:7000"])
    second.begin()
    page.says("a node on another machine waits, and its log and its `coterie status` say what to change")
    until("the log says what to change", lambda: "replace InitialNodes with" in (second.folder / "log").read_text())

    page.says("The join then continues, and no node needs a restart.")
    first.configure(InitialNodes=[], **json.loads("{" + page.block('"Join"') + "}"))
    second.wait_until_ready()
    shop.settle(first, 2)


@pytest.mark.follows("guide/operate/dead-node.md", "Rare cases")
def test_refilling_the_first_node_of_a_cluster_that_grew(site, page):
    [first] = site.cluster(1)
    first.configure(InitialNodes=[], Join=["10.0.0.2:7000"])
    others = [site.machine(f"10.0.0.{number}", Join=["10.0.0.1:7000"]) for number in (2, 3)]
    start(*others)
    shop.settle(first, 3)
    shop.create(first)
    page.says("If it does again, or the cluster grew before 0.14.0, `coterie status` reminds you.")
    first.configure(InitialNodes=["10.0.0.1:7000"], Join=[])
    assert "Join" in first.type("coterie status")

    page.says("Replace that key with `Join` before you start the node with an empty disk")
    shop.lose(others, first)
    shutil.rmtree(first.data)
    first.configure(InitialNodes=[], Join=["10.0.0.2:7000"])
    start(first)
    shop.settle(first, 3)
    assert shop.ids_of_sole_survivor(first, others) == ORDERS


@pytest.mark.follows("guide/operate/conflicts.md")
def test_giving_conflicting_commands(site, page):
    # No range moves without repairs, so each change stays unfinished.
    *three, four = site.cluster(4, **NO_REPAIRS)
    one = three[0]
    shop.create(one)

    def ask_for_copies(count):
        return one.type(f"ALTER KEYSPACE shop WITH replication = {{'class': 'NetworkTopologyStrategy', 'dc1': {count}}}")

    four.type("coterie leave --no-wait")
    page.says("is refused while the node is alive")
    one.type("coterie remove 10.0.0.4:9042 --yes", status=1)
    page.says("is refused if it would leave fewer nodes than copies. The answer names the first node.")
    assert four.address in one.type("coterie leave --no-wait", status=1)
    page.says("is accepted, with a warning that names the node")
    assert four.address in ask_for_copies(4)
    page.says("**`leave --cancel`:** the node stays.")
    assert "is staying" in four.type("coterie leave --cancel")

    page.says("**`leave` of a node that those copies need** is refused.")
    four.type("coterie leave --no-wait", status=1)
    page.says("the last statement wins")
    ask_for_copies(3)

    page.says("**`leave` at the new node:** the node does not join.")
    new = site.machine("10.0.0.5", Join=["10.0.0.1:7000"], **NO_REPAIRS)
    new.begin()
    until("the node is a member", lambda: len(one.members()) == 5 and new.tries("coterie ring"))
    new.type("coterie leave --no-wait")

    page.says("A dead node is removed")
    four.type("coterie leave --no-wait")
    shop.lose(three, four)
    one.type("coterie remove 10.0.0.4:9042 --yes --no-wait")
    page.says("**`leave --cancel`** is refused, because any data that only this node had is already written off.")
    assert "removed for good" in one.type("coterie leave --cancel 10.0.0.4:9042", status=1)

    page.says("No conflict between them loses data, and there is always a way forward.")
    for machine in three:
        machine.configure(**RARE_REPAIRS)
        machine.restart()
    shop.settle(one, 3)
    assert shop.ids_of_sole_survivor(one, three[1:]) == ORDERS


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

    page.skip("coterie take-over", because="test_recovering_from_two_lost_disks_of_three runs it without names")


@pytest.mark.follows("guide/operate/replication.md")
def test_changing_the_replication_factor(site, page):
    one, *others = site.cluster(5, **RARE_REPAIRS)
    shop.create(one)

    page.says("To go from three copies to five")
    alter = page.step("ALTER KEYSPACE")
    one.type(alter)
    shop.settle(one, 5)
    assert shop.ids_without(one, others) == ORDERS

    # This shows that the extra copies are no longer read. The simulator checks that they leave the stores.
    page.says("When you lower the factor, the extra copies are dropped once the remaining ones have their data.")
    one.type(alter.replace("5", "1"))
    shop.settle(one, 5)
    assert shop.ids(one, level="ONE") == ORDERS
    shop.lose([one], *others)
    assert "Unavailable" in one.type("coterie cql --consistency ONE -e 'SELECT id FROM shop.orders'", status=1)


@pytest.mark.follows("guide/operate/replication.md")
def test_raising_the_replication_factor_while_a_node_is_down(site, page):
    one, *others, down = site.cluster(5, **RARE_REPAIRS)
    shop.create(one)
    shop.lose([one, *others], down)

    page.says("It gets its copies when it returns.")
    one.type(page.step("ALTER KEYSPACE"))

    def step_of_the_move():
        return next(node["report"] for node in one.status()["nodes"] if node["report"])["moving"]["step"]

    until("the ranges move", lambda: step_of_the_move() != "None")
    until("the other nodes have their copies", lambda: step_of_the_move() == "None")
    page.says("`coterie status` shows the wait.")
    shop.await_finding(one, "move-stuck")
    later = {max(ORDERS) + number for number in range(1, 21)}
    shop.insert(one, later, level="QUORUM")

    start(down)
    shop.settle(one, 5)
    assert shop.ids_of_sole_survivor(down, [one, *others]) == ORDERS | later


@pytest.mark.follows("guide/operate/replication.md")
def test_leaving_out_a_data_centre(site, page):
    west, east = site.cluster(2, each=lambda number: {"Datacenter": f"dc{number}"})
    shop.create(west, "'dc1': 1, 'dc2': 1")
    read_in_east = "coterie cql --consistency LOCAL_ONE -e 'SELECT id FROM shop.orders'"

    page.says("A statement that leaves one out is refused")
    alter = page.step("ALTER KEYSPACE")
    assert "leaves out dc2" in west.type(alter.replace("5", "1"), status=1)
    assert west.rows("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'shop'", "ONE")[0]["replication"]["dc2"] == "1"
    east.type(read_in_east)

    page.says("the factor 0 removes its copies")
    west.type(alter.replace("5", "1, 'dc2': 0"))
    shop.settle(west, 2)
    assert "Unavailable" in east.type(read_in_east, status=1)
    assert shop.ids_of_sole_survivor(west, [east]) == ORDERS


@pytest.mark.follows("guide/operate/move-node.md", "Moving a node to another rack")
def test_moving_a_node_to_another_rack(site, page):
    *three, four = site.cluster(4, each=lambda number: {"Rack": "a" if number < 3 else "b"}, **RARE_REPAIRS)
    shop.create(four)

    page.says("Stop the node, change `Rack`, and start it.")
    four.configure(Rack="c")
    four.restart()
    until("the node is in its new rack", lambda: "c" in [member["rack"] for member in three[0].members()])
    shop.settle(four, 4)

    # As the only node of one of three racks, it has a copy of every row.
    page.says("Some rows have to move to keep copies in different racks")
    assert shop.ids_of_sole_survivor(four, three) == ORDERS


@pytest.mark.follows("guide/operate/move-node.md", "Moving a node to another data centre")
def test_moving_a_node_to_another_data_centre(site, page):
    one, two = site.cluster(2, **RARE_REPAIRS)
    shop.create(one, "'dc1': 1")

    page.says("A node cannot take its data to another data centre.")
    two.stop()
    two.configure(Datacenter="dc2")
    two.begin()
    assert two.wait_for_exit() == 78
    two.configure(Datacenter="dc1")
    start(two)

    page.says("It must [leave](remove-node.md), and join there with an empty data directory.")
    two.type("coterie leave")
    two.wait_for_exit()
    shutil.rmtree(two.data)
    two.configure(Datacenter="dc2", InitialNodes=[], Join=["10.0.0.1:7000"])
    start(two)
    shop.settle(one, 2)
    assert sorted(member["datacenter"] for member in one.members()) == ["dc1", "dc2"]
    assert shop.ids_of_sole_survivor(one, [two]) == ORDERS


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


@pytest.mark.follows("configuration/addresses.md", "Changing addresses")
def test_changing_the_addresses_of_a_whole_cluster(site, page):
    machines = site.cluster(3)
    shop.create(machines[0])
    stop(*machines)

    page.says("`InitialNodes` must then list the new addresses on every node")
    addresses = [f"10.0.1.{number}" for number in (1, 2, 3)]
    moved = [site.machine(address, InitialNodes=[f"{one}:7000" for one in addresses]) for address in addresses]
    for old, new in zip(machines, moved):
        shutil.move(old.data, new.data)
    start(*moved)
    shop.settle(moved[0], 3)
    assert shop.ids(moved[0]) == ORDERS
