# What counters are good for besides being added to: how they are read, what they may be mixed with, and what is refused.
CREATE TABLE hits (page text, day int, views counter, likes counter, PRIMARY KEY (page, day))
--
schema CREATED TABLE

CREATE TABLE plain (k int PRIMARY KEY, v int)
--
schema CREATED TABLE

CREATE TABLE totals (site text, page text, all_views counter static, views counter, PRIMARY KEY (site, page))
--
schema CREATED TABLE

UPDATE hits SET views = views + 1 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views += 4, likes -= 2 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views = views - 2, likes = likes + 10 WHERE page = 'a' AND day = 2
--
ok

UPDATE hits SET views += 1 WHERE page IN ('b', 'c') AND day IN (1, 2)
--
ok

UPDATE hits SET views = 1 + views WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + 1, views = views + 2 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views += 1, views += 2 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views = likes + 1 WHERE page = 'a' AND day = 1
--
error syntax

UPDATE hits SET views = views + likes WHERE page = 'a' AND day = 1
--
error syntax

UPDATE hits SET views = views + null WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + 1.5 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + 'x' WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + (1 + 2) WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + 1 + 2 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views - -3 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views = views -3 WHERE page = 'a' AND day = 1
--
ok

UPDATE hits SET views = 5 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = null WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views[1] = 5 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits SET views = views + 0 WHERE page = 'zero' AND day = 1
--
ok

SELECT * FROM hits WHERE page = 'zero'
--
page text | day int | likes counter | views counter
'zero' | 1 | null | 0

SELECT * FROM hits WHERE page IN ('a', 'b', 'c')
--
page text | day int | likes counter | views counter
'a' | 1 | -2 | 11
'a' | 2 | 10 | -2
'b' | 1 | null | 1
'b' | 2 | null | 1
'c' | 1 | null | 1
'c' | 2 | null | 1

SELECT page, day, views FROM hits WHERE page = 'a' ORDER BY day DESC
--
page text | day int | views counter
'a' | 2 | -2
'a' | 1 | 11

SELECT count(views), sum(views), min(views), max(views), avg(views) FROM hits WHERE page IN ('a', 'b')
--
system.count(views) bigint | system.sum(views) counter | system.min(views) counter | system.max(views) counter | system.avg(views) counter
4 | 11 | -2 | 11 | 2

SELECT sum(likes), count(*) FROM hits WHERE page = 'b'
--
system.sum(likes) counter | count bigint
0 | 2

SELECT views + 1, views - likes, -views FROM hits WHERE page = 'a'
--
views + 1 bigint | views - likes bigint | -views counter
12 | 13 | -11
-1 | -12 | 2

SELECT views + 1 FROM hits WHERE page = 'a'
--
views + 1 bigint
12
-1

SELECT views * 2 FROM hits WHERE page = 'a'
--
views * 2 bigint
22
-4

SELECT CAST(views AS int), CAST(views AS text), CAST(views AS double), CAST(views AS bigint) FROM hits WHERE page = 'a'
--
cast(views as int) int | cast(views as text) text | cast(views as double) double | cast(views as bigint) bigint
11 | '11' | 11.0 | 11
-2 | '-2' | -2.0 | -2

SELECT CAST(views AS bigint) FROM hits WHERE page = 'a'
--
cast(views as bigint) bigint
11
-2

SELECT CAST(views AS text) FROM hits WHERE page = 'a'
--
cast(views as text) text
'11'
'-2'

SELECT CAST(views AS counter) FROM hits WHERE page = 'a'
--
views counter
11
-2

SELECT CAST(day AS counter) FROM hits WHERE page = 'a'
--
error invalid

SELECT abs(views) FROM hits WHERE page = 'a'
--
system.abs(views) counter
11
2

SELECT toJson(views) FROM hits WHERE page = 'a'
--
system.tojson(views) text
'11'
'-2'

SELECT counterAsBlob(views) FROM hits WHERE page = 'a'
--
system.counterasblob(views) blob
0x000000000000000b
0xfffffffffffffffe

SELECT counter_as_blob(views) FROM hits WHERE page = 'a'
--
system.counter_as_blob(views) blob
0x000000000000000b
0xfffffffffffffffe

SELECT bigintAsBlob(views) FROM hits WHERE page = 'a'
--
error invalid

