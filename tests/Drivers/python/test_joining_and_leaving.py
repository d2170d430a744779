"""A cluster that grows and shrinks, and a keyspace with more copies and fewer, under load."""

import ipaddress
import json

import pytest
from coterie_cluster import Cluster, wait_until
from load import Load


def test_three_nodes_join_and_the_first_three_leave_and_no_request_fails(connect):
    with Cluster() as cluster:
        first = list(cluster.nodes)
        with Load([node.address for node in first]) as load:
            wait_until(lambda: load.requests >= 1000, 60, "no load")
            before = load.take_p99()
            joined = cluster.join(3)
            finds(load.driver, cluster.nodes)
            joining = load.take_p99()
            cluster.leave(first)
            finds(load.driver, joined)
            leaving = load.take_p99()
            load.stop()
            load.report(f"three nodes joined three, and the first three left, p99 {before:.0f} ms before, {joining:.0f} ms while they joined and {leaving:.0f} ms while the others left")
            load.check_nothing_failed()
            for node in joined:
                load.check_everything_acknowledged_is_there(connect(node.address).connect())


@pytest.mark.long
def test_a_leader_based_keyspace_is_spread_over_the_nodes_that_join_and_no_request_fails(connect):
    with Cluster() as cluster, Load([node.address for node in cluster.nodes], consistency="global") as load:
        joined = cluster.join(3)
        wait_until(lambda: all(json.loads(node.get("/api/status"))["groups"] for node in cluster.nodes), 120, "some nodes keep nothing of it")
        load.stop()
        load.report("a leader-based keyspace was spread over six nodes instead of three")
        load.check_nothing_failed()
        load.check_everything_acknowledged_is_there(connect(joined[0].address).connect())


@pytest.mark.long
@pytest.mark.parametrize("consistency", ["eventual", "global"])
def test_a_keyspace_gets_fewer_copies_and_more_and_no_request_fails(connect, consistency):
    with Cluster() as cluster, Load([node.address for node in cluster.nodes], consistency=consistency) as load:
        for copies in (1, 3):
            requests = load.requests
            load.session.execute(f"ALTER KEYSPACE load WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}}")
            wait_until(cluster.rests, 60, f"ranges still move to {copies} copies")
            wait_until(lambda: load.requests >= requests + 200, 60, "no load")
        load.stop()
        load.report(f"one copy instead of three, and three again, consistency = '{consistency}'")
        load.check_nothing_failed()

        # There are three indeed: two are enough.
        cluster.nodes[0].kill()
        load.check_everything_acknowledged_is_there(connect(cluster.nodes[1].address).connect())


@pytest.mark.long
def test_one_dead_node_is_removed_and_another_replaced_and_no_request_fails(connect):
    with Cluster(nodes=4) as cluster, Load([node.address for node in cluster.nodes]) as load:
        removed, replaced = cluster.nodes[2:]
        cluster.give_up(removed)
        cluster.nodes[0].run("remove", removed.address, "--yes")
        finds(load.driver, cluster.nodes)
        cluster.give_up(replaced)
        joined = cluster.join(1, Replace=replaced.address)
        finds(load.driver, cluster.nodes)
        load.stop()
        load.report("of four nodes one was killed and removed, and another killed and replaced")
        load.check_nothing_failed()
        load.check_everything_acknowledged_is_there(connect(joined[0].address).connect())


@pytest.mark.long
def test_a_second_data_centre_gets_copies_and_a_node_goes_to_another_rack_and_no_request_fails(connect):
    with Cluster() as cluster, Load([node.address for node in cluster.nodes]) as load:
        joined = cluster.join(2, Datacenter="new")
        load.session.execute(f"ALTER KEYSPACE load WITH replication = {{'class': 'NetworkTopologyStrategy', '{cluster.nodes[0].datacenter}': 3, 'new': 2}}")
        joined[0].configure(Rack="other")
        wait_until(lambda: any(node["rack"] == "other" for node in json.loads(cluster.nodes[0].get("/api/ring"))["nodes"]), 60, "the node is still in its old rack")
        wait_until(cluster.rests, 60, "ranges still move to the second data centre")
        load.stop()
        load.report("a second data centre got two copies, and one of its nodes went to another rack")
        load.check_nothing_failed()
        load.check_everything_acknowledged_is_there(connect(joined[0].address).connect())


@pytest.mark.long
def test_a_node_starts_again_at_another_address_and_no_request_fails(connect):
    with Cluster() as cluster, Load([node.address for node in cluster.nodes]) as load:
        wait_until(lambda: load.requests >= 200, 60, "no load")
        moved = cluster.nodes[2]
        moved.move(ipaddress.ip_address(moved.address) + 10)
        finds(load.driver, cluster.nodes)
        requests = load.requests
        wait_until(lambda: load.requests >= requests + 200, 60, "no load")
        load.stop()
        load.report("a node started again at another address")
        load.check_nothing_failed()

        # It counts as the replica that it was: without it there would be no quorum now.
        cluster.nodes[0].kill()
        load.check_everything_acknowledged_is_there(connect(moved.address).connect())


def finds(driver, nodes):
    """The driver is told who has come and gone; nobody asks it to look."""
    wait_until(lambda: {host.address for host in driver.metadata.all_hosts()} == {node.address for node in nodes}, 30, f"the driver does not know {nodes} alone")
