CREATE KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema CREATED KEYSPACE

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy'}
--
ok

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy'}
--
schema UPDATED KEYSPACE

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema UPDATED KEYSPACE

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 2}
--
schema UPDATED KEYSPACE

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '2'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
schema UPDATED KEYSPACE

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 0}
--
error configuration

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
--
ok

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'DATACENTER1': 3}
--
error configuration

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
schema UPDATED KEYSPACE

@ skip falling to one copy is refused
ALTER KEYSPACE alter_defaults WITH replication = {'class': 'SimpleStrategy'}
--
schema UPDATED KEYSPACE

@ skip the ALTER above is refused
SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '1'}

@ skip the ALTER above is refused, so this one changes nothing
ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
schema UPDATED KEYSPACE

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy'}
--
ok

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok

@ skip a factor that would be ignored is refused
ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 2}
--
ok

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 0}
--
error configuration

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
--
ok

ALTER KEYSPACE alter_defaults WITH replication = {'class': 'NetworkTopologyStrategy', 'DATACENTER1': 3}
--
error configuration

SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'alter_defaults'
--
replication map<text, text>
{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '3'}

DROP KEYSPACE alter_defaults
--
schema DROPPED KEYSPACE
