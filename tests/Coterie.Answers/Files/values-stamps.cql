# Names of types, write times of parts of collections, sums and means.
CREATE TYPE "My Type" (a int, "B c" text)
--
schema CREATED TYPE

CREATE TYPE "Straße" (a int)
--
schema CREATED TYPE

CREATE TYPE "a""b" (a int, "x""y" int)
--
schema CREATED TYPE

CREATE TYPE "Up" (a int, b frozen<"My Type">)
--
schema CREATED TYPE

CREATE TYPE "" (a int)
--
error syntax

CREATE TYPE x-y (a int)
--
error syntax

CREATE TYPE "a<b>,c" (a int)
--
schema CREATED TYPE

CREATE TYPE "int" (a int)
--
schema CREATED TYPE

CREATE TYPE "Int" (a int)
--
schema CREATED TYPE

CREATE TYPE "a.b" (a int)
--
schema CREATED TYPE

CREATE TYPE e ("" int)
--
error syntax

CREATE TABLE q (id int PRIMARY KEY, m frozen<"My Type">, l "My Type", up frozen<"Up">, ll list<frozen<"My Type">>, w frozen<"a""b">, z frozen<"a<b>,c">, i frozen<"Int">)
--
schema CREATED TABLE

INSERT INTO q (id, m, l, up, ll, w, z) VALUES (1, {a: 1, "B c": 'x'}, {a: 2}, {a: 1, b: {a: 5, "B c": 'q'}}, [{a: 7}], {a: 1, "x""y": 3}, {a: 4})
--
ok

