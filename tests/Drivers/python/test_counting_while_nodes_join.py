"""Increments are not idempotent, and the driver's default policy repeats what was in flight on a connection that the driver itself closes."""

import collections
import concurrent.futures
import itertools
import threading

import pytest
from conftest import make_keyspace, with_all_pools
from coterie_cluster import Cluster, wait_until

THREADS = 4
PACE_SECONDS = 0.005


@pytest.mark.long
def test_increments_add_up_exactly_while_three_nodes_join_at_once(connect):
    with Cluster() as cluster, concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
        session = with_all_pools(connect(cluster.contact).connect())
        keyspace = make_keyspace(session)
        session.execute(f"CREATE TABLE {keyspace}.c (k int PRIMARY KEY, v counter)")
        add = session.prepare(f"UPDATE {keyspace}.c SET v = v + 1 WHERE k = ?")
        stopping = threading.Event()
        pools, repeated = set(), []

        def count(thread):
            acknowledged = collections.Counter()
            for key in itertools.cycle(range(10 * thread, 10 * thread + 10)):
                tried = session.execute(add, [key]).response_future.attempted_hosts
                acknowledged[key] += 1
                repeated.extend(tried[:-1])
                pools.update(list(session.get_pools()))
                if stopping.wait(PACE_SECONDS):
                    return acknowledged

        counting = [threads.submit(count, thread) for thread in range(THREADS)]
        try:
            cluster.join(3)
            wait_until(lambda: sum(bool(host.is_up) for host in session.cluster.metadata.all_hosts()) == 6, 60, "the driver does not use all nodes")
            stopping.wait(2)
        finally:
            stopping.set()

        acknowledged = sum((one.result() for one in counting), collections.Counter())
        assert {row.k: row.v for row in session.execute(f"SELECT k, v FROM {keyspace}.c")} == acknowledged
        assert not repeated

        # A pool that is replaced is closed, whether something is in flight at that moment or not.
        assert sorted(pool.host.address for pool in pools) == sorted(node.address for node in cluster.nodes)
