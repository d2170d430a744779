CREATE KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema CREATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy'}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy'}
--
schema UPDATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema UPDATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 2}
--
schema UPDATED KEYSPACE
warning: Your replication factor 2 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '2'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema UPDATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1
warning: When increasing replication factor you need to run a full (-full) repair to distribute the data.

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 0}
--
error configuration: Configuration for at least one datacenter must be present

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'DATACENTER1': 3}
--
error configuration: Unrecognized strategy option {DATACENTER1} passed to NetworkTopologyStrategy for keyspace alter_defaults

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
schema UPDATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy'}
--
schema UPDATED KEYSPACE

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '1'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
schema UPDATED KEYSPACE
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1
warning: When increasing replication factor you need to run a full (-full) repair to distribute the data.

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy'}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 2}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 0}
--
error configuration: Configuration for at least one datacenter must be present

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok
warning: Your replication factor 3 for keyspace alter_defaults is higher than the number of nodes 1 for datacenter datacenter1

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'DATACENTER1': 3}
--
error configuration: Unrecognized strategy option {DATACENTER1} passed to NetworkTopologyStrategy for keyspace alter_defaults

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

DROP KEYSPACE alter_defaults
--
schema DROPPED KEYSPACE