SELECT * FROM q
--
id int | i Int{a int} | l My Type{a int, B c text} | ll list<My Type{a int, B c text}> | m My Type{a int, B c text} | up Up{a int, b My Type{a int, B c text}} | w a"b{a int, x"y int} | z a<b>,c{a int}
1 | null | {a: 2, B c: null} | [{a: 7, B c: null}] | {a: 1, B c: 'x'} | {a: 1, b: {a: 5, B c: 'q'}} | {a: 1, x"y: 3} | {a: 4}

SELECT m."B c", m.a, l."B c", toJson(m), up.b.a FROM q
--
m.B c text | m.a int | l.B c text | system.tojson(m) text | up.b.a int
'x' | 1 | null | '{"a": 1, "\"B c\"": "x"}' | 5

ALTER TYPE "My Type" ADD c int
--
schema UPDATED TYPE

ALTER TYPE "My Type" RENAME a TO "A"
--
schema UPDATED TYPE

SELECT m FROM q
--
m My Type{A int, B c text, c int}
{A: 1, B c: 'x', c: null}

DROP TYPE "My Type"
--
error invalid

DROP TABLE q
--
schema DROPPED TABLE

DROP TYPE "Up"
--
schema DROPPED TYPE

DROP TYPE "My Type"
--
schema DROPPED TYPE

CREATE TABLE k (a text PRIMARY KEY, "My Col" int, "x""y" int)
--
schema CREATED TABLE

INSERT INTO k (a, "My Col", "x""y") VALUES ('a', 1, 2)
--
ok

SELECT "My Col", "x""y" FROM k
--
My Col int | x"y int
1 | 2

CREATE TABLE w (id int PRIMARY KEY, tags set<text>, m map<text, int>, fs frozen<set<text>>, fm frozen<map<text,int>>, l list<int>, d duration, x double, f float, p decimal)
--
schema CREATED TABLE

@ at 1000
INSERT INTO w (id, tags, m, fs, fm, l) VALUES (1, {'a','b','c'}, {'a':1,'b':2,'c':3}, {'a','b'}, {'a':1}, [1,2])
--
ok

@ at 2000
UPDATE w USING TTL 100000 SET tags = tags + {'b'}, m['b'] = 5 WHERE id = 1
--
ok

SELECT writetime(tags['a'..'b']), writetime(tags['b'..]), writetime(tags[..'a']), writetime(tags['x'..]), maxwritetime(tags['a'..]), maxwritetime(tags['x'..]) FROM w
--
writetime(tags['a'..'b']) list<bigint> | writetime(tags['b'..]) list<bigint> | writetime(tags[..'a']) list<bigint> | writetime(tags['x'..]) list<bigint> | maxwritetime(tags['a'..]) bigint | maxwritetime(tags['x'..]) bigint
[1000, 2000] | [2000, 1000] | [1000] | null | 2000 | null

SELECT writetime(m['a'..'b']), writetime(m['b'..]), writetime(m[..'a']), writetime(m['x'..]), maxwritetime(m['a'..]), maxwritetime(m['b']) FROM w
--
writetime(m['a'..'b']) list<bigint> | writetime(m['b'..]) list<bigint> | writetime(m[..'a']) list<bigint> | writetime(m['x'..]) list<bigint> | maxwritetime(m['a'..]) bigint | maxwritetime(m['b']) bigint
[1000, 2000] | [2000, 1000] | [1000] | null | 2000 | 2000

SELECT writetime(fs['a'..]), writetime(fs['x'..]), writetime(fs['a']), writetime(fs['x']), writetime(fm['a'..]), writetime(fm['x']), maxwritetime(fm['x']), maxwritetime(fm['x'..]) FROM w
--
writetime(fs['a'..]) bigint | writetime(fs['x'..]) bigint | writetime(fs['a']) bigint | writetime(fs['x']) bigint | writetime(fm['a'..]) bigint | writetime(fm['x']) bigint | maxwritetime(fm['x']) bigint | maxwritetime(fm['x'..]) bigint
1000 | null | 1000 | null | 1000 | null | null | null

SELECT writetime(l[0]) FROM w
--
error invalid

SELECT writetime(l[0..1]) FROM w
--
error invalid

SELECT max(writetime(m)), count(writetime(m['b'])), min(writetime(tags)) FROM w
--
system.max(writetime(m)) list<bigint> | system.count(writetime(m['b'])) bigint | system.min(writetime(tags)) list<bigint>
[1000, 2000, 1000] | 1 | [1000, 2000, 1000]

INSERT INTO w (id, d, x) VALUES (2, 1mo2d, 0.1)
--
ok

INSERT INTO w (id, d, x) VALUES (3, 2d, 0.2)
--
ok

INSERT INTO w (id, d, x) VALUES (4, -5h, 0.3)
--
ok

INSERT INTO w (id, d, x) VALUES (5, 100h, 0.3)
--
ok

SELECT min(d), max(d) FROM w
--
system.min(d) duration | system.max(d) duration
0mo0d-18000000000000ns | 1mo2d0ns

SELECT sum(x), avg(x) FROM w
--
system.sum(x) double | system.avg(x) double
0.8999999999999999 | 0.22499999999999998

INSERT INTO w (id, x, f) VALUES (6, 1.7e308, 3.4e38)
--
ok

INSERT INTO w (id, x, f) VALUES (7, 1.7e308, 3.4e38)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f) FROM w
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float
inf | 5.666666666666667e+307 | inf | 3.3999999521443642e+38

INSERT INTO w (id, x, f) VALUES (8, -1.7e308, -3.4e38)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f) FROM w
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float
1.7e+308 | 2.4285714285714285e+307 | 3.3999999521443642e+38 | 1.1333332835774387e+38

INSERT INTO w (id, x, f) VALUES (9, NaN, Infinity)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f), min(x), max(x) FROM w
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.min(x) double | system.max(x) double
nan | nan | inf | inf | -1.7e+308 | nan

INSERT INTO w (id, x, f) VALUES (9, Infinity, Infinity)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f), min(x), max(x) FROM w
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.min(x) double | system.max(x) double
inf | inf | inf | inf | -1.7e+308 | inf

