# What a SELECT may compute, and the names and types of its columns.
CREATE TYPE point (x int, y int)
--
schema CREATED TYPE

CREATE TABLE things (id int PRIMARY KEY, name text, code ascii, n int, big bigint, small smallint, tiny tinyint, v varint, price decimal, f float, d double, ok boolean, at timestamp, day date, clock time, u uuid, tu timeuuid, raw blob, ip inet, tags set<text>, items list<int>, m map<text, int>, p frozen<point>, live point, pair tuple<int, text>, wait duration)
--
schema CREATED TABLE

@ at 1000
INSERT INTO things (id, name, code, n, big, small, tiny, v, price, f, d, ok, at, day, clock, u, tu, raw, ip, tags, items, m, p, live, pair, wait) VALUES (1, 'Änne', 'abc', -7, 5000000000, 300, -5, 12345678901234567890, 12.345, 1.5, 2.75, true, '2024-02-29 13:14:15.678+0000', '2024-02-29', '13:14:15.678901234', 123e4567-e89b-42d3-a456-426614174000, 8e3f7000-a888-11ee-8000-000000000001, 0xcafe, '10.1.2.3', {'b', 'a'}, [3, 1, 2], {'k': 1, 'l': 2}, {x: 1, y: 2}, {x: 3}, (1, 'one'), 1mo2d3h)
--
ok

@ at 2000
UPDATE things SET n = -7, items = items + [9] WHERE id = 1
--
ok

@ at 3000
INSERT INTO things (id) VALUES (2)
--
ok

SELECT writetime(name), writetime(n), ttl(name) FROM things WHERE id = 1
--
writetime(name) bigint | writetime(n) bigint | ttl(name) int
1000 | 2000 | null

SELECT writetime(n) AS w, WRITETIME(tags), maxwritetime(items), maxwritetime(name) FROM things WHERE id = 1
--
w bigint | writetime(tags) list<bigint> | maxwritetime(items) bigint | maxwritetime(name) bigint
2000 | [1000, 1000] | 2000 | 1000

SELECT writetime(id) FROM things
--
error invalid

SELECT writetime(p), writetime(live), maxwritetime(live) FROM things WHERE id = 1
--
writetime(p) bigint | writetime(live) list<bigint> | maxwritetime(live) bigint
1000 | [1000, null] | 1000

SELECT writetime(live.x), writetime(m['k']) FROM things WHERE id = 1
--
writetime(live.x) bigint | writetime(m['k']) bigint
1000 | 1000

SELECT writetime(name), writetime(items) FROM things WHERE id = 2
--
writetime(name) bigint | writetime(items) list<bigint>
null | null

@ skip an overflow is an error
SELECT cast(n AS text), cast(n AS bigint), cast(big AS int), cast(price AS int), cast(d AS int), cast(f AS text) FROM things WHERE id = 1
--
cast(n as text) text | cast(n as bigint) bigint | cast(big as int) int | cast(price as int) int | cast(d as int) int | cast(f as text) text
'-7' | -7 | 705032704 | 12 | 2 | '1.5'

# The columns of that answer which are the same here.
SELECT cast(n AS text), cast(n AS bigint), cast(price AS int), cast(d AS int), cast(f AS text) FROM things WHERE id = 1
--
cast(n as text) text | cast(n as bigint) bigint | cast(price as int) int | cast(d as int) int | cast(f as text) text
'-7' | -7 | 12 | 2 | '1.5'

@ skip an overflow is an error
SELECT cast(small AS tinyint), cast(v AS bigint), cast(price AS double), cast(d AS decimal), cast(ok AS text) FROM things WHERE id = 1
--
cast(small as tinyint) tinyint | cast(v as bigint) bigint | cast(price as double) double | cast(d as decimal) decimal | cast(ok as text) text
44 | -6101065172474983726 | 12.345 | 2.75 | 'true'

# The columns of that answer which are the same here.
SELECT cast(price AS double), cast(d AS decimal), cast(ok AS text) FROM things WHERE id = 1
--
cast(price as double) double | cast(d as decimal) decimal | cast(ok as text) text
12.345 | 2.75 | 'true'

