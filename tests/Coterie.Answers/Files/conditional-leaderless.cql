# Writes under conditions in a keyspace as it is by default. First: what a refusal shows, which is no more than Cassandra has read.
CREATE TABLE t (k int, a int, s int static, z int static, v int, w text, PRIMARY KEY (k, a))
--
schema CREATED TABLE

INSERT INTO t (k, a, s, v) VALUES (1, 1, 5, 6) IF NOT EXISTS
--
[applied] boolean
true

INSERT INTO t (k, a, v) VALUES (1, 1, 7) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | null | null | 6 | null

INSERT INTO t (k, a, s) VALUES (1, 1, 7) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | 5 | null | 6 | null

INSERT INTO t (k, a, s, v) VALUES (1, 1, 7, 8) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | 5 | null | 6 | null

INSERT INTO t (k, s) VALUES (1, 7) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | 5 | null | null | null

UPDATE t SET v = 1 WHERE k = 1 AND a = 2 IF EXISTS
--
[applied] boolean
false

UPDATE t SET v = 1, z = 1 WHERE k = 1 AND a = 2 IF EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | null | 5 | null | null | null

UPDATE t SET z = 1 WHERE k = 1 AND a = 2 IF v = 1
--
[applied] boolean | v int
false | null

UPDATE t SET z = 1 WHERE k = 1 IF s = 1
--
[applied] boolean | s int
false | 5

UPDATE t SET v = 1 WHERE k = 1 AND a = 2 IF z = 1
--
[applied] boolean | z int
false | null

UPDATE t SET v = 1 WHERE k = 1 AND a = 2 IF s = 1
--
[applied] boolean | s int
false | 5

UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF s = 1 AND v = 2
--
[applied] boolean | v int | s int
false | 6 | 5

UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF w = 'x' AND z > 2 AND v != 6 AND s IN (1, 2)
--
[applied] boolean | w text | v int | z int | s int
false | null | 6 | null | 5

UPDATE t SET z = 1 WHERE k = 2 IF EXISTS
--
[applied] boolean
false

UPDATE t SET z = 1 WHERE k = 2 IF z = 1
--
[applied] boolean
false

INSERT INTO t (k, a) VALUES (2, 1)
--
ok

UPDATE t SET z = 1 WHERE k = 2 IF z = 1
--
[applied] boolean | z int
false | null

UPDATE t SET z = 1 WHERE k = 2 IF EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 2 | 1 | null | null | null | null

DELETE s FROM t WHERE k = 1 IF s = 6
--
[applied] boolean | s int
false | 5

DELETE FROM t WHERE k = 1 AND a = 2 IF EXISTS
--
[applied] boolean
false

DELETE FROM t WHERE k = 1 IF EXISTS
--
error invalid

DELETE FROM t WHERE k = 1 AND a > 1 IF s = 5
--
error invalid

DELETE FROM t WHERE k = 1 AND a IN (1, 2) IF v = 6
--
error invalid

UPDATE t SET v = 1 WHERE k IN (1, 2) AND a = 1 IF v = 1
--
error invalid

# Batches.
BEGIN BATCH UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF v = 1; UPDATE t SET v = 1 WHERE k = 1 AND a = 2 IF v = 1; APPLY BATCH
--
[applied] boolean | k int | a int | v int
false | 1 | 1 | 6

BEGIN BATCH UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF v = 1; UPDATE t SET v = 1 WHERE k = 1 AND a = 2 IF EXISTS; APPLY BATCH
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | null | null | 6 | null

BEGIN BATCH UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF v = 1; UPDATE t SET z = 1 WHERE k = 1 IF s = 1; APPLY BATCH
--
[applied] boolean | k int | a int | v int | s int
false | 1 | 1 | 6 | 5

BEGIN BATCH UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF EXISTS; UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF v = 7; APPLY BATCH
--
error invalid

BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 1, 1) IF NOT EXISTS; UPDATE t SET v = 1 WHERE k = 1 AND a = 1 IF EXISTS; APPLY BATCH
--
error invalid

BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 9, 1) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (1, 9, 2) IF NOT EXISTS; APPLY BATCH
--
[applied] boolean
true

BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 9, 1) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (1, 1, 2) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (1, 4, 2) IF NOT EXISTS; APPLY BATCH
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 1 | null | null | 6 | null
false | 1 | 9 | null | null | 2 | null

SELECT * FROM t WHERE k = 1
--
k int | a int | s int | z int | v int | w text
1 | 1 | 5 | null | 6 | null
1 | 9 | 5 | null | 2 | null

# What deletes more than one row spares what the batch writes.
BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 10, 1) IF NOT EXISTS; DELETE FROM t WHERE k = 1 AND a > 5; APPLY BATCH
--
[applied] boolean
true

@ skip the later statement of the batch wins
SELECT * FROM t WHERE k = 1
--
k int | a int | s int | z int | v int | w text
1 | 1 | 5 | null | 6 | null
1 | 10 | 5 | null | 1 | null

BEGIN BATCH UPDATE t SET v = 3 WHERE k = 1 AND a = 1 IF v = 6; DELETE FROM t WHERE k = 1; APPLY BATCH
--
[applied] boolean
true

@ skip the later statement of the batch wins
SELECT * FROM t WHERE k = 1
--
k int | a int | s int | z int | v int | w text
1 | 1 | null | null | 3 | null

@ skip the batch before it has deleted the row
BEGIN BATCH DELETE FROM t WHERE k = 1 AND a = 1 IF v = 3; INSERT INTO t (k, a, v) VALUES (1, 1, 9); APPLY BATCH
--
[applied] boolean
true

SELECT * FROM t WHERE k = 1
--
k int | a int | s int | z int | v int | w text

BEGIN UNLOGGED BATCH INSERT INTO t (k, a, v) VALUES (1, 10, 1) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (1, 11, 1); APPLY BATCH
--
[applied] boolean
true

BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 12, 1) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (2, 12, 1); APPLY BATCH
--
error invalid

BEGIN BATCH USING TIMESTAMP 5 INSERT INTO t (k, a, v) VALUES (1, 12, 1) IF NOT EXISTS; APPLY BATCH
--
error invalid

INSERT INTO t (k, a, v) VALUES (1, 12, 1) IF NOT EXISTS USING TIMESTAMP 5
--
error invalid

# One time for all of it, whatever its statements say.
BEGIN BATCH INSERT INTO t (k, a, v) VALUES (1, 20, 1) IF NOT EXISTS; INSERT INTO t (k, a, v) VALUES (1, 21, 1) USING TIMESTAMP 9000000000000000; APPLY BATCH
--
[applied] boolean
true

UPDATE t SET v = 2 WHERE k = 1 AND a = 21
--
ok

@ at 1000
UPDATE t SET v = 5 WHERE k = 1 AND a = 20 IF v = 1
--
[applied] boolean
true

SELECT a, v FROM t WHERE k = 1
--
a int | v int
10 | 1
11 | 1
20 | 5
21 | 2

# Levels.
@ level ANY
INSERT INTO t (k, a, v) VALUES (1, 40, 1) IF NOT EXISTS
--
[applied] boolean
true

@ level ONE
INSERT INTO t (k, a, v) VALUES (1, 40, 1) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 1 | 40 | null | null | 1 | null

@ level SERIAL
INSERT INTO t (k, a, v) VALUES (1, 41, 1) IF NOT EXISTS
--
error invalid

@ level SERIAL
INSERT INTO t (k, a, v) VALUES (1, 41, 1)
--
error invalid

@ level LOCAL_SERIAL
UPDATE t SET v = 1 WHERE k = 1 AND a = 40 IF v = 1
--
error invalid

@ serial LOCAL_SERIAL
INSERT INTO t (k, a, v) VALUES (1, 42, 1) IF NOT EXISTS
--
[applied] boolean
true

@ serial QUORUM
INSERT INTO t (k, a, v) VALUES (1, 43, 1) IF NOT EXISTS
--
error invalid

@ serial QUORUM
INSERT INTO t (k, a, v) VALUES (1, 43, 1)
--
ok

