#!/usr/bin/env python3
"""Compares running clusters on this Linux machine, and prints a Markdown table with a column for each.

The clusters take turns, and the others are suspended meanwhile, so use clusters that nothing else needs.
The load comes from latte 0.29, and goes to the keyspace "compare". bench/README.md has an example.
"""

import argparse
import contextlib
import glob
import json
import math
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

WORKLOAD = Path(__file__).resolve().with_name("workload.rn")
IN_FLIGHT = 128

# The threads in which Java and .NET compile code. A figure is cold if they took more than this share of the CPU time.
COMPILERS = ("C1 Compiler", "C2 Compiler", ".NET Tiered")
COMPILING_SHARE_MAX = 0.05


@dataclass(frozen=True)
class Case:
    """A function of the workload. At a fixed rate its latency is reported, and otherwise its CPU time."""

    function: str
    title: str
    rate: int | None = None


CASES = {
    "write": Case("write", "write a row"),
    "read": Case("read", "read a row"),
    "ten": Case("ten", "read ten rows with `IN`"),
    "append": Case("append", "append an event"),
    "latest": Case("latest", "read the newest 20 events"),
    "add": Case("add", "put an item into a cart"),
    "cart": Case("cart", "read a cart"),
    "count": Case("count", "add to a counter"),
    "claim": Case("claim", "`INSERT … IF NOT EXISTS`"),
    "write-latency": Case("write", "1,000 writes a second", rate=1000),
    "read-latency": Case("read", "1,000 reads a second", rate=1000),
}


@dataclass(frozen=True)
class Figure:
    value: float
    is_cold: bool

    def __str__(self) -> str:
        return f"{self.value:,.1f}{' (cold)' if self.is_cold else ''}"


def cpu_seconds_of(directory: Path) -> float:
    """The CPU time of a process or thread, given its directory in /proc."""
    # See proc(5). The fields are counted from the end of the program's name, which may contain spaces.
    user, system = (directory / "stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


@dataclass(frozen=True)
class Cluster:
    name: str
    address: str
    pids: tuple[int, ...]

    def cpu_seconds(self) -> float:
        return sum(cpu_seconds_of(Path(f"/proc/{pid}")) for pid in self.pids)

    def compiling_seconds(self) -> dict[Path, float]:
        """The CPU time of each compiler thread. Such threads come and go."""
        seconds = {}
        for thread in (thread for pid in self.pids for thread in Path(f"/proc/{pid}/task").iterdir()):
            with contextlib.suppress(OSError):
                if (thread / "comm").read_text().startswith(COMPILERS):
                    seconds[thread] = cpu_seconds_of(thread)
        return seconds

    def send(self, number: signal.Signals) -> None:
        for pid in self.pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)


def find_cluster(name: str, address: str, pattern: str) -> Cluster:
    pids = []
    for file in glob.glob(pattern):
        pid = Path(file).read_text().strip()
        if not pid.isdecimal() or not Path("/proc", pid).exists():
            sys.exit(f"{file} does not hold the id of a running process")
        pids.append(int(pid))
    if len(pids) < 3:
        sys.exit(f"{name} needs at least three nodes, but {pattern} matches {len(pids)} files")
    return Cluster(name, address, tuple(pids))


@contextlib.contextmanager
def suspended(clusters: list[Cluster]) -> Iterator[None]:
    try:
        for cluster in clusters:
            cluster.send(signal.SIGSTOP)
        yield
    finally:
        for cluster in clusters:
            cluster.send(signal.SIGCONT)


