"""The README's tour, and the other commands that a developer needs. Prints results as tests/results.sh describes.

usage: tour.py LABEL PROGRAM, in an empty directory and a network namespace of its own
"""

import json
import os
import re
import sys
import time
import traceback
from pathlib import Path
from unittest import SkipTest

from system import PATIENCE_SECONDS, System, Terminal, answers, fetch, until

CONSOLE = "http://127.0.0.1:9080"
NODE2 = Path(".coterie/dev/node2")


def address_of_node2(section):
    return json.loads((NODE2 / "coterie.json").read_text())[section]["Address"]


def node2_is_ready():
    return answers(f"http://{address_of_node2('Admin')}/readyz")


def stop(process):
    process.stdin.close()
    assert process.wait(PATIENCE_SECONDS) == 0


class Tour:
    """Each public method is a step. They run in this order."""

    def __init__(self, system):
        self.system = system
        self.run = system.run

    def _cql(self, statements, *options, level="QUORUM", status=0):
        return self.run("cql", "--consistency", level, *options, "-e", statements, status=status)

    def _lab(self, action):
        token = re.search('coterie-token" content="([^"]*)', fetch(f"{CONSOLE}/lab"))[1]
        fetch(f"{CONSOLE}/api/lab/nodes/node2/{action}", "POST", {"X-Coterie-Token": token})

    def _until_alive(self, count):
        def alive():
            return sum(node["up"] for node in json.loads(fetch("http://127.0.0.1:9180/api/status"))["nodes"])

        until(f"{count} nodes are alive", lambda: alive() == count)

    def _start_node2(self):
        self.by_hand = self.system.start("node2", "Up: CQL", "start", "--config", str(NODE2 / "coterie.json"))
        until("node2 is ready", node2_is_ready)
        self._until_alive(3)

    def three_nodes_start_and_take_a_write(self):
        self.dev = self.system.start("dev", "console: http", "dev")
        self._cql(
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};"
            "CREATE TABLE shop.cart (id int PRIMARY KEY, v text);"
            "INSERT INTO shop.cart (id, v) VALUES (1, 'tea')"
        )

    def quorum_works_without_a_killed_node_and_all_does_not(self):
        self.system.kill(int((NODE2 / "coterie.pid").read_text()))
        assert "(2 rows)" in self._cql("INSERT INTO shop.cart (id, v) VALUES (2, 'coffee'); SELECT * FROM shop.cart")
        self._until_alive(2)
        assert "3 replicas are required, 2 are alive" in self._cql("SELECT * FROM shop.cart", level="ALL", status=1)

    def the_node_returns_and_reads_the_missed_row(self):
        self._start_node2()
        assert "coffee" in self._cql("SELECT v FROM shop.cart WHERE id = 2", "--contact", address_of_node2("Cql"))
        until("status shows all nodes as ready", lambda: "3 of 3 nodes ready" in self.run("status"))

    def the_shell_reads_and_writes_utf8_in_pipes(self):
        assert "0xc581" in self.run("cql", given="SELECT textAsBlob('Ł') FROM shop.cart;")
        assert "Ł" in self._cql("SELECT blobAsText(0xc581) FROM shop.cart")

    def the_shell_completes_and_edits_on_a_terminal(self):
        terminal = Terminal([*self.system.command, "cql", "--consistency", "QUORUM"])
        terminal.expect("cql>")
        terminal.type("SELECT v, textAsBlob('Ł') FROM shop.ca\t")

        # Tab waits only two seconds for the names, and an emulated node can take longer.
        terminal.expect("rt", retype="\t")
        terminal.type(" WHERE id = 1;\r")
        terminal.expect("tea", "0xc581", "cql>")
        terminal.type("\x1b[A\x7f\x7f2;\r")
        terminal.expect("coffee", "cql>")
        terminal.type("\x04")
        assert terminal.process.wait(PATIENCE_SECONDS) == 0

    def repeated_backups_are_pruned_and_restored(self):
        Path("backups").mkdir()
        for drink in ("cocoa", "milk", "juice"):
            self._cql(f"INSERT INTO shop.cart (id, v) VALUES (3, '{drink}')")
            assert "is complete" in self.run("backup", "--to", self.system.path("backups"), "--keep", "2")
        assert len(list(Path("backups").glob("*/*/backup.json"))) == 2 * 3
        self.run("restore", "--from", self.system.path("backups"), "--table", "shop.cart", "--as", "restored")
        assert "juice" in self._cql("SELECT v FROM shop.restored")

    def a_snapshot_is_taken_and_cleared(self):
        self.run("snapshot", "--name", "first")
        assert (NODE2 / "snapshots/first/CURRENT").exists()
        self.run("snapshot", "--clear", "first")
        assert not (NODE2 / "snapshots/first").exists()

    def the_console_pauses_and_resumes_a_node(self):
        self._lab("pause")
        self._until_alive(2)
        self._lab("resume")
        self._until_alive(3)

    def the_console_cuts_a_node_off_and_reconnects_it(self):
        self._lab("cutoff")
        self._until_alive(2)
        self._lab("join")
        self._until_alive(3)

    def the_console_kills_and_starts_a_node(self):
        self._lab("kill")
        self.by_hand.wait(PATIENCE_SECONDS)
        assert "Stopping" not in Path("node2.log").read_text()
        self._lab("start")
        until("node2 is ready", node2_is_ready)

    def lab_failover_runs_beside_the_cluster(self):
        self.run("lab", "failover", "--rounds", "1", "--rate", "5", "--calm", "2", "--down", "2")

    def dev_stops_all_nodes_even_one_started_by_hand(self):
        self._lab("kill")
        self._start_node2()
        stop(self.dev)
        self.by_hand.wait(PATIENCE_SECONDS)
        assert "Stopped" in Path(".coterie/dev/node1/coterie.log").read_text()

    def deleted_snapshots_and_backups_leave_no_table_files(self):
        assert not [*NODE2.glob("snapshots/**/*.sst"), *Path("backups").glob(".deleted-*")]

    def the_shell_connects_with_a_client_certificate(self):
        if self.system.is_wine:
            raise SkipTest("wine 8 can neither create private keys nor import them from PEM")
        for arguments in (["authority"], ["node", "127.0.0.1"], ["user", "ann"]):
            self.run("cert", *arguments)
        settings = {
            "ClusterName": "secure",
            "DataDirectory": self.system.path("secure"),
            "Cql": {"Address": "127.0.0.1:9542", "Tls": "Required", "ClientCertificates": True},
            "Peer": {"Address": "127.0.0.1:7500"},
            "Admin": {"Address": "127.0.0.1:9580"},
            "InitialNodes": ["127.0.0.1:7500"],
            "Tls": {"Certificate": "127.0.0.1.pem", "Key": "127.0.0.1.key", "Authorities": "authority.pem"},
        }
        Path("secure.json").write_text(json.dumps(settings))
        node = self.system.start("secure", "Up: CQL", "start", "--config", "secure.json")
        options = ["--contact", "127.0.0.1:9542", "--authority", "authority.pem", "--certificate", "ann"]
        assert "secure" in self._cql("SELECT cluster_name FROM system.local", *options)
        stop(node)

    def only_its_owner_can_read_a_key_file(self):
        self.run("access-key", "key-file", "secret")

        # Wine maps a user's rights to the bits of both the owner and the group.
        assert Path("secret").stat().st_mode & (0o007 if self.system.is_wine else 0o077) == 0


def main(label, program):
    os.environ.update({f"COTERIE__Timeouts__{name}": "25s" for name in ("Write", "Read", "Range")})
    tour, status = Tour(System(program)), 0
    for name in (name for name in vars(Tour) if not name.startswith("_")):
        began, verdict, reason = time.monotonic(), "passed", ""
        try:
            getattr(tour, name)()
        except SkipTest as skipped:
            verdict, reason = "skipped", f" -- {skipped}"
        except Exception:  # noqa: BLE001
            traceback.print_exc()
            verdict, status = "failed", 1
        print(f"[{verdict}] {time.monotonic() - began:.1f} {label}: {name.replace('_', ' ')}{reason}", flush=True)
        if not hasattr(tour, "dev"):
            break
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
