#!/usr/bin/env python3
"""Sets of data directories that released versions have written, and whether a program opens them whole.

usage: stored.py check COTERIE [VERSION...]    reads, writes, repairs and restarts three nodes on each set
       stored.py make COTERIE VERSION          writes a new set; COTERIE is the command of that version

Without VERSION, all sets are checked. Outside the long tier, those between the oldest and the newest are then only read.
A set is VERSION.tar.xz, the directories of three nodes that were killed, one of them earlier than the others; and VERSION.json, the answers.
Where clients must log in, data/first-role in the archive says as whom.
"""

import contextlib
import difflib
import fcntl
import json
import os
import pathlib
import signal
import subprocess
import sys
import tarfile
import tempfile
import time

from cassandra import ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster, EXEC_PROFILE_DEFAULT, ExecutionProfile
from cassandra.policies import RoundRobinPolicy

import changes
import contents
import items

HERE = pathlib.Path(__file__).resolve().parent
START_SECONDS = 240

# Time is not the subject here, so requests must not fail on a busy machine.
TIMEOUTS = {f"COTERIE__Timeouts__{kind}": "25s" for kind in ("Write", "Read", "Range")}

# The nodes of a set know one another by these for ever.
ADDRESSES = ["127.0.90.1", "127.0.90.2", "127.0.90.3"]


@contextlib.contextmanager
def running(coterie, directory):
    """A cluster on the data in a directory; killed nodes stay down."""
    log = directory / "dev.log"
    auth = ["--auth"] if first_role(directory).exists() else []
    with open(log, "wb") as output:
        process = subprocess.Popen([coterie, "dev", "--no-console", "--address", ADDRESSES[0], "--data", str(directory / "data"), *auth],
                                   stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, env=os.environ | TIMEOUTS)
        try:
            wait_until(lambda: process.poll() is not None or b"\nready" in b"\n" + log.read_bytes(), START_SECONDS)
            if process.poll() is not None:
                raise AssertionError(f"the cluster did not start:\n{log.read_text()}")
            yield
        finally:
            process.terminate()
            process.wait()


@contextlib.contextmanager
def connected(directory):
    role = first_role(directory)
    login = PlainTextAuthProvider(*role.read_text().splitlines()) if role.exists() else None
    profile = ExecutionProfile(load_balancing_policy=RoundRobinPolicy(), request_timeout=60, consistency_level=ConsistencyLevel.QUORUM)
    with Cluster(ADDRESSES, auth_provider=login, execution_profiles={EXEC_PROFILE_DEFAULT: profile}, protocol_version=4,
                 connect_timeout=30, control_connection_timeout=30) as driver:
        yield driver.connect()


def first_role(directory):
    """The file with who may log in, as `coterie dev --auth` keeps it: a name and a password."""
    return directory / "data" / "first-role"


def item_client(directory):
    return items.Client(ADDRESSES[0], directory / "data" / "access-key")


def make(coterie, version):
    with tempfile.TemporaryDirectory(prefix="coterie-stored-") as name:
        directory = pathlib.Path(name)
        first_role(directory).parent.mkdir()
        first_role(directory).write_text("root\nwho stored it\n")
        with running(coterie, directory):
            with connected(directory) as session:
                contents.fill(session)
            items.fill(item_client(directory))
            kill(directory, 3)
            with connected(directory) as session:
                contents.fill_late(session)
                answers = as_text(contents.answers(session) | items.answers(item_client(directory)))
            kill(directory, 1)
            kill(directory, 2)
        with tarfile.open(HERE / f"{version}.tar.xz", "w:xz") as archive:
            archive.add(directory / "data", "data", filter=lambda entry: None if entry.name.endswith(".pid") else entry)
        (HERE / f"{version}.json").write_text(answers)


def check(coterie, version, only_read):
    """What is wrong, as lines; none if the set is as it was, and can be written, repaired and restarted."""
    stored = json.loads((HERE / f"{version}.json").read_text())
    with tempfile.TemporaryDirectory(prefix="coterie-stored-") as name:
        directory = pathlib.Path(name)
        with tarfile.open(HERE / f"{version}.tar.xz") as archive:
            archive.extractall(directory)
        try:
            use(coterie, directory, stored, only_read)
        except AssertionError as problem:
            return str(problem).splitlines()

        # A node that takes its store for damaged or old is refilled by the others, so the answers would not show that.
        set_aside = [path for kind in ("corrupt", "old", "second-cluster") for path in directory.glob(f"data/*/store.{kind}-*")]
        return [f"a store was set aside: {path.relative_to(directory)}" for path in set_aside]


