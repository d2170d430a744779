"""Clusters that are configured like servers: a file for each node, and logins."""

import json
import os
import pathlib
import random
import secrets
import shutil
import subprocess
import tempfile
import time
from datetime import datetime

from coterie_cluster import COTERIE, Node
from seaweed import BUCKET

PATIENCE = 300


def address(prefix):
    return f"s3://{BUCKET}/{prefix}"


def began(backup):
    return datetime.fromisoformat(backup["began"]).timestamp()


def eventually(condition, what):
    """Returns the condition's first true value. It is polled slowly, since most conditions start a process."""
    deadline = time.monotonic() + PATIENCE
    while not (value := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.5)
    return value


def assert_no_keys(text):
    assert os.environ["AWS_ACCESS_KEY_ID"] not in text
    assert os.environ["AWS_SECRET_ACCESS_KEY"] not in text


class Servers:
    """Leaving its context kills all nodes and deletes their data. All logs and commands' outputs are checked for the bucket's keys."""

    def __init__(self, count, key_file=None, **settings):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="coterie-backups-"))
        self.password_file = self.directory / "password"
        self.password_file.write_text(secrets.token_hex(12))
        network = f"127.{random.randint(1, 254)}.{random.randint(0, 254)}"
        hosts = [f"{network}.{n + 1}" for n in range(count)]
        self.nodes = []
        for index, host in enumerate(hosts, 1):
            home = self.directory / f"node{index}"
            home.mkdir()
            (home / "coterie.json").write_text(json.dumps({
                "ClusterName": "shop", "Datacenter": "dc1", "DataDirectory": str(home), "InitialNodes": [f"{one}:7000" for one in hosts],
                "Cql": {"Address": f"{host}:9042"}, "Peer": {"Address": f"{host}:7000"}, "Admin": {"Address": f"{host}:9180"},
                "Authentication": {"Enabled": True, "FirstRoleName": "root", "FirstRoleFile": str(self.password_file)},
                "Storage": {"NodesOnMachine": count}, "Timeouts": dict.fromkeys(("Write", "Read", "Range"), "25s"),
                **({"DynamoDb": {"Address": f"{host}:8000", "KeyFile": str(key_file)}} if key_file else {}), **settings}))
            self.nodes.append(Node(index, home))

    def __enter__(self):
        try:
            for node in self.nodes:
                node.begin_start()
            for node in self.nodes:
                eventually(node.is_serving, f"the start of {node} in {self.directory}")
            eventually(lambda: self.call("cql", "-e", "LIST ROLES").returncode == 0, "the first role")
        except BaseException:
            for node in self.nodes:
                node.stop()
            raise
        return self

    def __exit__(self, failure, *_):
        for node in self.nodes:
            if not node.has_died_by_itself() and pathlib.Path(f"/proc/{node.pid}").exists():
                node.kill_at_once()
        for node in self.nodes:
            node.stop()
        assert_no_keys(self.logs())
        if failure:
            print(f"the cluster's data and logs are in {self.directory}")
        else:
            shutil.rmtree(self.directory)

    def logs(self):
        return "".join(log.read_text() for log in self.directory.glob("*.log"))

    def call(self, *arguments, node=None, script=""):
        login = ["--contact", (node or self.nodes[0]).address, "--user", "root", "--password-file", self.password_file]

        # Only nodes talk to the bucket.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        done = subprocess.run(
            [COTERIE, *arguments, *login], input=script, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert_no_keys(done.stdout + done.stderr)
        return done

    def run(self, *arguments, **options):
        done = self.call(*arguments, **options)
        assert done.returncode == 0, f"{arguments}: {done.stdout}{done.stderr}"
        return done.stdout

    def refusal(self, *arguments):
        done = self.call(*arguments)
        assert done.returncode != 0, f"{arguments}: {done.stdout}"
        return " ".join((done.stdout + done.stderr).split())

    def cql(self, script):
        return self.run("cql", "--consistency", "ALL", script=script + ";")

    def backups(self, prefix, node=None):
        """The complete ones, newest first."""
        listed = json.loads(self.run("backup", "--to", address(prefix), "--list", "--json", node=node))
        return [backup for backup in listed["backups"] if backup["complete"]]

    def next_backup(self, prefix, node=None):
        """Waits for a complete backup that begins after this call."""
        now = time.time()
        return eventually(lambda: [backup for backup in self.backups(prefix, node) if began(backup) > now], "a scheduled backup")[0]
