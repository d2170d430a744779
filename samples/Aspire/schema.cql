CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};
CREATE TABLE IF NOT EXISTS shop.cart (id int PRIMARY KEY, item text);
INSERT INTO shop.cart (id, item) VALUES (1, 'tea') IF NOT EXISTS;