@ level EACH_QUORUM
INSERT INTO t (k, a, v) VALUES (1, 44, 1) IF NOT EXISTS
--
error invalid

@ level SERIAL
SELECT * FROM t WHERE k = 1 AND a = 40
--
k int | a int | s int | z int | v int | w text
1 | 40 | null | null | 1 | null

@ level LOCAL_SERIAL
SELECT count(*) FROM t WHERE k = 1
--
count bigint
7

@ level SERIAL
@ page 2
SELECT a, v FROM t WHERE k = 1 AND a > 20
--
a int | v int
21 | 2
40 | 1
-- page
42 | 1
43 | 1
-- page

@ level SERIAL
SELECT a, v FROM t
--
a int | v int
10 | 1
11 | 1
20 | 5
21 | 2
40 | 1
42 | 1
43 | 1
1 | null

# Times to live, JSON, rows that have nothing but their key.
INSERT INTO t (k, a, v) VALUES (3, 1, 1) IF NOT EXISTS USING TTL 500
--
[applied] boolean
true

UPDATE t USING TTL 500 SET w = 'x' WHERE k = 3 AND a = 1 IF v = 1
--
[applied] boolean
true

INSERT INTO t JSON '{"k": 3, "a": 2, "v": 3}' IF NOT EXISTS
--
[applied] boolean
true

INSERT INTO t JSON '{"k": 3, "a": 2, "v": 4}' IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 3 | 2 | null | null | 3 | null

INSERT INTO t (k, a, v) VALUES (3, 3, null) IF NOT EXISTS
--
[applied] boolean
true

INSERT INTO t (k, a, v) VALUES (3, 3, null) IF NOT EXISTS
--
[applied] boolean | k int | a int | s int | z int | v int | w text
false | 3 | 3 | null | null | null | null

UPDATE t SET v = null WHERE k = 3 AND a = 4 IF v = null
--
[applied] boolean
true

UPDATE t SET v = 1 WHERE k = 3 AND a = 4 IF EXISTS
--
[applied] boolean
false

@ bind 5, 3, 3, null
UPDATE t SET v = ? WHERE k = ? AND a = ? IF v = ?
--
[applied] boolean
true

@ bind 5, 3, 3, unset
UPDATE t SET v = ? WHERE k = ? AND a = ? IF v = ?
--
error invalid

@ bind 5, 3, 3, [5, 6]
UPDATE t SET v = ? WHERE k = ? AND a = ? IF v IN ?
--
[applied] boolean
true

@ bind 5, 3, 3, 7, unset
UPDATE t SET v = ? WHERE k = ? AND a = ? IF v IN (?, ?)
--
[applied] boolean | v int
false | 5

@ bind 5, 3, 3, null
UPDATE t SET v = ? WHERE k = ? AND a = ? IF v IN ?
--
error invalid

# Lists, which were written without a condition before, and are again.
CREATE TYPE point (x int, y text)
--
schema CREATED TYPE

CREATE TABLE p (k int PRIMARY KEY, v int, l list<int>, m map<text, int>, tags set<text>, u point, fu frozen<point>, fl frozen<list<int>>)
--
schema CREATED TABLE

INSERT INTO p (k, v, l) VALUES (1, 0, [10, 20, 30])
--
ok

UPDATE p SET l[1] = 21 WHERE k = 1 IF v = 0
--
[applied] boolean
true

SELECT l FROM p
--
l list<int>
[10, 21, 30]

UPDATE p SET l = l - [10] WHERE k = 1 IF v = 0
--
[applied] boolean
true

DELETE l[0] FROM p WHERE k = 1 IF v = 0
--
[applied] boolean
true

SELECT l FROM p
--
l list<int>
[30]

UPDATE p SET l = l + [40] WHERE k = 1 IF v = 0
--
[applied] boolean
true

UPDATE p SET l = [5] + l WHERE k = 1 IF v = 0
--
[applied] boolean
true

UPDATE p SET l[1] = 7 WHERE k = 1
--
ok

