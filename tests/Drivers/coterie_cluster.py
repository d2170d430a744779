"""The launcher: a cluster of real processes, started by `./coterie dev`, for the tests of both drivers.

Each cluster has a random base address in 127.0.0.0/8, so that it collides neither with another test run nor with a cluster that a user
runs. A node is a process: it can be killed, stopped in the middle of what it does, and started by itself.

As a program it starts a cluster, runs a command with the cluster in its environment, and ends with that command's exit status:

    /usr/bin/python3 coterie_cluster.py node --test node/
"""

import concurrent.futures
import ipaddress
import itertools
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
COTERIE = pathlib.Path(os.environ.get("COTERIE_COMMAND") or ROOT / "coterie")
START_SECONDS = 90
STOP_SECONDS = 30
IS_LONG = os.environ.get("COTERIE_TIER") == "long"

# Every node inherits these, so that no request times out on a busy machine. The drivers wait for 30 s.
# The long tier runs these tests alone, and holds them to the default timeouts.
if not IS_LONG:
    os.environ.update({f"COTERIE__Timeouts__{kind}": "25s" for kind in ("Write", "Read", "Range")})


class Node:
    """One node: its addresses, its directory and, if it was started by itself, its process."""

    def __init__(self, index, directory, program=COTERIE):
        self.index = index
        self.program = program
        self.directory = directory
        self._read_configuration()
        self._process = None
        self._output = None
        self._killed_pids = set()

    def __repr__(self):
        return f"node{self.index} ({self.address}:{self.port})"

    @property
    def pid(self):
        return int((self.directory / "coterie.pid").read_text())

    def kill(self):
        """As the machine would: no farewell, nothing flushed."""
        self.kill_at_once()
        self.wait_for_death()

    def kill_at_once(self):
        self._killed_pids.add(self.pid)
        os.kill(self.pid, signal.SIGKILL)

    def wait_for_death(self):
        if self._process is not None:
            self._process.wait()
            self._process = None
            self._output.close()
        wait_until(lambda: not self.is_serving(), 10, f"{self} has been killed, and still serves")

    def replace(self, program):
        """Stops it, as an operator does, and starts it with another program on the same data."""
        self._end()
        self.program = program
        self.start()

    def configure(self, **settings):
        """The same with other settings."""
        self._end()
        path = self.directory / "coterie.json"
        path.write_text(json.dumps(json.loads(path.read_text()) | settings))
        self._read_configuration()
        self.start()

    def move(self, address):
        """The same at another address, with the same ports."""
        configuration = json.loads((self.directory / "coterie.json").read_text())
        moved = at_address(configuration, address)
        initial = [moved["Peer"]["Address"] if peer == configuration["Peer"]["Address"] else peer for peer in configuration["InitialNodes"]]
        self.configure(**moved, InitialNodes=initial)

    def leave(self):
        """Has others take what it keeps, and waits until its process has ended."""
        self.run("leave")
        wait_until(lambda: not (self.directory / "coterie.pid").exists(), STOP_SECONDS, f"{self} has left, and does not end")
        if self._process is not None:
            assert self._process.wait() == 0, f"{self} has left, and ended with exit status {self._process.returncode}"
            self._process = None
            self._output.close()

    def run(self, *command):
        """A command that asks this node."""
        done = subprocess.run([str(self.program), *command, "--contact", self.admin.removeprefix("http://")], capture_output=True, text=True)
        assert done.returncode == 0, f"coterie {' '.join(command)} at {self}: {done.stdout}{done.stderr}"

    def pause(self):
        """Alive for the kernel, its sockets open, and silent."""
        os.kill(self.pid, signal.SIGSTOP)

    def resume(self):
        os.kill(self.pid, signal.SIGCONT)

    def start(self):
        """Starts it by itself, the way a service does, and waits until it serves."""
        self.begin_start()
        self.wait_for_start()

    def begin_start(self):
        # Beside the directory, which a node that has no data yet wants for itself.
        self._output = open(f"{self.directory}-started.log", "ab")
        self._process = subprocess.Popen(
            [str(self.program), "start", "--config", str(self.directory / "coterie.json")],
            stdin=subprocess.DEVNULL, stdout=self._output, stderr=self._output)

    def wait_for_start(self):
        wait_until(self.is_serving, START_SECONDS, f"{self} was started and does not serve; see {self.directory}")

    def stop(self):
        if self._process is None:
            return
        self._process.send_signal(signal.SIGCONT)
        self._process.terminate()
        try:
            self._process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        self._process = None
        self._output.close()

    def _read_configuration(self):
        configuration = json.loads((self.directory / "coterie.json").read_text())
        self.address, port = configuration["Cql"]["Address"].rsplit(":", 1)
        self.port = int(port)
        self.datacenter = configuration["Datacenter"]
        self.admin = "http://" + configuration["Admin"]["Address"]
        self.dynamodb = "http://" + configuration["DynamoDb"]["Address"] if "DynamoDb" in configuration else None

    def _end(self):
        self._killed_pids.add(self.pid)
        os.kill(self.pid, signal.SIGTERM)
        wait_until(lambda: not (self.directory / "coterie.pid").exists(), STOP_SECONDS, f"{self} does not stop")
        if self._process is not None:
            self._process.wait()
            self._output.close()

    def has_died_by_itself(self):
        try:
            pid = self.pid
        except FileNotFoundError:
            return True  # A node removes it when it ends, unless it is killed.
        if self._process is not None and self._process.poll() is not None:
            return True
        return pid not in self._killed_pids and not pathlib.Path(f"/proc/{pid}").exists()

    def is_serving(self):
        try:
            return self.get("/readyz") == "ready\n"
        except OSError:
            return False

    def sees_all_alive(self):
        return all(node["up"] for node in json.loads(self.get("/api/ring"))["nodes"])

    def get(self, path):
        """What its admin address answers."""
        with urllib.request.urlopen(self.admin + path, timeout=5) as answer:
            return answer.read().decode()


