# Batches: everything or nothing, one timestamp for all, and conditions that hold for all.

CREATE TABLE users (id int PRIMARY KEY, name text, email text)
--
schema CREATED TABLE

CREATE TABLE users_by_email (email text PRIMARY KEY, id int)
--
schema CREATED TABLE

CREATE TABLE posts (author int, post int, title text, likes int, total int static, PRIMARY KEY (author, post))
--
schema CREATED TABLE

BEGIN BATCH
INSERT INTO users (id, name, email) VALUES (1, 'ann', 'a@example.org');
INSERT INTO users_by_email (email, id) VALUES ('a@example.org', 1);
APPLY BATCH
--
ok

# semicolons are optional, the last one too
BEGIN UNLOGGED BATCH
UPDATE users SET name = 'anna' WHERE id = 1
DELETE FROM users_by_email WHERE email = 'a@example.org'
INSERT INTO users_by_email (email, id) VALUES ('b@example.org', 1)
APPLY BATCH;
--
ok

SELECT * FROM users
--
id int | email text | name text
1 | 'a@example.org' | 'anna'

SELECT * FROM users_by_email
--
email text | id int
'b@example.org' | 1

BEGIN BATCH
APPLY BATCH
--
ok

# one timestamp for all
BEGIN BATCH USING TIMESTAMP 100
INSERT INTO posts (author, post, title) VALUES (1, 1, 'a');
UPDATE posts SET total = 1 WHERE author = 1;
UPDATE posts SET likes = 5 WHERE author = 1 AND post = 1;
APPLY BATCH
--
ok

SELECT writetime(title), writetime(likes), writetime(total) FROM posts
--
writetime(title) bigint | writetime(likes) bigint | writetime(total) bigint
100 | 100 | 100

# one for each
BEGIN BATCH
INSERT INTO posts (author, post, title) VALUES (1, 2, 'b') USING TIMESTAMP 200;
INSERT INTO posts (author, post, title) VALUES (1, 2, 'a') USING TIMESTAMP 201;
INSERT INTO posts (author, post, likes) VALUES (1, 2, 7) USING TIMESTAMP 150;
APPLY BATCH
--
ok

SELECT title, writetime(title), likes, writetime(likes) FROM posts WHERE author = 1 AND post = 2
--
title text | writetime(title) bigint | likes int | writetime(likes) bigint
'a' | 201 | 7 | 150

# both are refused
BEGIN BATCH USING TIMESTAMP 100
INSERT INTO posts (author, post, title) VALUES (1, 3, 'c') USING TIMESTAMP 200;
APPLY BATCH
--
error invalid

# the timestamp of the request serves the batch
@ at 300
BEGIN BATCH
INSERT INTO posts (author, post, title) VALUES (1, 4, 'd');
INSERT INTO posts (author, post, title) VALUES (1, 5, 'e') USING TIMESTAMP 301;
APPLY BATCH
--
ok

SELECT post, writetime(title) FROM posts WHERE author = 1 AND post >= 4
--
post int | writetime(title) bigint
4 | 300
5 | 301

# the same row twice: the order of the statements does not count, only the values
BEGIN BATCH
UPDATE users SET name = 'b' WHERE id = 2;
UPDATE users SET name = 'a' WHERE id = 2;
APPLY BATCH
--
ok

@ skip the later statement of the batch wins
SELECT name FROM users WHERE id = 2
--
name text
'b'

BEGIN BATCH
INSERT INTO users (id, name) VALUES (3, 'x');
DELETE FROM users WHERE id = 3;
INSERT INTO users (id, name) VALUES (3, 'y');
APPLY BATCH
--
ok

@ skip the later statement of the batch wins
SELECT name FROM users WHERE id = 3
--
name text

# markers of all statements in one list
@ bind 4, "dora", "d@example.org", "d@example.org", 4
BEGIN BATCH
INSERT INTO users (id, name, email) VALUES (?, ?, ?);
INSERT INTO users_by_email (email, id) VALUES (?, ?);
APPLY BATCH
--
ok

SELECT name FROM users WHERE id = 4
--
name text
'dora'

# one bad statement, and nothing happens
BEGIN BATCH
INSERT INTO users (id, name) VALUES (5, 'eve');
INSERT INTO users (id, surname) VALUES (5, 'x');
APPLY BATCH
--
error invalid

BEGIN BATCH
INSERT INTO users (id, name) VALUES (5, 'eve');
SELECT * FROM users;
APPLY BATCH
--
error syntax

SELECT * FROM users WHERE id = 5
--
id int | email text | name text

# conditions: the new post and the counter of posts go together
BEGIN BATCH
INSERT INTO posts (author, post, title) VALUES (2, 1, 'first') IF NOT EXISTS;
UPDATE posts SET total = 1 WHERE author = 2 IF total = null;
APPLY BATCH
--
[applied] boolean
true

# refused: the row or the rows that the conditions looked at (Cassandra leaves out the value of the static column here, so only the columns count)
@ shape
BEGIN BATCH
INSERT INTO posts (author, post, title) VALUES (2, 1, 'again') IF NOT EXISTS;
UPDATE posts SET total = 2 WHERE author = 2;
APPLY BATCH
--
[applied] boolean | author int | post int | total int | likes int | title text
false | 2 | 1 | null | null | 'first'

BEGIN BATCH
UPDATE posts SET title = 'second' WHERE author = 2 AND post = 2 IF title = null;
UPDATE posts SET total = 2 WHERE author = 2 IF total = 7;
APPLY BATCH
--
[applied] boolean | author int | post int | title text | total int
false | 2 | null | null | 1

SELECT * FROM posts WHERE author = 2
--
author int | post int | total int | likes int | title text
2 | 1 | 1 | null | 'first'

# one condition guards statements that have none
BEGIN BATCH
UPDATE posts SET total = 2 WHERE author = 2 IF total = 1;
INSERT INTO posts (author, post, title) VALUES (2, 2, 'second');
DELETE FROM posts WHERE author = 2 AND post = 1;
APPLY BATCH
--
[applied] boolean
true

SELECT * FROM posts WHERE author = 2
--
author int | post int | total int | likes int | title text
2 | 2 | 2 | null | 'second'

# several partitions or tables cannot be under one condition
BEGIN BATCH
UPDATE posts SET total = 3 WHERE author = 2 IF total = 2;
UPDATE posts SET total = 3 WHERE author = 3;
APPLY BATCH
--
error invalid

BEGIN BATCH
UPDATE posts SET total = 3 WHERE author = 2 IF total = 2;
INSERT INTO users (id) VALUES (2);
APPLY BATCH
--
error invalid

BEGIN BATCH USING TIMESTAMP 5
UPDATE posts SET total = 3 WHERE author = 2 IF total = 2;
APPLY BATCH
--
error invalid

BEGIN COUNTER BATCH
INSERT INTO users (id) VALUES (2);
APPLY BATCH
--
error invalid