INSERT INTO w (id, x, f) VALUES (10, -Infinity, -Infinity)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f), min(x), max(x) FROM w
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.min(x) double | system.max(x) double
nan | nan | nan | nan | -inf | inf

CREATE TABLE y (id int PRIMARY KEY, x double, f float, p decimal, i int, b bigint, s smallint, t tinyint, v varint)
--
schema CREATED TABLE

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (1, 0.1, 0.1, 0.10, 2147483647, 9223372036854775807, 32767, 127, 9223372036854775808)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (2, 0.1, 0.1, 0.1, 1, 1, 1, 1, 1)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (3, 0.1, 0.1, 0.1, 1, 1, 1, 1, 1)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (4, 0.7, 0.7, 0.15, -1, -1, -1, -1, -1)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (5, 1e16, 1e16, 5, 5, 5, 5, 5, 5)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (6, 1, 1, 1, 1, 1, 1, 1, 1)
--
ok

INSERT INTO y (id, x, f, p, i, b, s, t, v) VALUES (7, 1, 1, 1, 1, 1, 1, 1, 1)
--
ok

SELECT sum(x), avg(x), sum(f), avg(f), sum(p), avg(p) FROM y
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.sum(p) decimal | system.avg(p) decimal
1.0000000000000002e+16 | 1428571428571428.8 | 1.0000000272564224e+16 | 1428571486683136.0 | 7.45 | 1.06

@ skip an overflow is an error
SELECT sum(i), avg(i), sum(b), avg(b), sum(s), avg(s), sum(t), avg(t), sum(v), avg(v) FROM y
--
system.sum(i) int | system.avg(i) int | system.sum(b) bigint | system.avg(b) bigint | system.sum(s) smallint | system.avg(s) smallint | system.sum(t) tinyint | system.avg(t) tinyint | system.sum(v) varint | system.avg(v) varint
-2147483641 | 306783379 | -9223372036854775801 | 1317624576693539402 | -32761 | 4682 | -121 | 19 | 9223372036854775816 | 1317624576693539402

# The columns of that answer which are the same here.
SELECT avg(i), avg(b), avg(s), avg(t), sum(v), avg(v) FROM y
--
system.avg(i) int | system.avg(b) bigint | system.avg(s) smallint | system.avg(t) tinyint | system.sum(v) varint | system.avg(v) varint
306783379 | 1317624576693539402 | 4682 | 19 | 9223372036854775816 | 1317624576693539402

SELECT sum(x), avg(x), sum(f), avg(f), sum(p), avg(p) FROM y WHERE id IN (1,2,3)
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.sum(p) decimal | system.avg(p) decimal
0.30000000000000004 | 0.10000000000000002 | 0.30000001192092896 | 0.10000000149011612 | 0.30 | 0.10

SELECT sum(x), avg(x), sum(f), avg(f), sum(p), avg(p) FROM y WHERE id IN (1,2,3,4)
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.sum(p) decimal | system.avg(p) decimal
1.0 | 0.25 | 1.0 | 0.25 | 0.45 | 0.11

SELECT sum(x), avg(x), sum(f), avg(f), sum(p), avg(p), sum(i), avg(i), max(i), sum(v), avg(v) FROM y WHERE id = 99
--
system.sum(x) double | system.avg(x) double | system.sum(f) float | system.avg(f) float | system.sum(p) decimal | system.avg(p) decimal | system.sum(i) int | system.avg(i) int | system.max(i) int | system.sum(v) varint | system.avg(v) varint
0.0 | 0.0 | 0.0 | 0.0 | 0 | 0 | 0 | 0 | null | 0 | 0

SELECT avg(cast(i as double)), sum(x + 1), avg(x * f) FROM y
--
system.avg(cast(i as double)) double | system.sum(x + 1) double | system.avg(x * f) double
306783379.28571427 | 1.000000000000001e+16 | 1.4285714675091747e+31