@dataclass(frozen=True)
class Latte:
    program: str
    directory: Path
    rows: int

    def run(self, cluster: Cluster, *arguments: str) -> float:
        """Returns the CPU seconds that the cluster used, leaving out the time before a benchmark's first request."""
        command = [self.program, *arguments, "-P", f"rows={self.rows}", str(WORKLOAD), cluster.address]
        output, began = [], cluster.cpu_seconds()
        with subprocess.Popen(command, cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            for line in process.stdout or ():
                output.append(line)
                if "Running benchmark" in line:
                    began = cluster.cpu_seconds()
        if process.returncode != 0:
            sys.exit(f"latte failed on {cluster.name}:\n{''.join(output[-20:])}")
        return cluster.cpu_seconds() - began

    def measure(self, cluster: Cluster, case: Case, seconds: int) -> dict[str, Figure]:
        """Returns the case's figures, by the titles of their rows."""
        file = self.directory / "report.json"
        arguments = ["-q", "-f", case.function, "-p", str(IN_FLIGHT), "-w", "0", "-d", f"{seconds}s", "--consistency", "QUORUM"]
        before = cluster.compiling_seconds()
        cpu_seconds = self.run(cluster, "run", *arguments, "-o", str(file), *(["-r", str(case.rate)] if case.rate else []))
        compiling = sum(after - before.get(thread, 0) for thread, after in cluster.compiling_seconds().items())
        is_cold = compiling > COMPILING_SHARE_MAX * cpu_seconds
        report = json.loads(file.read_text())
        result = report["result"]
        if result["error_count"] > 0:
            sys.exit(f"{result['error_count']} requests failed on {cluster.name}: {result['errors']}")
        if case.rate is None:
            return {
                f"{case.title}: CPU time, µs": Figure(cpu_seconds / result["cycle_count"] * 1e6, is_cold),
                f"{case.title}: requests a second": Figure(result["cycle_count"] / seconds, is_cold),
            }
        latency = dict(zip(report["percentiles"], result["cycle_latency"]["percentiles"], strict=True))
        return {f"{case.title}: p{rank}, ms": Figure(latency[rank]["value"], is_cold) for rank in (50, 99)}


def median(figures: list[Figure]) -> Figure:
    """It is cold if most of the figures are."""
    return Figure(statistics.median(one.value for one in figures), 2 * sum(one.is_cold for one in figures) > len(figures))


def print_table(clusters: list[Cluster], rows: dict[str, dict[Cluster, list[Figure]]]) -> None:
    print("| |", " | ".join(cluster.name for cluster in clusters), "|")
    print("|---|" + "---:|" * len(clusters))
    for title, rounds in rows.items():
        first, *others = (median(rounds[cluster]) for cluster in clusters)
        print("|", " | ".join([title, str(first), *(f"{other} ({other.value / first.value:.2f} times)" for other in others)]), "|")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--cluster", nargs=3, action="append", required=True, metavar=("NAME", "ADDRESS", "PID_FILES"),
        help="a column's title, one node's address, and a pattern for the files that hold the nodes' process ids; repeat it",
    )
    parser.add_argument("--latte", default="latte", help="the load generator (default: %(default)s)")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES), metavar="CASE", help="default: all of %(choices)s")
    parser.add_argument("--rounds", type=int, default=3, help="the rounds whose median is printed (default: %(default)s)")
    parser.add_argument("--warm-up", type=int, default=600, help="seconds of load on each cluster before those (default: %(default)s)")
    parser.add_argument("--rows", type=int, default=100_000, help="the rows for write, read and ten (default: %(default)s)")
    parser.add_argument("--seconds", type=int, default=8, help="the time for a case in each round (default: %(default)s)")
    parser.add_argument("--settle", type=int, default=8, help="seconds for resumed nodes to find each other (default: %(default)s)")
    parser.add_argument("--loaded", action="store_true", help="use the rows of an earlier run")
    options = parser.parse_args()
    if min(options.rounds, options.seconds, options.rows) < 1 or min(options.warm_up, options.settle) < 0:
        parser.error("--rounds, --seconds and --rows must be at least 1, and --warm-up and --settle at least 0")
    if (program := shutil.which(options.latte)) is None:
        parser.error(f"{options.latte} was not found; install latte, or give its path with --latte")
    options.latte = os.path.abspath(program)
    return options


def main() -> None:
    options = parse_options()
    clusters = [find_cluster(*given) for given in options.cluster]
    rows: dict[str, dict[Cluster, list[Figure]]] = defaultdict(lambda: defaultdict(list))
    warm_up_rounds = math.ceil(options.warm_up / (options.seconds * len(options.cases)))

    # By default these signals would end the script without resuming the clusters.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)

    with tempfile.TemporaryDirectory() as directory, suspended(clusters):
        latte = Latte(options.latte, Path(directory), options.rows)
        for turn in range(warm_up_rounds + options.rounds):
            for cluster in clusters:
                cluster.send(signal.SIGCONT)
                time.sleep(options.settle)
                if turn == 0 and not options.loaded:
                    latte.run(cluster, "schema")
                    latte.run(cluster, "load", "-q")
                for name in options.cases:
                    for title, figure in latte.measure(cluster, CASES[name], options.seconds).items():
                        print(f"round {turn + 1}, {cluster.name}, {title}: {figure}", file=sys.stderr)
                        if turn >= warm_up_rounds:
                            rows[title][cluster].append(figure)
                cluster.send(signal.SIGSTOP)
    print_table(clusters, rows)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("interrupted; all clusters are running again")
