# Aggregates and GROUP BY. First the types of the results: they are the types of the column, even where it overflows.
CREATE TABLE numbers (k int, c int, ti tinyint, si smallint, i int, b bigint, v varint, d decimal, f float, o double, t text, at timestamp, s int static, l list<int>, PRIMARY KEY (k, c))
--
schema CREATED TABLE

# Nothing there yet: one row all the same.
SELECT count(*), count(i), sum(i), avg(i), min(i), max(i) FROM numbers
--
count bigint | system.count(i) bigint | system.sum(i) int | system.avg(i) int | system.min(i) int | system.max(i) int
0 | 0 | 0 | 0 | null | null

SELECT sum(d), avg(d), sum(o), avg(f), min(t), max(at) FROM numbers
--
system.sum(d) decimal | system.avg(d) decimal | system.sum(o) double | system.avg(f) float | system.min(t) text | system.max(at) timestamp
0 | 0 | 0.0 | 0.0 | null | null

SELECT i FROM numbers
--
i int

SELECT k, count(*) FROM numbers GROUP BY k
--
k int | count bigint

SELECT k, sum(i) FROM numbers
--
k int | system.sum(i) int
null | 0

BEGIN BATCH
INSERT INTO numbers (k, c, ti, si, i, b, v, d, f, o, t, at, s, l) VALUES (1, 1, 100, 30000, 2147483647, 9223372036854775807, 1, 1.5, 0.1, 0.1, 'b', 1000, 7, [3]);
INSERT INTO numbers (k, c, ti, si, i, b, v, d, f, o, t, at, l) VALUES (1, 2, 100, 30000, 1, 1, 2, 2.25, 0.2, 0.2, 'a', 2000, [1, 2]);
INSERT INTO numbers (k, c, ti, si, i, b, v, d, f, o, t, at) VALUES (1, 3, null, null, null, null, null, null, null, null, null, null);
INSERT INTO numbers (k, c, ti, si, i, b, v, d, f, o, t, at) VALUES (2, 1, 1, 2, 3, 4, 5, 6, 7, 8, 'C', 3000);
INSERT INTO numbers (k, c, i, d) VALUES (2, 2, 4, 1);
INSERT INTO numbers (k, s) VALUES (3, 9);
APPLY BATCH
--
ok

@ skip an overflow is an error
SELECT sum(ti), sum(si), sum(i), sum(b) FROM numbers WHERE k = 1
--
system.sum(ti) tinyint | system.sum(si) smallint | system.sum(i) int | system.sum(b) bigint
-56 | -5536 | -2147483648 | -9223372036854775808

SELECT avg(ti), avg(si), avg(i), avg(b) FROM numbers WHERE k = 1
--
system.avg(ti) tinyint | system.avg(si) smallint | system.avg(i) int | system.avg(b) bigint
100 | 30000 | 1073741824 | 4611686018427387904

SELECT sum(v), avg(v), sum(d), avg(d) FROM numbers WHERE k = 1
--
system.sum(v) varint | system.avg(v) varint | system.sum(d) decimal | system.avg(d) decimal
3 | 1 | 3.75 | 1.88

SELECT sum(f), avg(f), sum(o), avg(o) FROM numbers WHERE k = 1
--
system.sum(f) float | system.avg(f) float | system.sum(o) double | system.avg(o) double
0.30000001192092896 | 0.15000000596046448 | 0.30000000000000004 | 0.15000000000000002

# Whole numbers stay whole: the mean of 3 and 4 is 3.
SELECT avg(i), avg(cast(i AS double)), sum(cast(i AS bigint)) FROM numbers WHERE k = 2
--
system.avg(i) int | system.avg(cast(i as double)) double | system.sum(cast(i as bigint)) bigint
3 | 3.5 | 7

SELECT min(t), max(t), min(at), max(at), min(d), max(l) FROM numbers
--
system.min(t) text | system.max(t) text | system.min(at) timestamp | system.max(at) timestamp | system.min(d) decimal | system.max(l) list<int>
'C' | 'b' | 1000ms | 3000ms | 1 | [3]

SELECT sum(t) FROM numbers
--
error invalid

SELECT avg(at) FROM numbers
--
error invalid

# Rows and values: nulls are not counted; a partition with only a static cell is one row.
SELECT count(*), count(1), count(i), count(s), count(c), count(k) FROM numbers
--
count bigint | count bigint | system.count(i) bigint | system.count(s) bigint | system.count(c) bigint | system.count(k) bigint
6 | 6 | 4 | 4 | 5 | 6

SELECT COUNT(*) AS total FROM numbers WHERE k IN (1, 2)
--
total bigint
5

SELECT count(*) FROM numbers LIMIT 2
--
count bigint
6

SELECT count(*) FROM numbers PER PARTITION LIMIT 1
--
error invalid

SELECT count(DISTINCT k) FROM numbers
--
error syntax

# A plain column beside an aggregate has the value of the first row.
SELECT k, c, t, max(c) FROM numbers WHERE k = 1
--
k int | c int | t text | system.max(c) int
1 | 1 | 'b' | 3

SELECT count(*), * FROM numbers
--
error syntax

SELECT max(c) - min(c), sum(c) * 2, max(c + 10) FROM numbers WHERE k = 1
--
system.max(c) - system.min(c) int | system.sum(c) * 2 int | system.max(c + 10) int
2 | 12 | 13

SELECT max(i) FROM numbers WHERE max(i) > 1
--
error syntax

SELECT max(writetime(i)) FROM numbers WHERE k = 9
--
system.max(writetime(i)) bigint
null

SELECT min(max(i)) FROM numbers
--
error invalid

