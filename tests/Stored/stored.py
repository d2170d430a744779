#!/usr/bin/env python3
"""Sets of data directories that released versions have written, and whether a program opens them whole.

usage: stored.py check COTERIE [VERSION...]    reads, writes, repairs and restarts three nodes on each set, and restores its backup
       stored.py make COTERIE VERSION          writes a new set; COTERIE is the command of that version
       stored.py back-up COTERIE VERSION       writes the backup of a set, with the command of its version

Without VERSION, all sets are checked. Outside the long tier, those between the oldest and the newest are then only read.
A set is VERSION.tar.xz, the directories of three nodes that were killed, one of them earlier than the others; and VERSION.json, the answers.
Where clients must log in, data/first-role in the archive says as whom.
A backup is backups/VERSION.tar.xz, which also has the files for logging in; and backups/VERSION.json, what the cluster held.
"""

import contextlib
import difflib
import fcntl
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request

from cassandra import ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster, EXEC_PROFILE_DEFAULT, ExecutionProfile
from cassandra.policies import RoundRobinPolicy

import changes
import contents
import inventory
import items

HERE = pathlib.Path(__file__).resolve().parent
BACKUPS = HERE / "backups"
START_SECONDS = 240
IS_LONG_TIER = os.environ.get("COTERIE_TIER") == "long"

# These name the machine's paths, and no node reads them. `coterie dev` writes the configuration again.
LEFT_OUT = ("coterie.pid", "coterie.log", "coterie.json", "LOG")

# The first version that made backups, and the first whose backups have roles.
BACKUPS_SINCE = "0.8.0"
ROLES_SINCE = "0.11.0"

# One row that a set's index had, and one that changes.py moved.
INDEXED = {"SELECT k FROM stored.indexed WHERE v = 'b' AND k = 10": [[10]], "SELECT k FROM stored.indexed WHERE v = 'd'": [[7]]}

# Time is not the subject here, so requests must not fail on a busy machine.
TIMEOUTS = {f"COTERIE__Timeouts__{kind}": "25s" for kind in ("Write", "Read", "Range")}

# The nodes of a set know one another by these for ever.
ADDRESSES = ["127.0.90.1", "127.0.90.2", "127.0.90.3"]


