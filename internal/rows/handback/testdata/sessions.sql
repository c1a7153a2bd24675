-- Statements that depend on their session, and schema changes that fail. It continues the constant shop.
USE shop;
CREATE TABLE events (twice INT);
ALTER TABLE absent ADD c INT;
ALTER TABLE orders ADD UNIQUE (state);
CREATE TABLE invalid (a INT, a INT);
CREATE TABLE partly (a INT);
DROP TABLE partly, absent;
CREATE DATABASE shop;

SET sql_mode = '', time_zone = '+05:00', div_precision_increment = 10;
CREATE TABLE computed (id INT PRIMARY KEY, name TEXT, short CHAR(2) AS (name) STORED, third DECIMAL(12, 10) AS (id / 3) STORED);
INSERT INTO computed (id, name) VALUES (1, 'too long');
CREATE TABLE checked (at TIMESTAMP CHECK (HOUR(at) = 9));
INSERT INTO checked VALUES ('2026-01-01 09:00:00');

SET sql_mode = ORACLE;
CREATE TABLE notes (id NUMBER PRIMARY KEY);
CREATE TABLE notes (id NUMBER PRIMARY KEY);
START TRANSACTION;
INSERT INTO notes VALUES (1);
SAVEPOINT inner_block;
INSERT INTO notes VALUES (2);
COMMIT;

SET sql_mode = DEFAULT;
CREATE PROCEDURE commented() DO /* kept */ 1;
CREATE ROLE auditors;

-- No file has the definition that these rows were written with.
CREATE TABLE interim (id UUID PRIMARY KEY, n INT UNSIGNED, b BINARY(4), c CHAR(4), v VARCHAR(9), ip INET6, hidden INT INVISIBLE,
  z TEXT COMPRESSED, g INT AS (n % 7), w CHAR(3) CHARSET utf32, e ENUM('a'), j JSON) CHARSET utf8mb4 WITH SYSTEM VERSIONING;
INSERT INTO interim VALUES ('3f2a9c10-5b7e-11d2-9a44-0c6e1f8b0000', 4000000000, 'a', 'é', '?''', '1::', REPEAT('z', 999), DEFAULT, 'w', 'a', '[1]');
UPDATE interim SET n = n + 1;
UPDATE interim SET z = '';
DELETE HISTORY FROM interim;
UPDATE interim SET z = 'short';
ALTER TABLE interim DROP SYSTEM VERSIONING;
ALTER TABLE settings ADD first INT;
UPDATE settings SET note = 'lost';
ALTER TABLE settings ADD second INT;
