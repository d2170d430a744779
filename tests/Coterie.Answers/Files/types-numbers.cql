# One column of each number type.
CREATE TABLE numbers (k int PRIMARY KEY, t tinyint, s smallint, i int, b bigint, v varint, d decimal, f float, g double)
--
schema CREATED TABLE

# The largest and the smallest that each one takes.
INSERT INTO numbers (k, t, s, i, b) VALUES (1, 127, 32767, 2147483647, 9223372036854775807)
--
ok

INSERT INTO numbers (k, t, s, i, b) VALUES (2, -128, -32768, -2147483648, -9223372036854775808)
--
ok

SELECT k, t, s, i, b FROM numbers WHERE k IN (1, 2)
--
k int | t tinyint | s smallint | i int | b bigint
1 | 127 | 32767 | 2147483647 | 9223372036854775807
2 | -128 | -32768 | -2147483648 | -9223372036854775808

INSERT INTO numbers (k, t) VALUES (3, 128)
--
error invalid

INSERT INTO numbers (k, s) VALUES (3, -32769)
--
error invalid

INSERT INTO numbers (k, i) VALUES (3, 2147483648)
--
error invalid

INSERT INTO numbers (k, b) VALUES (3, 9223372036854775808)
--
error invalid

INSERT INTO numbers (k, v) VALUES (3, 123456789012345678901234567890)
--
ok

INSERT INTO numbers (k, v) VALUES (4, -0)
--
ok

SELECT k, v FROM numbers WHERE k IN (3, 4)
--
k int | v varint
3 | 123456789012345678901234567890
4 | 0

INSERT INTO numbers (k, i) VALUES (5, 1.0)
--
error invalid

INSERT INTO numbers (k, i) VALUES (5, '1')
--
error invalid

INSERT INTO numbers (k, i) VALUES (5, 0x01)
--
error invalid

INSERT INTO numbers (k, i) VALUES (5, true)
--
error invalid

INSERT INTO numbers (k, i) VALUES (5, 007)
--
ok

INSERT INTO numbers (k, i) VALUES (5, +7)
--
error syntax

SELECT i FROM numbers WHERE k = 5
--
i int
7

# A decimal keeps its zeros and its exponent; both count for what a client reads, not for equality.
INSERT INTO numbers (k, d) VALUES (6, 1.500)
--
ok

INSERT INTO numbers (k, d) VALUES (7, 15e-1)
--
ok

INSERT INTO numbers (k, d) VALUES (8, 1E3)
--
ok

INSERT INTO numbers (k, d) VALUES (9, 42)
--
ok

INSERT INTO numbers (k, d) VALUES (10, -0.0000000000000000000000000000001)
--
ok

SELECT k, d FROM numbers WHERE k IN (6, 7, 8, 9, 10)
--
k int | d decimal
6 | 1.500
7 | 1.5
8 | 1E+3
9 | 42
10 | -1E-31

SELECT k FROM numbers WHERE d = 1.5 ALLOW FILTERING
--
k int
7
6

INSERT INTO numbers (k, d) VALUES (11, NaN)
--
error invalid

INSERT INTO numbers (k, f, g) VALUES (12, NaN, Infinity)
--
ok

INSERT INTO numbers (k, f, g) VALUES (13, -Infinity, -NaN)
--
ok

INSERT INTO numbers (k, f, g) VALUES (14, 0.1, 0.1)
--
ok

# Too large for a float is infinite, no error.
INSERT INTO numbers (k, f, g) VALUES (15, 1e40, 1e300)
--
ok

INSERT INTO numbers (k, f, g) VALUES (16, 3, 4)
--
ok

INSERT INTO numbers (k, f) VALUES (17, .5)
--
error syntax

INSERT INTO numbers (k, f) VALUES (17, 5.)
--
ok

SELECT k, f, g FROM numbers WHERE k IN (12, 13, 14, 15, 16, 17)
--
k int | f float | g double
12 | nan | inf
13 | -inf | nan
14 | 0.10000000149011612 | 0.1
15 | inf | 1e+300
16 | 3.0 | 4.0
17 | 5.0 | null

# Functions of numbers.
@ skip an overflow is an error
SELECT i + 1, i * 2, t + b, i / 2, i % 10 FROM numbers WHERE k = 1
--
i + 1 int | i * 2 int | t + b bigint | i / 2 int | i % 10 int
-2147483648 | -2 | -9223372036854775682 | 1073741823 | 7

# The columns of that answer which are the same here.
SELECT i / 2, i % 10 FROM numbers WHERE k = 1
--
i / 2 int | i % 10 int
1073741823 | 7

SELECT -s, -(s + 1), 2 * (s - 1) FROM numbers WHERE k = 1
--
-s smallint | -(s + 1) int | 2 * (s - 1) int
-32767 | -32768 | 65532

@ skip without a space the lexer takes -1 for a number
SELECT s-1 FROM numbers WHERE k = 1
--
error syntax

@ skip the lexer takes the start of this for that of -Infinity
SELECT -i FROM numbers WHERE k = 1
--
error syntax

SELECT cast(i AS text), cast(i AS double), cast(g AS int), cast(f AS decimal) FROM numbers WHERE k IN (5, 14)
--
cast(i as text) text | cast(i as double) double | cast(g as int) int | cast(f as decimal) decimal
'7' | 7.0 | null | null
null | null | 0 | 0.1

# A narrower type takes the lowest bits.
@ skip an overflow is an error
SELECT cast(b AS int), cast(b AS float), cast(i AS tinyint) FROM numbers WHERE k = 1
--
cast(b as int) int | cast(b as float) float | cast(i as tinyint) tinyint
-1 | 9.223372036854776e+18 | -1

# The columns of that answer which are the same here.
SELECT cast(b AS float) FROM numbers WHERE k = 1
--
cast(b as float) float
9.223372036854776e+18

SELECT abs(i), round(g), exp(g), log(g), log10(g) FROM numbers WHERE k = 16
--
system.abs(i) int | system.round(g) double | system.exp(g) double | system.log(g) double | system.log10(g) double
null | 4.0 | 54.598150033144236 | 1.3862943611198906 | 0.6020599913279624

SELECT intAsBlob(i), bigintAsBlob(b), blobAsInt(0x0000000a) FROM numbers WHERE k = 1
--
system.intasblob(i) blob | system.bigintasblob(b) blob | system.blobasint(0x0000000a) int
0x7fffffff | 0x7fffffffffffffff | 10

SELECT blobAsInt(0x0a) FROM numbers WHERE k = 1
--
error invalid