SELECT cast(at AS date), cast(at AS text), cast(day AS timestamp), cast(day AS text), cast(tu AS timestamp), cast(tu AS date) FROM things WHERE id = 1
--
cast(at as date) date | cast(at as text) text | cast(day as timestamp) timestamp | cast(day as text) text | cast(tu as timestamp) timestamp | cast(tu as date) date
2024-02-29 | '2024-02-29T13:14:15.678Z' | 1709164800000ms | '2024-02-29' | 1704101495060ms | 2024-01-01

SELECT cast(clock AS text), cast(u AS text), cast(ip AS text), cast(code AS text) FROM things WHERE id = 1
--
cast(clock as text) text | cast(u as text) text | cast(ip as text) text | cast(code as text) text
'13:14:15.678901234' | '123e4567-e89b-42d3-a456-426614174000' | '10.1.2.3' | 'abc'

SELECT cast(name AS int) FROM things WHERE id = 1
--
error invalid

SELECT cast(n AS boolean) FROM things WHERE id = 1
--
error invalid

SELECT cast(n AS text) FROM things WHERE id = 2
--
cast(n as text) text
null

# Both spellings of every time function.
SELECT toDate(at), to_date(tu), toTimestamp(day), to_timestamp(tu), toUnixTimestamp(at), to_unix_timestamp(day) FROM things WHERE id = 1
--
system.todate(at) date | system.to_date(tu) date | system.totimestamp(day) timestamp | system.to_timestamp(tu) timestamp | system.tounixtimestamp(at) bigint | system.to_unix_timestamp(day) bigint
2024-02-29 | 2024-01-01 | 1709164800000ms | 1704101495060ms | 1709212455678 | 1709164800000

SELECT dateOf(tu), unixTimestampOf(tu) FROM things WHERE id = 1
--
error invalid

SELECT minTimeuuid('2024-01-01 00:00+0000'), max_timeuuid('2024-01-01 00:00+0000'), min_timeuuid(at) FROM things WHERE id = 1
--
system.mintimeuuid('2024-01-01 00:00+0000') timeuuid | system.max_timeuuid('2024-01-01 00:00+0000') timeuuid | system.min_timeuuid(at) timeuuid
b4cc8000-a838-11ee-8080-808080808080 | b4cca70f-a838-11ee-7f7f-7f7f7f7f7f7f | 702b21e0-d704-11ee-8080-808080808080

@ shape
SELECT now(), uuid(), currentTimestamp(), current_timestamp(), currentDate(), current_date(), currentTime(), current_time(), currentTimeUUID(), current_timeuuid() FROM things
--
system.now() timeuuid | system.uuid() uuid | system.currenttimestamp() timestamp | system.current_timestamp() timestamp | system.currentdate() date | system.current_date() date | system.currenttime() time | system.current_time() time | system.currenttimeuuid() timeuuid | system.current_timeuuid() timeuuid
708fa570-fb00-11f1-902e-6b7435a7871e | b01f8a97-a77e-4900-b15a-8f7b49254732 | 1797611473223ms | 1797611473223ms | 2026-12-18 | 2026-12-18 | 59473223654862ns | 59473223736477ns | 708fa57a-fb00-11f1-902e-6b7435a7871e | 708fa584-fb00-11f1-902e-6b7435a7871e
708fa58e-fb00-11f1-902e-6b7435a7871e | 6d005fa7-17fd-4d68-b5e9-232fceeae23a | 1797611473223ms | 1797611473223ms | 2026-12-18 | 2026-12-18 | 59473223835760ns | 59473223871881ns | 708fa598-fb00-11f1-902e-6b7435a7871e | 708fa5a2-fb00-11f1-902e-6b7435a7871e

SELECT intAsBlob(n), blobAsInt(0x0000002a), text_as_blob(name), blob_as_text(0x6869), bigintAsBlob(big), blobAsBoolean(0x01) FROM things WHERE id = 1
--
system.intasblob(n) blob | system.blobasint(0x0000002a) int | system.text_as_blob(name) blob | system.blob_as_text(0x6869) text | system.bigintasblob(big) blob | system.blobasboolean(0x01) boolean
0xfffffff9 | 42 | 0xc3846e6e65 | 'hi' | 0x000000012a05f200 | true