def use(coterie: str, directory: pathlib.Path, stored: dict[str, object], only_read: bool) -> None:
    """Compares the stored answers, writes, repairs, kills all nodes, and compares the answers again after their restart."""
    of_items = [question for question in stored if question.startswith(items.PREFIX)]
    of_rows = [question for question in stored if question not in of_items]

    # Read the stored access key now, because `coterie dev` replaces one that the cluster has lost.
    client = item_client(directory) if of_items else None
    with running(coterie, directory):
        with connected(directory) as session:
            expect(stored, contents.answers(session, of_rows) | items.answers(client, of_items), "after the start")
            if only_read:
                return
            written = changes.write(session, of_rows)

            # A feed gets its record shortly after the write.
            with contextlib.suppress(AssertionError):
                wait_until(lambda: contents.answers(session, written) == written, 60)
            expect(written, contents.answers(session, written), "after the writes")
            changed = contents.answers(session, of_rows) | items.answers(client, of_items) | written
        repair(coterie, directory)
        for node in (1, 2, 3):
            kill(directory, node)

    with running(coterie, directory), connected(directory) as session:
        # The old tombstones of a set are swept after the repair. A dry run counts those that only some replicas have swept so far.
        with contextlib.suppress(AssertionError):
            wait_until(lambda: not repair(coterie, directory, "--dry-run")["rows_different"], 10)
        if different := repair(coterie, directory, "--dry-run")["rows_different"]:
            raise AssertionError(f"{different} rows differ between the replicas after a repair and a restart")
        expect(changed, contents.answers(session, [*of_rows, *written]) | items.answers(client, of_items), "after a repair and a restart")


def expect(expected: dict[str, object], found: dict[str, object], when: str) -> None:
    lines = (as_text(answers).splitlines() for answers in (expected, found))
    if difference := list(difflib.unified_diff(*lines, "expected", f"found {when}", lineterm="")):
        raise AssertionError("\n".join(difference))


def repair(coterie: str, directory: pathlib.Path, *options: str) -> dict[str, object]:
    """Runs `coterie repair` on all tables, and returns its report."""
    command = [coterie, "repair", "--contact", ADDRESSES[0], "--json", *options]
    if first_role(directory).exists():
        user, password = first_role(directory).read_text().splitlines()
        (directory / "password").write_text(password)
        command += ["--user", user, "--password-file", str(directory / "password")]
    ran = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    report = json.loads(ran.stdout) if ran.stdout else {}
    if ran.returncode != 0 or not report["ranges_compared"]:
        failures = [str(pair) for pair in report.get("peers", []) if pair.get("failure")]
        raise AssertionError("\n".join([f"the repair failed, or compared nothing: {ran.stderr}", *failures]))
    return report


def kill(directory, node):
    pid = int((directory / "data" / f"node{node}" / "coterie.pid").read_text())
    os.kill(pid, signal.SIGKILL)
    wait_until(lambda: not pathlib.Path(f"/proc/{pid}").exists(), 10)


def as_text(answers):
    return json.dumps(answers, indent=1, ensure_ascii=False, sort_keys=True)


def wait_until(condition, seconds):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {seconds} s in vain")
        time.sleep(0.05)


def main(task, coterie, *versions):
    # One at a time on this machine: there is one set of addresses.
    with open(pathlib.Path(tempfile.gettempdir()) / "coterie-stored.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if task == "make":
            make(coterie, *versions)
            return 0
        failed = 0
        sets = sorted((path.stem for path in HERE.glob("*.json")), key=lambda name: [int(part) for part in name.split(".")])
        only_read = [] if versions or os.environ.get("COTERIE_TIER") == "long" else sets[1:-1]
        for version in versions or sets:
            began = time.monotonic()
            difference = check(coterie, version, version in only_read)
            failed += bool(difference)
            print("\n".join([*difference[:60], f"[{'failed' if difference else 'passed'}] {time.monotonic() - began:.1f} what {version} stored"]), flush=True)
        return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[1] not in ("check", "make") or (sys.argv[1] == "make" and len(sys.argv) != 4):
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
