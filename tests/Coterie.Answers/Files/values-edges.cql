CREATE TABLE ratio (id int PRIMARY KEY, x decimal, y decimal)
--
schema CREATED TABLE

INSERT INTO ratio (id, x, y) VALUES (1, 1e-1001, 2)
--
ok

INSERT INTO ratio (id, x, y) VALUES (2, 15e-1001, 1)
--
ok

INSERT INTO ratio (id, x, y) VALUES (3, 1e-1005, 3e-1003)
--
ok

INSERT INTO ratio (id, x, y) VALUES (4, -7e-2000, 1e3)
--
ok

INSERT INTO ratio (id, x, y) VALUES (5, 123e-1000, 1e2)
--
ok

SELECT id, x / y, x % y FROM ratio WHERE id IN (1, 2, 3, 4, 5)
--
id int | x / y decimal | x % y decimal
1 | 0 | 1E-1001
2 | 2E-1000 | 1.5E-1000
3 | 0.0033333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333333 | 1E-1005
4 | 0 | -7E-2000
5 | 1E-1000 | 1.23E-998

CREATE TABLE misc (id int PRIMARY KEY, f float, d double, steps list<int>, raw blob, t bigint, e vector<float, 2>)
--
schema CREATED TABLE

INSERT INTO misc (id, f, d, steps) VALUES (1, 1.5, 1.5, [1, 2])
--
ok

@ bind unset
DELETE steps[?] FROM misc WHERE id = 1
--
ok

@ bind null
DELETE steps[?] FROM misc WHERE id = 1
--
error invalid

@ bind unset, 1
UPDATE misc SET steps[?] = ? WHERE id = 1
--
error invalid

@ bind unset
DELETE steps[?] FROM misc WHERE id = 2
--
ok

SELECT steps FROM misc WHERE id = 1
--
steps list<int>
[1, 2]

INSERT INTO misc (id, raw, t) VALUES (5, token(5), token(6))
--
ok

SELECT raw, t FROM misc WHERE id = 5
--
raw blob | t bigint
0x97c910bde509c14a | 2705480034054113608

@ prepare
UPDATE misc SET t = token(?) WHERE id = 5
--
markers arg0(system.token) int
keys 
columns 

@ bind 7
UPDATE misc SET t = token(?) + 1 WHERE id = 5
--
ok

SELECT t FROM misc WHERE id = 5
--
t bigint
1634052884888577607

UPDATE misc SET t = token(null) WHERE id = 5
--
ok

SELECT t FROM misc WHERE id = 5
--
t bigint
null

UPDATE misc SET t = token(1, 2) WHERE id = 5
--
error invalid

UPDATE misc SET t = token('a') WHERE id = 5
--
error invalid

SELECT id FROM misc WHERE t = token(5) ALLOW FILTERING
--
id int

UPDATE misc SET t = 1 WHERE id = 5 IF t = token(5)
--
[applied] boolean | t bigint
false | null

SELECT similarity_cosine(null, [1.0, 2.0]) FROM misc WHERE id = 1
--
system.similarity_cosine(NULL, [1.0, 2.0]) float
null

SELECT similarity_euclidean([1.0, 2.0], null) FROM misc WHERE id = 1
--
system.similarity_euclidean([1.0, 2.0], NULL) float
null

SELECT similarity_dot_product(null, null) FROM misc WHERE id = 1
--
error invalid

SELECT f + (float) -Infinity, d + (double) -NaN, f + (float) Infinity FROM misc WHERE id = 1
--
f + (float)-Infinity float | d + (double)NaN double | f + (float)Infinity float
-inf | nan | inf
