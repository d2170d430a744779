# Who wins when two writes meet: the later timestamp; on a tie a deletion beats a value, and of two values the one whose bytes are greater.

CREATE TABLE sensors (id text PRIMARY KEY, reading int, unit text, ok boolean, level double)
--
schema CREATED TABLE

INSERT INTO sensors (id, reading, unit) VALUES ('a', 1, 'kPa') USING TIMESTAMP 100
--
ok

INSERT INTO sensors (id, reading) VALUES ('a', 2) USING TIMESTAMP 99
--
ok

SELECT id, reading, writetime(reading), writetime(unit) FROM sensors
--
id text | reading int | writetime(reading) bigint | writetime(unit) bigint
'a' | 1 | 100 | 100

UPDATE sensors USING TIMESTAMP 101 SET reading = 3 WHERE id = 'a'
--
ok

SELECT reading, writetime(reading), unit, writetime(unit), writetime(ok) FROM sensors WHERE id = 'a'
--
reading int | writetime(reading) bigint | unit text | writetime(unit) bigint | writetime(ok) bigint
3 | 101 | 'kPa' | 100 | null

# a tie: the greater bytes win, whichever came first
UPDATE sensors USING TIMESTAMP 200 SET reading = 10, unit = 'b' WHERE id = 'b'
--
ok

UPDATE sensors USING TIMESTAMP 200 SET reading = 9, unit = 'c' WHERE id = 'b'
--
ok

SELECT reading, unit FROM sensors WHERE id = 'b'
--
reading int | unit text
10 | 'c'

# a negative int has a high first bit: it beats every positive one
UPDATE sensors USING TIMESTAMP 200 SET reading = -1 WHERE id = 'b'
--
ok

SELECT reading FROM sensors WHERE id = 'b'
--
reading int
-1

UPDATE sensors USING TIMESTAMP 200 SET reading = -2 WHERE id = 'b'
--
ok

SELECT reading FROM sensors WHERE id = 'b'
--
reading int
-1

UPDATE sensors USING TIMESTAMP 200 SET level = 1.5, ok = true WHERE id = 'b'
--
ok

UPDATE sensors USING TIMESTAMP 200 SET level = -0.5, ok = false WHERE id = 'b'
--
ok

SELECT level, ok FROM sensors WHERE id = 'b'
--
level double | ok boolean
-0.5 | true

# longer text wins over its beginning; the empty one loses
UPDATE sensors USING TIMESTAMP 200 SET unit = 'cc' WHERE id = 'b'
--
ok

UPDATE sensors USING TIMESTAMP 200 SET unit = '' WHERE id = 'b'
--
ok

SELECT unit FROM sensors WHERE id = 'b'
--
unit text
'cc'

# null on the same timestamp wins over any value, before it and after it
UPDATE sensors USING TIMESTAMP 200 SET unit = null WHERE id = 'b'
--
ok

UPDATE sensors USING TIMESTAMP 200 SET unit = 'zzz' WHERE id = 'b'
--
ok

SELECT unit, writetime(unit) FROM sensors WHERE id = 'b'
--
unit text | writetime(unit) bigint
null | null

# a row deletion on the same timestamp wins; one microsecond later the value wins
DELETE FROM sensors USING TIMESTAMP 300 WHERE id = 'c'
--
ok

INSERT INTO sensors (id, reading) VALUES ('c', 1) USING TIMESTAMP 300
--
ok

SELECT * FROM sensors WHERE id = 'c'
--
id text | level double | ok boolean | reading int | unit text

INSERT INTO sensors (id, reading) VALUES ('c', 1) USING TIMESTAMP 301
--
ok

SELECT id, reading FROM sensors WHERE id = 'c'
--
id text | reading int
'c' | 1

# the deletion is older than the row: nothing goes
DELETE FROM sensors USING TIMESTAMP 300 WHERE id = 'c'
--
ok

SELECT id, reading FROM sensors WHERE id = 'c'
--
id text | reading int
'c' | 1

# the timestamp of the request counts only where the statement has none
@ at 400
INSERT INTO sensors (id, reading) VALUES ('d', 4)
--
ok

@ at 9999
INSERT INTO sensors (id, reading) VALUES ('d', 5) USING TIMESTAMP 399
--
ok

SELECT reading, writetime(reading) FROM sensors WHERE id = 'd'
--
reading int | writetime(reading) bigint
4 | 400

@ at 0
UPDATE sensors SET unit = 'zero' WHERE id = 'd'
--
ok

@ at -5
UPDATE sensors SET ok = true WHERE id = 'd'
--
ok

SELECT unit, writetime(unit), ok, writetime(ok) FROM sensors WHERE id = 'd'
--
unit text | writetime(unit) bigint | ok boolean | writetime(ok) bigint
'zero' | 0 | true | -5

# by marker
@ bind "e", 5, 500
INSERT INTO sensors (id, reading) VALUES (?, ?) USING TIMESTAMP ?
--
ok

@ at 501
@ bind "e", 6, unset
INSERT INTO sensors (id, reading) VALUES (?, ?) USING TIMESTAMP ?
--
ok

SELECT reading, writetime(reading) FROM sensors WHERE id = 'e'
--
reading int | writetime(reading) bigint
6 | 501

@ bind "e", 6, null
INSERT INTO sensors (id, reading) VALUES (?, ?) USING TIMESTAMP ?
--
error invalid

# the ends of the range
INSERT INTO sensors (id, reading) VALUES ('f', 1) USING TIMESTAMP -9223372036854775807
--
ok

SELECT reading, writetime(reading) FROM sensors WHERE id = 'f'
--
reading int | writetime(reading) bigint
1 | -9223372036854775807

@ skip a timestamp more than three days ahead is refused
INSERT INTO sensors (id, reading) VALUES ('f', 2) USING TIMESTAMP 9223372036854775807
--
ok

INSERT INTO sensors (id, reading) VALUES ('f', 3)
--
ok

@ skip a timestamp more than three days ahead is refused
SELECT reading, writetime(reading) FROM sensors WHERE id = 'f'
--
reading int | writetime(reading) bigint
2 | 9223372036854775807

INSERT INTO sensors (id, reading) VALUES ('f', 4) USING TIMESTAMP 9223372036854775808
--
error invalid

@ at -9223372036854775808
INSERT INTO sensors (id, reading) VALUES ('f', 5)
--
error protocol

INSERT INTO sensors (id, reading) VALUES ('f', 6) USING TIMESTAMP '2024-01-01'
--
error syntax

# a client that counts in milliseconds loses against one that counts in microseconds
@ at 1700000000000000
INSERT INTO sensors (id, unit) VALUES ('g', 'first, in microseconds')
--
ok

@ at 1700000060000
INSERT INTO sensors (id, unit) VALUES ('g', 'a minute later, in milliseconds')
--
ok

SELECT unit FROM sensors WHERE id = 'g'
--
unit text
'first, in microseconds'
