"""Reads a row with the stock driver through each node that it finds from a port of 127.0.0.1, and prints the nodes' ports."""

import sys

from cassandra import ConsistencyLevel
from cassandra.cluster import Cluster
from cassandra.query import SimpleStatement

with Cluster(["127.0.0.1"], port=int(sys.argv[1])) as cluster:
    session = cluster.connect(wait_for_all_pools=True)
    hosts = cluster.metadata.all_hosts()
    read = SimpleStatement("SELECT id FROM k.t", consistency_level=ConsistencyLevel.QUORUM)
    for host in hosts:
        assert session.execute(read, host=host).one().id == 42
    print(*sorted(host.endpoint.port for host in hosts))
