"""What an application does in three-servers.sh, with the stock driver: reads a cart through all servers, over TLS and with a password."""

import ssl
import sys

from cassandra import ConsistencyLevel
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster, EXEC_PROFILE_DEFAULT, ExecutionProfile

address, password = sys.argv[1:]
cluster = Cluster(
    [address],
    ssl_context=ssl.create_default_context(cafile="authority.pem"),
    auth_provider=PlainTextAuthProvider("app", password),
    execution_profiles={EXEC_PROFILE_DEFAULT: ExecutionProfile(consistency_level=ConsistencyLevel.QUORUM)},
)
session = cluster.connect("shop")
for _ in range(9):
    lines = session.execute("SELECT sku, quantity FROM cart WHERE customer = 'ann'")
    assert [(line.sku, line.quantity) for line in lines] == [("tea", 2)]
print(len([host for host in cluster.metadata.all_hosts() if host.is_up]), "servers")
cluster.shutdown()