class Cluster:
    def __init__(self, *options, nodes=3, program=COTERIE):
        # The build, if sources have changed, is no part of the start that is waited for.
        subprocess.run([str(program), "--version"], check=True, stdout=subprocess.DEVNULL)
        self.keep_directory = False
        self._numbers = itertools.count(nodes + 1)
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="coterie-drivers-"))
        address = f"127.{random.randint(1, 254)}.{random.randint(0, 254)}.{random.randint(1, 200)}"
        self._log_path = self.directory / "dev.log"
        self._log = open(self._log_path, "wb")
        self._process = subprocess.Popen(
            [str(program), "dev", "--no-console", "--address", address, "--data", str(self.directory), "--fresh", "--nodes", str(nodes), *options],
            stdin=subprocess.DEVNULL, stdout=self._log, stderr=subprocess.STDOUT)
        try:
            wait_until(self._is_ready, START_SECONDS, "the cluster did not become ready")
            self.nodes = [Node(i, self.directory / f"node{i}", program) for i in range(1, nodes + 1)]
            dead = [node for node in self.nodes if node.has_died_by_itself()]
            assert not dead, f"{dead} died at the start"
        except AssertionError:
            self._end_process()
            print(f"{self._log_path.read_text()}\nthe cluster's data and logs are in {self.directory}", file=sys.stderr)
            raise

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        dead = [node for node in self.nodes if node.has_died_by_itself()]
        self.keep_directory |= kind is not None or bool(dead)
        self.stop()
        assert not dead, f"{dead} died, and no test killed them"

    @property
    def contact(self):
        return self.nodes[0].address

    @property
    def port(self):
        return self.nodes[0].port

    def others(self, node):
        return [other for other in self.nodes if other is not node]

    def join(self, count, **settings):
        """Starts more nodes, all at once, and waits until they serve."""
        joining = [self._create_joiner(next(self._numbers), settings) for _ in range(count)]
        self.nodes += joining
        for node in joining:
            node.begin_start()
        for node in joining:
            node.wait_for_start()
        return joining

    def leave(self, nodes):
        """Has them leave, all at once, and waits until they have."""
        with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
            list(pool.map(Node.leave, nodes))
        self.nodes = [node for node in self.nodes if node not in nodes]

    def give_up(self, node):
        """Kills a node that nobody starts again, and waits until the others know."""
        node.kill()
        self.nodes.remove(node)
        wait_until(lambda: not any(other.sees_all_alive() for other in self.nodes), 30, f"{node} has been killed, and is held to be alive")

    def rests(self):
        """No ranges move."""
        return all(json.loads(node.get("/api/status"))["moving"] is None for node in self.nodes)

    def _create_joiner(self, index, settings):
        """As the first node is, at the next free address."""
        configuration = json.loads((self.directory / "node1" / "coterie.json").read_text())
        directory = self.directory / f"node{index}"
        directory.mkdir()
        members = configuration.pop("InitialNodes")
        first = ipaddress.ip_address(configuration["Cql"]["Address"].rsplit(":", 1)[0])
        configuration |= at_address(configuration, first + index - 1) | {"Join": members, "DataDirectory": str(directory), **settings}
        (directory / "coterie.json").write_text(json.dumps(configuration))
        return Node(index, directory, self.nodes[0].program)

    def stop(self):
        """Stops every process; the directory stays if something went wrong, for whoever wants to read the logs."""
        for node in self.nodes:
            node.stop()
        self._end_process()
        if self.keep_directory:
            print(f"{self._log_path.read_text()}\n"
                  f"the cluster's data and logs are in {self.directory}", file=sys.stderr)
        else:
            shutil.rmtree(self.directory, ignore_errors=True)

    def _is_ready(self):
        if self._process.poll() is not None:
            raise AssertionError(f"`coterie dev` ended with exit status {self._process.returncode}")
        return any(line.startswith(b"ready") for line in self._log_path.read_bytes().splitlines())

    def _end_process(self):
        if self._process.poll() is None:
            self._process.terminate()
            try:
                self._process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self._process.kill()
                self._process.wait()
        self._log.close()


def at_address(configuration, address):
    """The parts of a node's configuration that have addresses, with this one and their own ports."""
    return {part: configuration[part] | {"Address": f"{address}:{configuration[part]['Address'].rsplit(':', 1)[1]}"}
            for part in ("Cql", "Peer", "Admin", "DynamoDb") if part in configuration}


def wait_until(condition, seconds, complaint):
    """Returns the first true value of the condition; fails with the complaint if there is none in time."""
    deadline = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError(f"{complaint} (waited {seconds} s)")
        time.sleep(0.02)


def run_with_cluster(command):
    """For the tests in another language: a cluster whose dead nodes are started again, described in the environment."""
    with Cluster("--restart") as cluster:
        described = {"contact": cluster.contact, "port": cluster.port, "nodes": [
            {"address": node.address, "port": node.port, "pidFile": str(node.directory / "coterie.pid"), "admin": node.admin, "dynamodb": node.dynamodb}
            for node in cluster.nodes]}
        return subprocess.call(command, env={**os.environ, "COTERIE_CLUSTER": json.dumps(described)})


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit("usage: coterie_cluster.py COMMAND [ARGUMENT...]")
    sys.exit(run_with_cluster(sys.argv[1:]))