SELECT blobAsCounter(0x0000000000000001) FROM hits WHERE page = 'a'
--
system.blobascounter(0x0000000000000001) counter
1
1

SELECT (counter) 5 FROM hits WHERE page = 'a'
--
(counter)5 counter
5
5

SELECT (bigint) views FROM hits WHERE page = 'a'
--
error invalid

SELECT [views, likes] FROM hits WHERE page = 'a'
--
[views, likes] list<counter>
[11, -2]
[-2, 10]

SELECT (views, likes) FROM hits WHERE page = 'a'
--
(views, likes) tuple<counter, counter>
(11, -2)
(-2, 10)

SELECT mask_default(views) FROM hits WHERE page = 'a'
--
system.mask_default(views) counter
0
0

SELECT mask_null(views) FROM hits WHERE page = 'a'
--
system.mask_null(views) counter
null
null

SELECT JSON * FROM hits WHERE page = 'a'
--
[json] text
'{"page": "a", "day": 1, "likes": -2, "views": 11}'
'{"page": "a", "day": 2, "likes": 10, "views": -2}'

@ shape
SELECT writetime(views) FROM hits WHERE page = 'a'
--
writetime(views) bigint
1797803646509000
1797803646460000

@ shape
SELECT maxwritetime(views) FROM hits WHERE page = 'a'
--
maxwritetime(views) bigint
1797803646509000
1797803646460000

SELECT ttl(views) FROM hits WHERE page = 'a'
--
ttl(views) int
null
null

SELECT page, sum(views) FROM hits WHERE page IN ('a', 'b') GROUP BY page
--
page text | system.sum(views) counter
'a' | 9
'b' | 2

SELECT * FROM hits WHERE views = 1 ALLOW FILTERING
--
page text | day int | likes counter | views counter
'c' | 1 | null | 1
'c' | 2 | null | 1
'b' | 1 | null | 1
'b' | 2 | null | 1

SELECT * FROM hits WHERE views > 1 ALLOW FILTERING
--
page text | day int | likes counter | views counter
'a' | 1 | -2 | 11

SELECT * FROM hits WHERE page = 'a' AND views > 1 ALLOW FILTERING
--
page text | day int | likes counter | views counter
'a' | 1 | -2 | 11

SELECT * FROM hits WHERE views IN (1, 2) ALLOW FILTERING
--
page text | day int | likes counter | views counter
'c' | 1 | null | 1
'c' | 2 | null | 1
'b' | 1 | null | 1
'b' | 2 | null | 1

SELECT * FROM hits WHERE views > 1
--
error invalid

SELECT DISTINCT page FROM hits WHERE page = 'a'
--
page text
'a'

SELECT * FROM hits WHERE page = 'a' PER PARTITION LIMIT 1
--
page text | day int | likes counter | views counter
'a' | 1 | -2 | 11

@ bind 7, "a", 3
UPDATE hits SET views = views + ? WHERE page = ? AND day = ?
--
ok

@ bind null, "a", 3
UPDATE hits SET views = views + ? WHERE page = ? AND day = ?
--
error invalid

@ bind unset, "a", 3
UPDATE hits SET views = views + ? WHERE page = ? AND day = ?
--
ok

@ bind "raw:00000001", "a", 3
UPDATE hits SET views = views + ? WHERE page = ? AND day = ?
--
error invalid

@ skip Cassandra fails
@ bind "raw:", "a", 3
UPDATE hits SET views = views + ? WHERE page = ? AND day = ?
--
error server

@ prepare
UPDATE hits SET views = views + ?, likes -= ? WHERE page = ? AND day = ?
--
markers views counter, likes counter, page text, day int
keys 2
columns 

@ prepare
SELECT * FROM hits WHERE page = ? AND views = ? ALLOW FILTERING
--
markers page text, views counter
keys 0
columns page text, day int, likes counter, views counter

SELECT * FROM hits WHERE page = 'a' AND day = 3
--
page text | day int | likes counter | views counter
'a' | 3 | null | 7

# the client's own time of a request
@ at 1000
UPDATE hits SET views = views + 1 WHERE page = 'at' AND day = 1
--
ok

@ at 500
UPDATE hits SET views = views + 1 WHERE page = 'at' AND day = 1
--
ok

SELECT * FROM hits WHERE page = 'at'
--
page text | day int | likes counter | views counter
'at' | 1 | null | 2

