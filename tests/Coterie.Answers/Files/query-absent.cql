# Null in IN, durations, which have no order, and the token of an empty key.

CREATE TABLE some (p int, c int, d int, v int, f frozen<list<int>>, tp tuple<int, int>, PRIMARY KEY (p, c, d))
--
schema CREATED TABLE

INSERT INTO some (p, c, d, v, f, tp) VALUES (1, 1, 1, 10, [1], (1, 2))
--
ok

CREATE TABLE found (p int PRIMARY KEY, v int, w int, x int)
--
schema CREATED TABLE

CREATE INDEX ON found (v)
--
schema UPDATED TABLE

CREATE INDEX ON found (w) USING 'sai'
--
schema UPDATED TABLE

INSERT INTO found (p, v, w) VALUES (1, 1, 1)
--
ok

INSERT INTO found (p, v, w) VALUES (3, 1, 1)
--
ok

SELECT * FROM some WHERE v IN (null) ALLOW FILTERING
--
error invalid

SELECT * FROM some WHERE v IN (null, null) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int

SELECT * FROM some WHERE v = null ALLOW FILTERING
--
error invalid

SELECT * FROM some WHERE v > null ALLOW FILTERING
--
error invalid

@ bind null
SELECT * FROM some WHERE v IN (?) ALLOW FILTERING
--
error invalid

@ bind unset
SELECT * FROM some WHERE v IN (?) ALLOW FILTERING
--
error invalid

@ bind 1, unset
SELECT * FROM some WHERE v IN (?, ?) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int

SELECT * FROM some WHERE c IN (1, null) ALLOW FILTERING
--
error invalid

SELECT * FROM some WHERE d IN (1, null) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int
1 | 1 | 1 | [1] | (1, 2) | 10

SELECT * FROM some WHERE p = 1 AND d IN (1, null) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int
1 | 1 | 1 | [1] | (1, 2) | 10

SELECT * FROM some WHERE p = 1 AND c IN (1, null) ALLOW FILTERING
--
error invalid

SELECT * FROM some WHERE f IN ([1], null) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int
1 | 1 | 1 | [1] | (1, 2) | 10

SELECT * FROM some WHERE f IN ([1, null]) ALLOW FILTERING
--
error invalid

SELECT * FROM some WHERE tp IN ((1, 2), (null, 2)) ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int
1 | 1 | 1 | [1] | (1, 2) | 10

SELECT * FROM found WHERE v IN (1, null)
--
error invalid

SELECT * FROM found WHERE w IN (1, null)
--
error invalid

SELECT * FROM found WHERE v IN (1, null) ALLOW FILTERING
--
p int | v int | w int | x int
1 | 1 | 1 | null
3 | 1 | 1 | null

SELECT * FROM found WHERE w IN (1, null) ALLOW FILTERING
--
p int | v int | w int | x int
1 | 1 | 1 | null
3 | 1 | 1 | null

SELECT * FROM found WHERE w IN (1, 2)
--
error invalid

SELECT * FROM found WHERE v = 1 AND w IN (1, null) ALLOW FILTERING
--
p int | v int | w int | x int
1 | 1 | 1 | null
3 | 1 | 1 | null

SELECT * FROM found WHERE v = 1 AND x IN (1, null) ALLOW FILTERING
--
p int | v int | w int | x int

SELECT * FROM some WHERE v IN () ALLOW FILTERING
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int

SELECT * FROM some WHERE p IN ()
--
p int | c int | d int | f list<int> | tp tuple<int, int> | v int

SELECT * FROM some WHERE p IN (1, null)
--
error invalid

@ bind [1, null]
SELECT * FROM some WHERE p IN ?
--
error invalid

@ bind [1, null]
SELECT * FROM some WHERE p = 1 AND c IN ?
--
error invalid

SELECT * FROM some WHERE p = 1 AND c IN (1, null)
--
error invalid

CREATE TYPE du (a int, d duration)
--
schema CREATED TYPE

CREATE TABLE lasting (p text, c text, d duration, l list<duration>, fl frozen<list<duration>>, m map<text, duration>, tp tuple<int, duration>, u du, fu frozen<du>, ll list<frozen<list<duration>>>, v vector<float, 2>, PRIMARY KEY (p, c))
--
schema CREATED TABLE

CREATE TABLE l2 (p frozen<du>, c text, PRIMARY KEY (p, c))
--
error invalid

CREATE TABLE l3 (p text, c frozen<list<duration>>, PRIMARY KEY (p, c))
--
error invalid

CREATE TABLE l4 (p duration PRIMARY KEY)
--
error invalid

CREATE TABLE l5 (p text, c duration, PRIMARY KEY (p, c))
--
error invalid

CREATE TABLE l6 (p text, c frozen<du>, PRIMARY KEY (p, c))
--
error invalid

