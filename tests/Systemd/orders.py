"""A client of the three hosts, with the stock driver and the guide's role.

usage: orders.py write    inserts rows at QUORUM until it is killed, and prints "written ID" or "failed ERROR" for each
       orders.py check    reads those lines from its input, and fails unless all three hosts answer and every written row is there
"""

import itertools
import ssl
import sys
import time

from cassandra import ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile, Session
from cassandra.policies import ConstantReconnectionPolicy


def connect(level: int) -> Session:
    return Cluster(
        ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
        ssl_context=ssl.create_default_context(cafile="authority.pem"),
        auth_provider=PlainTextAuthProvider("app", "change me"),
        execution_profiles={EXEC_PROFILE_DEFAULT: ExecutionProfile(consistency_level=level, request_timeout=30)},
        reconnection_policy=ConstantReconnectionPolicy(0.1, max_attempts=None),
    ).connect("shop")


def write() -> None:
    session = connect(ConsistencyLevel.QUORUM)
    for key in itertools.count():
        try:
            session.execute("INSERT INTO orders (id) VALUES (%s)", [key])
            print("written", key, flush=True)
        except Exception as error:  # noqa: BLE001 - the driver's errors have no common base class
            print("failed", repr(error), flush=True)

        # This paces the load, which leaves the hosts time for their own work.
        time.sleep(0.01)


def check() -> None:
    written = {int(line.split()[1]) for line in sys.stdin if line.startswith("written")}
    stored = {row.id for row in connect(ConsistencyLevel.ALL).execute("SELECT id FROM orders")}
    print(len(written), "rows were acknowledged, and these are lost:", sorted(written - stored))
    sys.exit(0 if written and written <= stored else 1)


{"write": write, "check": check}[sys.argv[1]]()