@ level ANY
UPDATE hits SET views = views + 1 WHERE page = 'at' AND day = 1
--
error invalid

@ level ALL
UPDATE hits SET views = views + 1 WHERE page = 'at' AND day = 1
--
ok

@ level SERIAL
UPDATE hits SET views = views + 1 WHERE page = 'at' AND day = 1
--
error invalid

UPDATE hits USING TTL 10 SET views = views + 1 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits USING TTL 0 SET views = views + 1 WHERE page = 'a' AND day = 1
--
error invalid

UPDATE hits USING TIMESTAMP 10 SET views = views + 1 WHERE page = 'a' AND day = 1
--
error invalid

DELETE FROM hits USING TIMESTAMP 10 WHERE page = 'a' AND day = 1
--
error invalid

INSERT INTO hits (page, day, views) VALUES ('a', 1, 1)
--
error invalid

INSERT INTO hits (page, day) VALUES ('a', 1)
--
error invalid

INSERT INTO hits JSON '{"page": "a", "day": 1, "views": 1}'
--
error invalid

UPDATE hits SET views = views + 1 WHERE page = 'a' AND day = 1 IF views = 1
--
error invalid

UPDATE hits SET views = views + 1 WHERE page = 'a' AND day = 1 IF EXISTS
--
error invalid

DELETE FROM hits WHERE page = 'a' AND day = 1 IF EXISTS
--
error invalid

UPDATE hits SET views = views + 1 WHERE page = 'a'
--
error invalid

UPDATE hits SET views = views + 1 WHERE page = 'a' AND day > 1
--
error invalid

UPDATE plain SET v = v + 1 WHERE k = 1
--
error invalid

UPDATE plain SET v += 1 WHERE k = 1
--
error invalid

UPDATE plain SET v -= 1 WHERE k = 1
--
error invalid

# static ones
UPDATE totals SET all_views = all_views + 1, views = views + 1 WHERE site = 's' AND page = 'p'
--
ok

UPDATE totals SET all_views = all_views + 1 WHERE site = 's'
--
ok

UPDATE totals SET all_views = all_views + 1 WHERE site = 'only'
--
ok

UPDATE totals SET all_views += 5 WHERE site = 's' AND page = 'q'
--
error invalid

SELECT * FROM totals
--
site text | page text | all_views counter | views counter
'only' | null | 1 | null
's' | 'p' | 2 | 1

SELECT DISTINCT site, all_views FROM totals WHERE site = 's'
--
site text | all_views counter
's' | 2

DELETE all_views FROM totals WHERE site = 's'
--
ok

SELECT * FROM totals WHERE site = 's'
--
site text | page text | all_views counter | views counter
's' | 'p' | null | 1

# batches
BEGIN COUNTER BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; UPDATE hits SET views += 2 WHERE page = 'x' AND day = 1; UPDATE hits SET likes += 2 WHERE page = 'y' AND day = 1; APPLY BATCH
--
ok

BEGIN UNLOGGED BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; UPDATE hits SET views += 2 WHERE page = 'x' AND day = 1; APPLY BATCH
--
ok

BEGIN BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; APPLY BATCH
--
error invalid

BEGIN BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; INSERT INTO plain (k, v) VALUES (1, 1); APPLY BATCH
--
error invalid

BEGIN UNLOGGED BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; INSERT INTO plain (k, v) VALUES (1, 1); APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; INSERT INTO plain (k, v) VALUES (1, 1); APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH INSERT INTO plain (k, v) VALUES (1, 1); APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH USING TIMESTAMP 5 UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; APPLY BATCH
--
error invalid

BEGIN UNLOGGED BATCH USING TIMESTAMP 5 UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH APPLY BATCH
--
ok

BEGIN BATCH DELETE FROM hits WHERE page = 'y' AND day = 1; APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH DELETE FROM hits WHERE page = 'y' AND day = 1; APPLY BATCH
--
ok

BEGIN COUNTER BATCH DELETE FROM hits WHERE page = 'x' AND day = 2; UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; UPDATE totals SET all_views += 1 WHERE site = 'batch'; APPLY BATCH
--
ok

SELECT * FROM hits WHERE page IN ('x', 'y')
--
page text | day int | likes counter | views counter
'x' | 1 | null | 7