SELECT blobAsInt(0x01) FROM things WHERE id = 1
--
error invalid

SELECT blobAsInt(raw) FROM things WHERE id = 1
--
error invalid

SELECT timestampAsBlob(at), varintAsBlob(v), decimalAsBlob(price), doubleAsBlob(d), inetAsBlob(ip), uuidAsBlob(u) FROM things WHERE id = 1
--
system.timestampasblob(at) blob | system.varintasblob(v) blob | system.decimalasblob(price) blob | system.doubleasblob(d) blob | system.inetasblob(ip) blob | system.uuidasblob(u) blob
0x0000018df50052fe | 0x00ab54a98ceb1f0ad2 | 0x000000033039 | 0x4006000000000000 | 0x0a010203 | 0x123e4567e89b42d3a456426614174000

# Collections.
SELECT map_keys(m), map_values(m), collection_count(m), collection_count(tags), collection_count(items) FROM things WHERE id = 1
--
system.map_keys(m) set<text> | system.map_values(m) list<int> | system.collection_count(m) int | system.collection_count(tags) int | system.collection_count(items) int
{'k', 'l'} | [1, 2] | 2 | 2 | 4

SELECT collection_min(items), collection_max(items), collection_sum(items), collection_avg(items), collection_min(tags) FROM things WHERE id = 1
--
system.collection_min(items) int | system.collection_max(items) int | system.collection_sum(items) int | system.collection_avg(items) int | system.collection_min(tags) text
1 | 9 | 15 | 3 | 'a'

SELECT collection_sum(tags) FROM things WHERE id = 1
--
error invalid

SELECT map_keys(m), collection_count(items), collection_max(items) FROM things WHERE id = 2
--
system.map_keys(m) set<text> | system.collection_count(items) int | system.collection_max(items) int
null | null | null

SELECT m['k'], m['nope'], tags['a'], tags['z'] FROM things WHERE id = 1
--
m['k'] int | m['nope'] int | tags['a'] text | tags['z'] text
1 | null | 'a' | null

SELECT items[0] FROM things WHERE id = 1
--
error invalid

SELECT m['a'..'k'], m['l'..], m[..'k'], tags['b'..] FROM things WHERE id = 1
--
m['a'..'k'] map<text, int> | m['l'..] map<text, int> | m[..'k'] map<text, int> | tags['b'..] set<text>
{'k': 1} | {'l': 2} | {'k': 1} | {'b'}

SELECT abs(n), exp(tiny), log(d), round(price), round(d), round(f), abs(price) FROM things WHERE id = 1
--
system.abs(n) int | system.exp(tiny) tinyint | system.log(d) double | system.round(price) decimal | system.round(d) double | system.round(f) float | system.abs(price) decimal
7 | 0 | 1.0116009116784799 | 12 | 3.0 | 2.0 | 12.345

@ skip nobody counts on 32 digits
SELECT log10(price) FROM things WHERE id = 1
--
system.log10(price) decimal
1.0914910942679510818489967651302

SELECT abs(name) FROM things WHERE id = 1
--
error invalid

SELECT n + 1, n - big, n * d, price / 2, big % 7, -(n), n / 2, f + d FROM things WHERE id = 1
--
n + 1 int | n - big bigint | n * d double | price / 2 decimal | big % 7 bigint | -(n) int | n / 2 int | f + d double
-6 | -5000000007 | -19.25 | 6.1725 | 2 | 7 | -3 | 4.25

@ skip -n is read as the start of -NaN
SELECT -n, d FROM things WHERE id = 1
--
error syntax

SELECT -big, -(-7 + n) FROM things WHERE id = 1
--
-big bigint | -(-7 + n) int
-5000000000 | 14

SELECT n + price, v * 2, tiny + small, price * f, (n + 1) * 2, n + 1 * 2 FROM things WHERE id = 1
--
n + price decimal | v * 2 varint | tiny + small smallint | price * f decimal | (n + 1) * 2 int | n + 1 * 2 int
5.345 | 24691357802469135780 | 295 | 18.5175 | -12 | -5

SELECT n / 0 FROM things WHERE id = 1
--
error function-failure

