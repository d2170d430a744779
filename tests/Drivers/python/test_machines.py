"""Machines with two nodes each: how many nodes each driver uses, and whether status warns of one that cannot use them all."""

import contextlib
import json
import os
import pathlib
import random
import subprocess

import pytest
from conftest import with_all_pools
from coterie_cluster import COTERIE, START_SECONDS, wait_until

DRIVERS = pathlib.Path(__file__).resolve().parents[1]
PROGRAMS = {"gocql": ["go", "run", "./go/coordinators"], "Node.js": ["node", "node/coordinators.mjs"]}


@contextlib.contextmanager
def running(*command, **options):
    """A process that ends when its input does."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, text=True, cwd=DRIVERS, **options) as process:
        try:
            yield process
        finally:
            process.stdin.close()


def status(host, *options):
    return subprocess.run([COTERIE, "status", "--contact", host, *options], capture_output=True, text=True, check=False)


def warnings(host):
    findings = json.loads(status(host, "--json").stdout)["findings"]
    return " ".join(finding["effect"] for finding in findings if finding["kind"] == "driver-ignores-ports")


@pytest.mark.long
@pytest.mark.parametrize(("apart_by", "used"), [("Port", 2), ("Address", 4)])
def test_gocql_and_the_driver_for_node_js_need_an_address_for_each_node(apart_by, used, connect, tmp_path):
    network = f"127.{random.randint(1, 254)}.{random.randint(0, 254)}"
    hosts = [f"{network}.1", f"{network}.11"]
    with contextlib.ExitStack() as machines:
        for host in hosts:
            machines.enter_context(running(
                COTERIE, "start", "--exit-with-parent", "--ClusterName=machines", f"--DataDirectory={tmp_path / host}", "--Nodes=2",
                f"--NodesApartBy={apart_by}", f"--Cql:Address={host}:9042", f"--Peer:Address={host}:7000", f"--Admin:Address={host}:9180",
                f"--InitialNodes={','.join(f'{one}:7000' for one in hosts)}"))
        wait_until(
            lambda: all(status(host, "--ready", "--machine").returncode == 0 for host in hosts), 2 * START_SECONDS, "not all nodes serve")

        session = connect(hosts[0]).connect()
        wait_until(lambda: len(session.cluster.metadata.all_hosts()) == 4, 60, "the Python driver does not know all nodes")
        with_all_pools(session)
        assert len({session.execute("SELECT host_id FROM system.local").one().host_id for _ in range(20)}) == 4
        assert warnings(hosts[0]) == ""

        environment = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
        for name, program in PROGRAMS.items():
            with running(*program, hosts[0], stdout=subprocess.PIPE, env=environment) as client:
                assert int(client.stdout.readline()) == used, name
                assert (name in warnings(hosts[0])) == (apart_by == "Port")