@contextlib.contextmanager
def running(coterie, directory, nodes=3):
    """A cluster on the data in a directory; killed nodes stay down."""
    log = directory / "dev.log"
    auth = ["--auth"] if first_role(directory).exists() else []
    with open(log, "wb") as output:
        process = subprocess.Popen([coterie, "dev", "--no-console", "--address", ADDRESSES[0], "--data", str(directory / "data"), *auth,
                                    "--nodes", str(nodes)],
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
def connected(directory, nodes=3, login=None):
    role = first_role(directory)
    login = login or (PlainTextAuthProvider(*role.read_text().splitlines()) if role.exists() else None)
    profile = ExecutionProfile(load_balancing_policy=RoundRobinPolicy(), request_timeout=60, consistency_level=ConsistencyLevel.QUORUM)
    with Cluster(ADDRESSES[:nodes], auth_provider=login, execution_profiles={EXEC_PROFILE_DEFAULT: profile}, protocol_version=4,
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
        lose_store_and_roll_back(coterie, directory)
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
            archive.add(directory / "data", "data", filter=lambda entry: None if is_left_out(entry.name) else entry)
        (HERE / f"{version}.json").write_text(answers)


def is_left_out(path):
    return pathlib.PurePath(path).name.partition(".old.")[0] in LEFT_OUT


def lose_store_and_roll_back(coterie, directory):
    """Gives a new cluster the records that only these two events leave."""
    with running(coterie, directory):
        pass
    shutil.rmtree(directory / "data" / "node2" / "store")
    with running(coterie, directory):
        wait_until(are_ready, START_SECONDS)
        must_run(coterie, directory, "declare-rollback", "--yes")
        logs = list(directory.glob("data/*/coterie.log"))
        wait_until(lambda: any("has recorded its rollback" in log.read_text() for log in logs) and are_ready(), START_SECONDS)


def are_ready():
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        for address in ADDRESSES:
            direct.open(f"http://{address}:9180/readyz", timeout=30).close()
    except OSError:
        return False
    return True


def back_up(coterie, version):
    """Starts a version on its own set, changes some rows, and keeps a backup of the result."""
    questions = json.loads((HERE / f"{version}.json").read_text())
    with unpacked(HERE / f"{version}.tar.xz") as directory:
        (directory / "backup").mkdir()
        with running(coterie, directory), connected(directory) as session:
            changes.write(session, questions)
            held = inventory.of_tables(session)
            if order_of(version) >= order_of(ROLES_SINCE):
                held |= inventory.of_roles(session)
            if of_items := [question for question in questions if question.startswith(items.PREFIX)]:
                held |= items.answers(item_client(directory), of_items)
            must_run(coterie, directory, "backup", "--to", str(directory / "backup"))
        BACKUPS.mkdir(exist_ok=True)
        with tarfile.open(BACKUPS / f"{version}.tar.xz", "w:xz") as archive:
            for name in ("backup", "data/first-role", "data/key-file", "data/access-key"):
                if (directory / name).exists():
                    archive.add(directory / name, name)
        (BACKUPS / f"{version}.json").write_text(as_text(held))


def check_backup(coterie, version):
    """What is wrong, as lines; none if a new cluster gets all that the backup's cluster held.

    Outside the long tier that cluster has one node, and so cannot show the replication.
    """
    held = json.loads((BACKUPS / f"{version}.json").read_text())
    of_items = [question for question in held if question.startswith(items.PREFIX)]
    has_roles, nodes = order_of(version) >= order_of(ROLES_SINCE), 3 if IS_LONG_TIER else 1
    with unpacked(BACKUPS / f"{version}.tar.xz") as directory:
        # Read the backup's access key now, because `coterie dev` replaces one that the cluster lacks.
        client = item_client(directory) if of_items else None
        try:
            with running(coterie, directory, nodes):
                must_run(coterie, directory, "restore", "--from", str(directory / "backup"), *(["--roles"] if has_roles else []))
                with connected(directory, nodes) as session:
                    found = inventory.of_tables(session) | (inventory.of_roles(session) if has_roles else {})
                    found |= items.answers(client, of_items)
                    if not IS_LONG_TIER:
                        held, found = inventory.without_replication(held), inventory.without_replication(found)
                    expect(held, inventory.with_expiries_of(held, found), "after the restore")
                    expect(INDEXED, contents.answers(session, INDEXED), "in a restored index")
                if has_roles:
                    with connected(directory, nodes, PlainTextAuthProvider("Ann's", "one")) as session:
                        session.execute("SELECT v FROM stored.many WHERE k = 7")
        except AssertionError as problem:
            return str(problem).splitlines()
    return []


@contextlib.contextmanager
def unpacked(path):
    with tempfile.TemporaryDirectory(prefix="coterie-stored-") as name:
        with tarfile.open(path) as archive:
            archive.extractall(name)
        yield pathlib.Path(name)


def check(coterie, version, only_read):
    """What is wrong, as lines; none if the set is as it was, and can be written, repaired and restarted."""
    stored = json.loads((HERE / f"{version}.json").read_text())
    with unpacked(HERE / f"{version}.tar.xz") as directory:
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
    ran = run(coterie, directory, "repair", "--json", *options)
    report = json.loads(ran.stdout) if ran.stdout else {}
    if ran.returncode != 0 or not report["ranges_compared"]:
        failures = [str(pair) for pair in report.get("peers", []) if pair.get("failure")]
        raise AssertionError("\n".join([f"the repair failed, or compared nothing: {ran.stderr}", *failures]))
    return report


def run(coterie: str, directory: pathlib.Path, *arguments: str) -> subprocess.CompletedProcess:
    """Runs a command against the first node, as the first role."""
    command = [coterie, *arguments, "--contact", ADDRESSES[0]]
    if first_role(directory).exists():
        user, password = first_role(directory).read_text().splitlines()
        (directory / "password").write_text(password)
        command += ["--user", user, "--password-file", str(directory / "password")]
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def must_run(coterie: str, directory: pathlib.Path, *arguments: str) -> None:
    ran = run(coterie, directory, *arguments)
    if ran.returncode != 0:
        raise AssertionError(f"coterie {arguments[0]} failed:\n{ran.stderr}{ran.stdout}")


def order_of(version):
    return [int(part) for part in version.split(".")]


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
        if task != "check":
            (make if task == "make" else back_up)(coterie, *versions)
            return 0
        failed = 0
        sets = sorted((path.stem for path in HERE.glob("*.json")), key=order_of)
        only_read = [] if versions or IS_LONG_TIER else sets[1:-1]
        for version in versions or sets:
            failed += report(f"what {version} stored", check, coterie, version, version in only_read)
            if order_of(version) >= order_of(BACKUPS_SINCE):
                failed += report(f"what {version} backed up", check_backup, coterie, version)
        return 1 if failed else 0


def report(name, test, *arguments):
    """Runs a check, prints its result, and returns whether it failed."""
    began = time.monotonic()
    difference = test(*arguments)
    print("\n".join([*difference[:60], f"[{'failed' if difference else 'passed'}] {time.monotonic() - began:.1f} {name}"]), flush=True)
    return bool(difference)


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[1] not in ("check", "make", "back-up") or (sys.argv[1] != "check" and len(sys.argv) != 4):
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