SELECT d / 0, n % 0.0 FROM things WHERE id = 1
--
d / 0 double | n % 0.0 double
inf | nan

SELECT n + null FROM things WHERE id = 1
--
error invalid

SELECT n + 1 FROM things WHERE id = 2
--
n + 1 int
null

SELECT name + 'x' FROM things WHERE id = 1
--
name + 'x' text
'Ännex'

SELECT at + 1d, at - 2h, day + 1mo, day - 1d FROM things WHERE id = 1
--
at + 1d timestamp | at - 2h timestamp | day + 1mo date | day - 1d date
1709298855678ms | 1709205255678ms | 2024-03-29 | 2024-02-28

SELECT day + 1h FROM things WHERE id = 1
--
error function-failure

# User types and tuples.
SELECT p.x, live.x, live.y, p FROM things WHERE id = 1
--
p.x int | live.x int | live.y int | p point{x int, y int}
1 | 3 | null | {x: 1, y: 2}

SELECT p.z FROM things WHERE id = 1
--
error invalid

SELECT pair[0] FROM things WHERE id = 1
--
error invalid

SELECT (int)5, (text)'a' AS a, (decimal)1.50 FROM things WHERE id = 1
--
(int)5 int | a text | (decimal)1.50 decimal
5 | 'a' | 1.50

SELECT 5 FROM things WHERE id = 1
--
error invalid

SELECT (bigint)n, (text)name AS t FROM things WHERE id = 1
--
error invalid

SELECT [n, 1], {name}, (n, name), (map<text, int>){'a': n} FROM things WHERE id = 1
--
[n, 1] list<int> | {name} set<text> | (n, name) tuple<int, text> | (map<text, int>){'a': n} map<text, int>
[-7, 1] | {'Änne'} | (-7, 'Änne') | {'a': -7}

# Names of columns: an alias, capitals, the same twice.
SELECT name AS "Name", name AS Other, name, name FROM things WHERE id = 1
--
Name text | other text | name text | name text
'Änne' | 'Änne' | 'Änne' | 'Änne'

SELECT nothing(name) FROM things
--
error invalid

SELECT token(name) FROM things
--
error invalid

SELECT token(id), token(5) FROM things WHERE id = 1
--
system.token(id) bigint | system.token(5) bigint
-4069959284402364209 | -7509452495886106294

SELECT length(name), octet_length(name), length(raw) FROM things WHERE id = 1
--
error invalid

# Masks.
SELECT mask_null(name), mask_default(name), mask_default(n), mask_replace(name, 'secret') FROM things WHERE id = 1
--
system.mask_null(name) text | system.mask_default(name) text | system.mask_default(n) int | system.mask_replace(name, 'secret') text
null | '****' | 0 | 'secret'

SELECT mask_inner(name, 1, 1), mask_outer(name, 1, 1), mask_inner(code, 1, null, '#'), mask_inner(name, null, 1) FROM things WHERE id = 1
--
system.mask_inner(name, 1, 1) text | system.mask_outer(name, 1, 1) text | system.mask_inner(code, 1, NULL, '#') ascii | system.mask_inner(name, NULL, 1) text
'Ä**e' | '*nn*' | 'a##' | '***e'

SELECT mask_default(tags), mask_default(at), mask_default(ok), mask_default(u), mask_default(price) FROM things WHERE id = 1
--
system.mask_default(tags) set<text> | system.mask_default(at) timestamp | system.mask_default(ok) boolean | system.mask_default(u) uuid | system.mask_default(price) decimal
{} | 0ms | false | 00000000-0000-0000-0000-000000000000 | 0

@ prepare
SELECT n + (int)?, (text)?, m[?] FROM things WHERE id = ?
--
markers [selection] int, [selection] text, key(m) text, id int
keys 3
columns n + (int)? int, (text)? text, m[?] int

@ bind 3, 1
SELECT n + ? FROM things WHERE id = ?
--
error invalid

@ bind 3, 1
SELECT n + (int)? FROM things WHERE id = ?
--
n + (int)? int
-4

@ bind "k", 1
SELECT m[?] FROM things WHERE id = ?
--
m[?] int
1