SELECT * FROM totals WHERE site = 'batch'
--
site text | page text | all_views counter | views counter
'batch' | null | 1 | null

BEGIN COUNTER BATCH DELETE FROM hits WHERE page = 'x' AND day = 1; UPDATE hits SET views += 1 WHERE page = 'x' AND day = 1; APPLY BATCH
--
ok

@ skip in Cassandra, a batch's deletion also removes the increments that follow it
SELECT * FROM hits WHERE page = 'x'
--
page text | day int | likes counter | views counter

# deletion
DELETE likes FROM hits WHERE page = 'a' AND day = 2
--
ok

SELECT * FROM hits WHERE page = 'a' AND day = 2
--
page text | day int | likes counter | views counter
'a' | 2 | null | -2

DELETE FROM hits WHERE page = 'a' AND day = 1
--
ok

DELETE FROM hits WHERE page = 'b'
--
ok

DELETE FROM hits WHERE page = 'c' AND day > 1
--
ok

SELECT * FROM hits WHERE page IN ('a', 'b', 'c')
--
page text | day int | likes counter | views counter
'a' | 2 | null | -2
'a' | 3 | null | 7
'c' | 1 | null | 1

UPDATE hits SET views += 3 WHERE page = 'b' AND day = 1
--
ok

@ skip Cassandra counts on from what was deleted
SELECT * FROM hits WHERE page = 'b'
--
page text | day int | likes counter | views counter
'b' | 1 | null | 4

TRUNCATE hits
--
ok

SELECT * FROM hits
--
page text | day int | likes counter | views counter

# the schema
ALTER TABLE hits ADD shares counter
--
schema UPDATED TABLE

ALTER TABLE hits ADD wrong int
--
error configuration

ALTER TABLE plain ADD wrong counter
--
error configuration

ALTER TABLE hits ADD wrong counter static
--
schema UPDATED TABLE

UPDATE hits SET shares = shares + 2 WHERE page = 'new' AND day = 1
--
ok

SELECT * FROM hits
--
page text | day int | wrong counter | likes counter | shares counter | views counter
'new' | 1 | null | null | 2 | null

ALTER TABLE hits DROP likes
--
schema UPDATED TABLE

ALTER TABLE hits ADD likes counter
--
error invalid

ALTER TABLE hits DROP likes
--
error invalid

ALTER TABLE hits ADD likes bigint
--
error invalid

ALTER TABLE hits WITH default_time_to_live = 10
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c counter) WITH default_time_to_live = 10
--
error invalid

CREATE TABLE wrong (k int, c counter, PRIMARY KEY (k, c))
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c list<counter>)
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c frozen<list<counter>>)
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c set<counter>)
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c tuple<counter, int>)
--
error invalid

CREATE TABLE wrong (k int PRIMARY KEY, c frozen<counter>)
--
error syntax

CREATE TABLE wrong (k int, r int, c counter, s int static, PRIMARY KEY (k, r))
--
error invalid

CREATE TABLE wrong (k int, r int, c int, s counter static, PRIMARY KEY (k, r))
--
error invalid

CREATE TYPE wrong (c counter)
--
error invalid

CREATE INDEX ON hits (views)
--
error invalid

CREATE CUSTOM INDEX ON hits (views) USING 'StorageAttachedIndex'
--
error invalid

CREATE CUSTOM INDEX ON hits (views) USING 'org.apache.cassandra.index.sasi.SASIIndex'
--
error invalid

CREATE INDEX ON hits (day)
--
error invalid

CREATE CUSTOM INDEX ON hits (day) USING 'StorageAttachedIndex'
--
error invalid

CREATE TABLE large (k int PRIMARY KEY, c counter)
--
schema CREATED TABLE

UPDATE large SET c += 9223372036854775807 WHERE k = 1
--
ok

UPDATE large SET c += 1 WHERE k = 1
--
ok

SELECT * FROM large
--
k int | c counter
1 | -9223372036854775808

UPDATE large SET c += 9223372036854775808 WHERE k = 1
--
error invalid

UPDATE large SET c -= -9223372036854775808 WHERE k = 2
--
error invalid

UPDATE large SET c += -9223372036854775808 WHERE k = 2
--
ok

SELECT * FROM large
--
k int | c counter
1 | -9223372036854775808
2 | -9223372036854775808