CREATE TABLE l7 (p frozen<tuple<int, duration>>, c text, PRIMARY KEY (p, c))
--
error invalid

CREATE INDEX ON lasting (d)
--
error invalid

CREATE INDEX ON lasting (l)
--
error invalid

CREATE INDEX ON lasting (full(fl))
--
error invalid

CREATE INDEX ON lasting (keys(m))
--
error invalid

CREATE INDEX ON lasting (values(m))
--
error invalid

CREATE INDEX ON lasting (entries(m))
--
error invalid

CREATE INDEX ON lasting (tp)
--
error invalid

CREATE INDEX ON lasting (u)
--
error invalid

CREATE INDEX ON lasting (fu)
--
error invalid

CREATE INDEX ON lasting (ll)
--
error invalid

CREATE INDEX ON lasting (d) USING 'sai'
--
error invalid

CREATE INDEX ON lasting (l) USING 'sai'
--
error invalid

CREATE INDEX ON lasting (keys(m)) USING 'sai'
--
error invalid

CREATE INDEX ON lasting (fu) USING 'sai'
--
error invalid

SELECT * FROM lasting WHERE d > 1d ALLOW FILTERING
--
error invalid

SELECT * FROM lasting WHERE fl > [1d] ALLOW FILTERING
--
error invalid

SELECT * FROM lasting WHERE fu > {a: 1} ALLOW FILTERING
--
error invalid

SELECT * FROM lasting WHERE tp > (1, 1d) ALLOW FILTERING
--
error invalid

SELECT * FROM lasting WHERE tp = (1, 1d) ALLOW FILTERING
--
p text | c text | d duration | fl list<duration> | fu du{a int, d duration} | l list<duration> | ll list<list<duration>> | m map<text, duration> | tp tuple<int, duration> | u du{a int, d duration} | v vector<float, 2>

SELECT * FROM lasting WHERE fl = [1d] ALLOW FILTERING
--
p text | c text | d duration | fl list<duration> | fu du{a int, d duration} | l list<duration> | ll list<list<duration>> | m map<text, duration> | tp tuple<int, duration> | u du{a int, d duration} | v vector<float, 2>

INSERT INTO lasting (p, c) VALUES ('a', 'b')
--
ok

INSERT INTO lasting (p, c) VALUES ('b', 'b')
--
ok

SELECT p FROM lasting WHERE token(p) > token('')
--
p text
'a'
'b'

SELECT p, token(p), token('') FROM lasting WHERE token(p) >= token('')
--
p text | system.token(p) bigint | system.token('') bigint
'a' | -8839064797231613815 | -9223372036854775808
'b' | 8833996863197925870 | -9223372036854775808

SELECT p FROM lasting WHERE token(p) <= token('')
--
p text
'a'
'b'

SELECT p FROM lasting WHERE token(p) < token('') ALLOW FILTERING
--
p text
'a'
'b'

SELECT p FROM lasting WHERE p = ''
--
error invalid

SELECT p FROM lasting WHERE p IN ('', 'a')
--
error invalid

CREATE TABLE means (p int, c int, d decimal, PRIMARY KEY (p, c))
--
schema CREATED TABLE

INSERT INTO means (p, c, d) VALUES (1, 1, 0.5)
--
ok

INSERT INTO means (p, c, d) VALUES (1, 2, -3.5)
--
ok

INSERT INTO means (p, c, d) VALUES (1, 3, 100.125)
--
ok

INSERT INTO means (p, c, d) VALUES (1, 4, 1E+3)
--
ok

INSERT INTO means (p, c, d) VALUES (2, 1, 55.3)
--
ok

INSERT INTO means (p, c, d) VALUES (2, 2, -383)
--
ok

@ skip an average is rounded once
SELECT avg(d), sum(d) FROM means
--
system.avg(d) decimal | system.sum(d) decimal
128.237 | 769.425

# The columns of that answer which are the same here.
SELECT sum(d) FROM means
--
system.sum(d) decimal
769.425

@ skip an average is rounded once
SELECT p, avg(d), sum(d) FROM means GROUP BY p
--
p int | system.avg(d) decimal | system.sum(d) decimal
1 | 274.281 | 1097.125
2 | -163.9 | -327.7

# The columns of that answer which are the same here.
SELECT p, sum(d) FROM means GROUP BY p
--
p int | system.sum(d) decimal
1 | 1097.125
2 | -327.7

@ skip an average is rounded once
SELECT avg(d), sum(d) FROM means WHERE p = 1 AND c > 1
--
system.avg(d) decimal | system.sum(d) decimal
365.541 | 1096.625

# The columns of that answer which are the same here.
SELECT sum(d) FROM means WHERE p = 1 AND c > 1
--
system.sum(d) decimal
1096.625
