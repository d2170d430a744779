"""Passwords and TLS with the stock driver, and a running cluster that goes over to them."""

import json
import random
import ssl
import subprocess

import pytest

from cassandra import Unauthorized
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import NoHostAvailable

from coterie_cluster import COTERIE, Node, wait_until
from load import Load

ROOT = PlainTextAuthProvider("root", "a secret")

# Each node takes a step before the first one takes the next.
STEPS = (
    {"Authentication": {"Enabled": True}, "Cql": {"Tls": "Optional"}, "Peer": {"Tls": "Accepted"}},
    {"Peer": {"Tls": "Offered"}},
    {"Cql": {"Tls": "Required", "ClientCertificates": True}, "Peer": {"Tls": "Required"}},
)


class Plain:
    """Three nodes as `coterie start` runs them, without passwords and TLS, and certificates that they do not use yet."""

    def __init__(self, directory, **settings):
        self.directory = directory
        base = f"127.{random.randint(1, 254)}.{random.randint(0, 254)}"
        addresses = [f"{base}.{i}" for i in (1, 2, 3)]
        self.coterie("cert", "authority")
        self.coterie("cert", "user", "ann")
        for address in addresses:
            self.coterie("cert", "node", address)
            (directory / address).mkdir()
            self.write(directory / address, {
                "ClusterName": "secured", "DataDirectory": str(directory / address / "data"), "Cql": {"Address": f"{address}:9042"}, "Peer": {"Address": f"{address}:7000"},
                "Admin": {"Address": f"{address}:9180"}, "Datacenter": "dc1", "InitialNodes": [f"{one}:7000" for one in addresses], "Storage": {"NodesOnMachine": 3},
                "Tls": {"Certificate": str(directory / f"{address}.pem"), "Key": str(directory / f"{address}.key"), "Authorities": str(directory / "authority.pem")}})
            self.change(directory / address, settings)
        self.nodes = [PlainNode(i, directory / address) for i, address in enumerate(addresses, 1)]
        for node in self.nodes:
            node.begin_start()
        for node in self.nodes:
            node.wait_for_start()

    def coterie(self, *arguments, password=None):
        return subprocess.run([str(COTERIE), *arguments], cwd=self.directory, input=password, capture_output=True, text=True, check=True, timeout=60).stdout

    @property
    def addresses(self):
        return [node.address for node in self.nodes]

    def tls(self, certificate=None):
        context = ssl.create_default_context(cafile=self.directory / "authority.pem")
        if certificate:
            context.load_cert_chain(self.directory / f"{certificate}.pem", self.directory / f"{certificate}.key")
        return context

    def take(self, step):
        for node in self.nodes:
            self.change(node.directory, step)
            node.replace(COTERIE)
            wait_until(lambda: all(one.sees_all_alive() for one in self.nodes), 30, "the nodes do not see one another after a restart")

    def stop(self):
        for node in self.nodes:
            node.stop()

    def change(self, directory, step):
        settings = json.loads((directory / "coterie.json").read_text())
        for key, values in step.items():
            settings.setdefault(key, {}).update(values)
        self.write(directory, settings)

    @staticmethod
    def write(directory, settings):
        (directory / "coterie.json").write_text(json.dumps(settings))


class PlainNode(Node):
    """Its data is not where its configuration is."""

    @property
    def pid(self):
        return int((self.directory / "data" / "coterie.pid").read_text())

    def replace(self, program):
        self._process.terminate()
        self._process.wait(30)
        self._output.close()
        self.start()


@pytest.fixture
def plain(tmp_path):
    cluster = Plain(tmp_path)
    yield cluster
    cluster.stop()


@pytest.mark.long
def test_a_running_cluster_goes_over_to_passwords_and_tls_and_no_request_fails(plain, connect):
    plain.coterie("role", "create", "root", "--data", str(plain.nodes[0].directory / "data"), password="a secret\n")
    with Load(plain.addresses, auth_provider=ROOT) as load:
        for step in STEPS[:-1]:
            plain.take(step)
        load.stop()
        load.report("three nodes went over to passwords, and to TLS beside what they spoke")
        load.check_nothing_failed()
        load.session.execute("TRUNCATE load.registers")
    with Load(plain.addresses, auth_provider=ROOT, ssl_context=plain.tls("ann")) as load:
        plain.take(STEPS[-1])
        load.stop()
        load.report("the same with nothing but TLS from then on")
        load.check_nothing_failed()
    who_does_not_show_what_is_asked_for_is_refused(plain, connect)
    a_role_may_do_what_was_granted_to_it(plain, connect)


def test_clients_hear_that_a_node_is_up_where_only_nodes_speak_tls(tmp_path, connect):
    cluster = Plain(tmp_path, Peer={"Tls": "Required"})
    driver = connect(cluster.addresses[0])
    try:
        told = []
        connection = driver.connect().cluster.control_connection._connection
        connection.register_watcher("STATUS_CHANGE", told.append, register_timeout=5)
        cluster.nodes[2].replace(COTERIE)
        wait_until(lambda: {"change_type": "UP", "address": (cluster.addresses[2], 9042)} in told, 30, f"nobody was told: {told}")
    finally:
        driver.shutdown()
        cluster.stop()


def who_does_not_show_what_is_asked_for_is_refused(plain, connect):
    stranger = plain.directory / "stranger"
    stranger.mkdir()
    subprocess.run([str(COTERIE), "cert", "authority"], cwd=stranger, check=True)
    subprocess.run([str(COTERIE), "cert", "user", "eve"], cwd=stranger, check=True)
    foreign = plain.tls()
    foreign.load_cert_chain(stranger / "eve.pem", stranger / "eve.key")
    for shown in ({}, {"auth_provider": ROOT}, {"ssl_context": plain.tls("ann")}, {"auth_provider": ROOT, "ssl_context": plain.tls()},
                  {"auth_provider": ROOT, "ssl_context": foreign}, {"auth_provider": PlainTextAuthProvider("root", "wrong"), "ssl_context": plain.tls("ann")}):
        with pytest.raises(NoHostAvailable):
            connect(plain.addresses[0], connect_timeout=5, **shown).connect()


def a_role_may_do_what_was_granted_to_it(plain, connect):
    root = connect(plain.addresses[0], auth_provider=ROOT, ssl_context=plain.tls("ann")).connect()
    root.execute("CREATE ROLE app WITH PASSWORD = 'of app' AND LOGIN = true")
    root.execute("GRANT SELECT ON KEYSPACE load TO app")
    app = connect(plain.addresses[1], auth_provider=PlainTextAuthProvider("app", "of app"), ssl_context=plain.tls("ann")).connect()
    assert app.execute("SELECT count(*) FROM load.registers").one()[0] > 0
    with pytest.raises(Unauthorized):
        app.execute("INSERT INTO load.registers (id, v) VALUES (-1, 1)")