UPDATE p SET l = l + [50] WHERE k = 1
--
ok

UPDATE p SET l[3] = 51 WHERE k = 1 IF l[3] = 50 AND l[4] = null
--
[applied] boolean
true

SELECT l FROM p
--
l list<int>
[5, 7, 40, 51]

UPDATE p SET l = [1, 2, 3] WHERE k = 1 IF EXISTS
--
[applied] boolean
true

UPDATE p SET l = l + [4, 5] WHERE k = 1
--
ok

DELETE l[3] FROM p WHERE k = 1 IF l > [1, 2]
--
[applied] boolean
true

SELECT l FROM p
--
l list<int>
[1, 2, 3, 5]

# Other collections, and types of one's own.
UPDATE p SET m = {'x': 0, 'y': 5}, tags = {'a', 'b'}, u = {x: 1, y: 'p'}, fu = {x: 2}, fl = [7, 8] WHERE k = 1 IF m = {} AND tags = null
--
[applied] boolean
true

UPDATE p SET v = 1 WHERE k = 1 IF m['y'] > 4 AND m['z'] = null AND m != {'x': 0}
--
[applied] boolean
true

UPDATE p SET v = 1 WHERE k = 1 IF m['x'] IN (1, 2)
--
[applied] boolean | m map<text, int>
false | {'x': 0, 'y': 5}

UPDATE p SET v = 1 WHERE k = 1 IF tags CONTAINS 'a' AND m CONTAINS 5 AND m CONTAINS KEY 'x' AND l CONTAINS 2
--
[applied] boolean
true

UPDATE p SET v = 1 WHERE k = 1 IF tags CONTAINS 'z'
--
[applied] boolean | tags set<text>
false | {'a', 'b'}

UPDATE p SET v = 1 WHERE k = 2 IF m CONTAINS KEY 'z'
--
[applied] boolean
false

UPDATE p SET v = 1 WHERE k = 1 IF m CONTAINS null
--
error invalid

UPDATE p SET v = 1 WHERE k = 1 IF v CONTAINS 5
--
error invalid

@ prepare
UPDATE p SET v = 1 WHERE k = 1 IF m CONTAINS ? AND m CONTAINS KEY ? AND l CONTAINS ? AND tags CONTAINS ? AND l[?] = ?
--
markers value(m) int, key(m) text, value(l) int, value(tags) text, idx(l) int, value(l) int
keys 
columns 

UPDATE p SET u.y = 'q' WHERE k = 1 IF u.x = 1 AND u = {x: 1, y: 'p'} AND fu = {x: 2, y: null}
--
[applied] boolean
true

UPDATE p SET u.y = 'r' WHERE k = 1 IF u.y = 'p'
--
[applied] boolean | u point{x int, y text}
false | {x: 1, y: 'q'}

UPDATE p SET v = 1 WHERE k = 1 IF fu.x > 5
--
[applied] boolean | fu point{x int, y text}
false | {x: 2, y: null}

UPDATE p SET v = 1 WHERE k = 1 IF fl = [7] AND fu IN ({x: 2}, {x: 3})
--
[applied] boolean | fl list<int> | fu point{x int, y text}
false | [7, 8] | {x: 2, y: null}

# In a table without clustering columns a deletion is that of a partition.
BEGIN BATCH DELETE FROM p WHERE k = 1 IF v = 1; INSERT INTO p (k, v) VALUES (1, 9); APPLY BATCH
--
[applied] boolean
true

SELECT * FROM p
--
k int | fl list<int> | fu point{x int, y text} | l list<int> | m map<text, int> | tags set<text> | u point{x int, y text} | v int
1 | null | null | null | null | null | null | 9

UPDATE p SET v = 0 WHERE k = 1 IF k = 1
--
error invalid

UPDATE p SET v = 0 WHERE k = 1 IF v = 9 OR v = 1
--
error syntax

UPDATE p SET v = 0 WHERE k = 1 IF v BETWEEN 1 AND 3
--
error syntax

UPDATE p SET v = 0 WHERE k = 1 IF v = 8 + 1
--
[applied] boolean
true