SELECT abs(min(c)), toJson(max(t)) FROM numbers WHERE k = 1
--
system.abs(system.min(c)) int | system.tojson(system.max(t)) text
1 | '"b"'

# GROUP BY on a prefix of the primary key. Each plain column shows the first row of its group.
SELECT k, count(*), sum(i) FROM numbers WHERE k IN (2, 3) GROUP BY k
--
k int | count bigint | system.sum(i) int
2 | 2 | 7
3 | 1 | 0

SELECT k, c, s, t FROM numbers GROUP BY k
--
k int | c int | s int | t text
1 | 1 | 7 | 'b'
2 | 1 | null | 'C'
3 | null | 9 | null

SELECT k, count(*), count(c), max(s) FROM numbers GROUP BY k
--
k int | count bigint | system.count(c) bigint | system.max(s) int
1 | 3 | 3 | 7
2 | 2 | 2 | null
3 | 1 | 0 | 9

SELECT k, c, count(*) FROM numbers GROUP BY k, c
--
k int | c int | count bigint
1 | 1 | 1
1 | 2 | 1
1 | 3 | 1
2 | 1 | 1
2 | 2 | 1
3 | null | 1

SELECT count(*) FROM numbers GROUP BY k
--
count bigint
3
2
1

SELECT k, count(*) FROM numbers GROUP BY c
--
error invalid

SELECT k, count(*) FROM numbers GROUP BY k, t
--
error invalid

SELECT k, count(*) FROM numbers GROUP BY c, k
--
error invalid

SELECT k, count(*) FROM numbers WHERE k = 1 GROUP BY c
--
k int | count bigint
1 | 1
1 | 1
1 | 1

SELECT k, count(*) FROM numbers GROUP BY k LIMIT 2
--
k int | count bigint
1 | 3
2 | 2

SELECT k, c, count(*) FROM numbers GROUP BY k, c PER PARTITION LIMIT 1
--
k int | c int | count bigint
1 | 1 | 1
2 | 1 | 1
3 | null | 1

SELECT k, c, count(*) FROM numbers GROUP BY k, c PER PARTITION LIMIT 2 LIMIT 3
--
k int | c int | count bigint
1 | 1 | 1
1 | 2 | 1
2 | 1 | 1

SELECT k, c, max(c) FROM numbers WHERE k = 1 GROUP BY k ORDER BY c DESC
--
k int | c int | system.max(c) int
1 | 3 | 3

SELECT k, c, max(c) FROM numbers WHERE k = 1 GROUP BY k, c ORDER BY c DESC LIMIT 2
--
k int | c int | system.max(c) int
1 | 3 | 3
1 | 2 | 2

SELECT DISTINCT k, count(s) FROM numbers GROUP BY k
--
k int | system.count(s) bigint
1 | 1
2 | 0
3 | 1

@ page 1
SELECT k, count(*) FROM numbers GROUP BY k
--
k int | count bigint
1 | 3
-- page
2 | 2
-- page
3 | 1
-- page

@ page 2
SELECT k, c, count(*) FROM numbers GROUP BY k, c
--
k int | c int | count bigint
1 | 1 | 1
1 | 2 | 1
-- page
1 | 3 | 1
2 | 1 | 1
-- page
2 | 2 | 1
3 | null | 1
-- page

@ page 2
SELECT count(*), sum(c) FROM numbers
--
count bigint | system.sum(c) int
6 | 9

@ page 2
SELECT k, count(*) FROM numbers GROUP BY k LIMIT 3
--
k int | count bigint
1 | 3
2 | 2
-- page
3 | 1

# Groups of time: floor() on the last key column of a series.
CREATE TABLE series (metric text, at timestamp, value int, PRIMARY KEY (metric, at))
--
schema CREATED TABLE

BEGIN BATCH
INSERT INTO series (metric, at, value) VALUES ('cpu', '2024-01-01 10:00:10+0000', 1);
INSERT INTO series (metric, at, value) VALUES ('cpu', '2024-01-01 10:00:50+0000', 3);
INSERT INTO series (metric, at, value) VALUES ('cpu', '2024-01-01 10:01:00+0000', 5);
INSERT INTO series (metric, at, value) VALUES ('cpu', '2024-01-01 10:07:59+0000', 8);
INSERT INTO series (metric, at, value) VALUES ('cpu', '2024-01-02 00:00:00+0000', 9);
APPLY BATCH
--
ok

SELECT floor(at, 1m), max(value), count(*) FROM series WHERE metric = 'cpu' GROUP BY metric, floor(at, 1m)
--
system.floor(at, 1m) timestamp | system.max(value) int | count bigint
1704103200000ms | 3 | 2
1704103260000ms | 5 | 1
1704103620000ms | 8 | 1
1704153600000ms | 9 | 1

SELECT floor(at, 5m) AS slot, avg(value) FROM series WHERE metric = 'cpu' GROUP BY floor(at, 5m)
--
slot timestamp | system.avg(value) int
1704103200000ms | 3
1704103500000ms | 8
1704153600000ms | 9

SELECT floor(at, 1d), sum(value) FROM series GROUP BY metric, floor(at, 1d)
--
system.floor(at, 1d) timestamp | system.sum(value) int
1704067200000ms | 17
1704153600000ms | 9

SELECT floor(at, 2h, '2024-01-01 09:00+0000') FROM series WHERE metric = 'cpu'
--
system.floor(at, 2h, '2024-01-01 09:00+0000') timestamp
1704099600000ms
1704099600000ms
1704099600000ms
1704099600000ms
1704150000000ms

SELECT floor(at, 1ns) FROM series WHERE metric = 'cpu' LIMIT 1
--
error invalid

SELECT at, max(value) FROM series WHERE metric = 'cpu' GROUP BY metric, floor(value, 2)
--
error invalid
