"""Machines on loopback addresses, at which the manual's steps are typed.

A step runs as it is written, except that the manual's addresses and paths become those of the test, a bucket becomes a directory, and
systemctl acts on the machine's process. A command without --contact asks the machine's own node, as it does on a real machine.
"""

import json
import os
import pathlib
import random
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable

COTERIE = os.environ.get("COTERIE_COMMAND") or str(pathlib.Path(__file__).resolve().parents[2] / "coterie")
WAIT_SECONDS = 300


def until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"this has not happened within {WAIT_SECONDS} s: {what}"
        time.sleep(0.2)


class Site:
    """All machines of one test."""

    def __init__(self, folder: pathlib.Path):
        self.folder = folder
        self.machines: list[Machine] = []
        self._network = (random.randint(1, 254), random.randint(0, 250))

    def localize(self, text: str) -> str:
        first, second = self._network
        text = re.sub(r"\b(?:10|127)\.0\.(\d)\.(?=\d)", lambda found: f"127.{first}.{second + int(found[1])}.", text)
        return re.sub(r"(?:s3:/|/mnt)(/[\w/-]+)", lambda found: self._directory(found[1]), text)

    def machine(self, address: str, **settings) -> "Machine":
        """A machine with a configuration, whose service has not started. Its address is one of the manual's."""
        self.machines.append(Machine(self, address, settings))
        return self.machines[-1]

    def cluster(self, count: int, network: str = "10.0.0", first: int = 1, each=lambda _: {}, **settings) -> list["Machine"]:
        """Starts machines that form a cluster. each gives further settings for the machine with a number."""
        numbers = range(first, first + count)
        initial = [f"{network}.{number}:7000" for number in numbers]
        machines = [self.machine(f"{network}.{number}", InitialNodes=initial, **settings, **each(number)) for number in numbers]
        start(*machines)
        return machines

    def close(self) -> None:
        for machine in self.machines:
            machine.kill()

    def _directory(self, path: str) -> str:
        directory = self.folder / "backups" / path.lstrip("/")
        directory.mkdir(parents=True, exist_ok=True)
        return str(directory)


def start(*machines: "Machine") -> None:
    for machine in machines:
        machine.begin()
    for machine in machines:
        machine.wait_until_ready()


def stop(*machines: "Machine") -> None:
    for machine in machines:
        machine.stop()


class Machine:
    def __init__(self, site: Site, address: str, settings: dict):
        self.address = site.localize(address)
        self.folder = site.folder / address.replace(".", "-")
        self.data = self.folder / "data"
        self.process: subprocess.Popen | None = None
        self.login: list[str] = []
        self._site = site
        self._settings = {
            "ClusterName": "shop",
            "DataDirectory": str(self.data),
            # Time is not the subject here.
            "Timeouts": {"Write": "25s", "Read": "25s", "Range": "25s"},
            **{part: {"Address": f"{address}:{port}"} for part, port in (("Cql", 9042), ("Peer", 7000), ("Admin", 9180))},
        }
        self.folder.mkdir()
        self.configure(**settings)

    def configure(self, **settings) -> None:
        self._settings |= settings
        (self.folder / "coterie.json").write_text(self._site.localize(json.dumps(self._settings)).replace("/etc/coterie", str(self.folder)))

    def type(self, step: str, answer: str = "", status: int = 0, folder: pathlib.Path | None = None) -> str:
        """Runs a step, checks its exit status, and returns its output. A step that runs a node returns once that has been started."""
        output = ""
        for command in self._site.localize(step).split(" && "):
            command = command.replace("/etc/coterie", str(self.folder)).replace("/var/lib/coterie", str(self.data))
            match shlex.split(command.removeprefix("sudo -u coterie "), comments=True):
                case ["systemctl", action, "coterie"]:
                    {"stop": self.stop, "start": lambda: start(self), "restart": self.restart}[action]()
                case ["coterie", "start" | "replace", *_] as words:
                    self.begin(*words[1:])
                case [*variables, "coterie" | "./coterie", "dev"]:
                    self.begin("dev", "--address", self.address, variables=dict(one.split("=") for one in variables))
                case words:
                    done = self._run(command, words, answer, folder or self.folder)
                    output += done.stdout
                    assert done.returncode == status, f"{command}\n{output}"
        return output

    def tries(self, command: str, answer: str = "") -> bool:
        return self._run(command, shlex.split(command), answer, self.folder).returncode == 0

    def log_in(self, role: str, password: str) -> None:
        """Later statements run as this role."""
        (self.folder / "password").write_text(password)
        self.login = ["--user", role, "--password-file", str(self.folder / "password")]

    def rows(self, query: str, level: str = "ALL") -> list[dict]:
        output = self.type(f"coterie cql --json --consistency {level} -e {shlex.quote(query)}")
        return [json.loads(line) for line in output.splitlines() if line.startswith("{")]

    def status(self) -> dict:
        return json.loads(self.type("coterie status --json"))

    def members(self) -> list[dict]:
        return json.loads(self.type("coterie ring --json"))["nodes"]

    def begin(self, *arguments: str, variables: dict[str, str] | None = None) -> None:
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen(
                [COTERIE, *(arguments or ("start", "--config", "coterie.json")), "--exit-with-parent"],
                cwd=self.folder, env=os.environ | (variables or {}), stdin=subprocess.PIPE, stdout=log, stderr=log)

    def wait_until_ready(self) -> None:
        def is_ready() -> bool:
            assert self.process.poll() is None, f"the node has ended:\n{(self.folder / 'log').read_text()}"
            return self.tries("coterie status --ready --machine")

        until(f"{self.address} is ready", is_ready)

    def wait_for_exit(self) -> int:
        status = self.process.wait(WAIT_SECONDS)
        self.process.stdin.close()
        return status

    def stop(self) -> None:
        self.process.terminate()
        assert self.wait_for_exit() == 0

    def restart(self) -> None:
        self.stop()
        start(self)

    def kill(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.wait_for_exit()

    def copy_volume(self) -> pathlib.Path:
        """A snapshot of the stopped machine's volume."""
        return shutil.copytree(self.data, self.folder / "snapshot")

    def restore_volume(self, snapshot: pathlib.Path) -> None:
        shutil.rmtree(self.data)
        shutil.copytree(snapshot, self.data)

    def _run(self, command: str, words: list[str], answer: str, folder: pathlib.Path) -> subprocess.CompletedProcess:
        if words[0].isupper():
            words = ["coterie", "cql", "--consistency", "QUORUM", "-e", command]
        if words[0] == "coterie":
            words = [COTERIE, *words[1:], *self._options_for(words)]
            command = " ".join(word if word in ("<", ">") else shlex.quote(word) for word in words)

        # In a session without a terminal, passwords are read from the standard input.
        return subprocess.run(
            ["bash", "-c", command], input=answer, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd=folder,
            timeout=WAIT_SECONDS, check=False, start_new_session=True)

    def _options_for(self, words: list[str]) -> list[str]:
        asks_no_node = words[1] in ("migrate", "check-config", "role", "cert", "quorum") or "key-file" in words
        contact = [] if asks_no_node or "--contact" in words else ["--contact", self.address]
        return contact + (self.login if words[1] == "cql" and "--user" not in words else [])
