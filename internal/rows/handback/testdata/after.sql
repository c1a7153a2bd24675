-- What only the newer node has.
SET NAMES utf8mb4, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+05:30';
USE shop;
INSERT INTO numbers VALUES
  (0, -128, 255, -32768, 65535, -8388608, 16777215, -2147483648, 4294967295, -9223372036854775808, 18446744073709551615,
   1.1, 0.1e0, 12345.67, -1234.5678, -99999999.99, -12345678901234567890123456789012345.000000001000000002000000003123, 999999999999999999,
   0.000000001, 1, 4097, 0xFFFFFFFFFFFFFFFF, 2155),
  (1, 127, 0, 32767, 0, 8388607, 0, 2147483647, 0, 9223372036854775807, 0,
   3.402823466e38, 4.9e-324, 0.01, 0.0001, 0, 0.5, -1000000000, -0.999999999, 0, 0, 1, 0);
INSERT INTO numbers (id) VALUES (NULL);
INSERT INTO numbers (f, d, y) VALUES (1e-45, -1.7976931348623157e308, 1901);
UPDATE numbers SET f = f / 3, d = d / 7, fm = fm + 1, dm = dm - 1, wide = -wide, u8 = u8 DIV 2, b64 = b64 >> 1, b13 = 5, y = 1999 WHERE id < 2;
DELETE FROM numbers WHERE id = 1;
INSERT INTO times VALUES
  (1, '9999-12-31', '838:59:59', '-838:59:59.9', '-00:00:00.0001', '-12:34:56.000001', '1000-01-01 00:00:00', '2024-02-29 23:59:59.999',
   '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07', '1970-01-01 05:30:01.01', '2024-10-27 02:30:00.000001', '2020-01-01 00:00:00'),
  (2, '0000-00-00', '-00:00:01', '-00:00:00.5', '100:00:00.1234', '00:00:00', '0000-00-00 00:00:00', '2023-02-31 01:02:03.004',
   '2023-00-00 00:00:00', '0000-00-00 00:00:00', NULL, '0000-00-00 00:00:00', '2020-01-01 00:00:00');
UPDATE times SET da = '2023-02-30', t1 = '-01:00:00', t6 = '-00:00:01', ts0 = NULL, dt3 = NULL, touched = touched;
INSERT INTO texts VALUES
  (1, 'it''s', REPEAT('é', 200), 'a\\b\0c"\'', '''); DROP TABLE parent; -- \n\\! echo x\r\nDELIMITER //\n*/ 😀', 'grüße',
   'grüße', 'привет', '表ソ', 'a😀 ', 'abc', 'åä',
   0x6100, 0x00FF27, '', 0x5C00, REPEAT(0xFE, 70000), 'plain', '\\', 4, 'a,c', '{"a": "x\\"y", "b": [1, 2.50]}',
   ST_GeomFromText('POLYGON((0 0,1 0,1 1,0 0))', 4326), POINT(1.5, -2), '2001:db8::'),
  (2, '', '', ' ', 'trailing  ', '', 'plain', '', '', '', '', '', '', '', NULL, NULL, NULL, NULL, '', '3', '', 'null', NULL, NULL, '::');
UPDATE texts SET c = 'X', v = 'A\\B', l1 = 'ÿ', cyr = 'я', sj = '能', u16 = 'b', bi = 0x01, e = 'paid', s = 'b', p = POINT(0, 0), ip = '::1';
INSERT INTO texts (id, e) VALUES (3, 'no such value');
INSERT INTO no_key VALUES
  ('a', 1, 1.1, 'é', 0x01, 0x00, POINT(1, 1), 'x', 'a,b', 257, '2024-01-01 00:00:00.5', 12345678901234567890.0000000001, 0, '-01:02:03.04'),
  ('A', 1, 1.1, 'é', 0x01, 0x00, POINT(1, 1), 'x', 'a,b', 257, '2024-01-01 00:00:00.5', 12345678901234567890.0000000001, 0, '-01:02:03.04'),
  ('a ', 1, 1.1, 'é', 0x01, 0x00, POINT(1, 1), 'x', 'a,b', 257, '2024-01-01 00:00:00.5', 12345678901234567890.0000000001, 0, '-01:02:03.04');
INSERT INTO no_key (name) VALUES ('twin'), ('twin'), ('twin');
UPDATE no_key SET n = 2 WHERE BINARY name = 'A';
DELETE FROM no_key WHERE BINARY name = 'a ';
DELETE FROM no_key WHERE name = 'twin' LIMIT 1;
INSERT INTO text_key VALUES ('é', 0x01, 1), ('b', 0x01, 2);
UPDATE text_key SET n = n + 10;
UPDATE text_key SET k = 'B' WHERE k = 'b';
INSERT INTO computed (id, a, hidden) VALUES (1, 1, 7), (2, 2, NULL);
UPDATE computed SET a = 5 WHERE id = 1;
SET check_constraint_checks = 0;
INSERT INTO computed (id, a) VALUES (3, 500);
SET check_constraint_checks = 1;

-- Cascades are in no row event; effects of triggers are.
UPDATE parent SET id = 20 WHERE id = 2;
DELETE FROM parent WHERE id = 1;
SET foreign_key_checks = 0;
INSERT INTO child VALUES (9, 999);
SET foreign_key_checks = 1;
BEGIN;
INSERT INTO parent VALUES (3, 'three');
INSERT INTO watched VALUES (1, 1), (2, 2);
SAVEPOINT half;
INSERT INTO parent VALUES (4, 'undone');
ROLLBACK TO half;
UPDATE watched SET n = 5 WHERE id = 1;
INSERT INTO child VALUES (4, 3);
COMMIT;
UPDATE parent, child SET parent.name = 'both', child.id = 40 WHERE parent.id = 3 AND child.id = 4;
INSERT INTO plugins VALUES (1 /*M!101000 , '123e4567-e89b-12d3-a456-426655440000', '10.0.0.0' */),
  (2 /*M!101000 , '01890a5d-ac96-774b-bcce-b302099a8000', '65.66.67.68' */);
DELETE FROM plugins WHERE id = 2;
INSERT INTO versioned VALUES (1, 1), (2, 2);
UPDATE versioned SET n = 3 WHERE id = 1;
DELETE FROM versioned WHERE id = 2;
INSERT INTO parent VALUES (100 + NEXTVAL(counter), 'from a sequence');
INSERT INTO texts (id, lb) VALUES (4, REPEAT('large', 250000));
INSERT INTO packed VALUES (1, REPEAT('z', 900), REPEAT('y', 900));
INSERT INTO long_unique VALUES (1, 'one'), (2, 'two');
UPDATE long_unique SET t = 'three' WHERE id = 2;
INSERT INTO parts SELECT seq, seq FROM seq_1_to_2000;
REPLACE INTO parts VALUES (5, 50);
INSERT INTO parts VALUES (6, 60) ON DUPLICATE KEY UPDATE n = 61;
INSERT INTO `odd ``name; -- é` VALUES (1, 2);
SET binlog_row_image = MINIMAL;
UPDATE parts SET n = 70 WHERE id = 7;
SET binlog_row_image = FULL;

-- The same number of columns of the same types, under other names and in another order.
INSERT INTO altered VALUES (2, 2, 20);
ALTER TABLE altered MODIFY b INT AFTER id;
INSERT INTO altered (id, a, b) VALUES (3, 3, 30);
ALTER TABLE altered CHANGE a c INT, ADD made TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, ADD note VARCHAR(20) DEFAULT 'a\\b;é';
INSERT INTO altered (id, c, b) VALUES (4, 4, 40);
INSERT INTO doomed VALUES (1, 1);
DROP TABLE doomed;
CREATE TABLE fresh (id INT PRIMARY KEY,
  -- a comment with a ' in it
  v VARCHAR(10) DEFAULT 'ü;');
INSERT INTO fresh (id) VALUES (1);
DELIMITER //
CREATE TRIGGER fresh_insert AFTER INSERT ON fresh FOR EACH ROW BEGIN INSERT INTO audit (what) VALUES ('a'); INSERT INTO audit (what) VALUES ('b'); END//
DELIMITER ;
INSERT INTO fresh (id) VALUES (2);
DROP TRIGGER fresh_insert;
INSERT INTO fresh (id) VALUES (3);
CREATE TABLE copied (PRIMARY KEY (id)) SELECT id, name FROM parent;
TRUNCATE long_unique;
INSERT INTO long_unique VALUES (3, 'one');
SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES';
CREATE TABLE "quoted" ("id" INT PRIMARY KEY, v VARCHAR(9) DEFAULT 'a\');
SET sql_mode = DEFAULT;
SET NAMES latin1;
ALTER TABLE quoted ADD w VARCHAR(9) DEFAULT 'ü';
SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci;
INSERT INTO quoted (id) VALUES (1);
CREATE VIEW names AS SELECT name FROM parent;
CREATE USER app IDENTIFIED BY 'secret';
GRANT SELECT ON shop.* TO app;
CREATE DATABASE other;
USE other;
CREATE TABLE t (id INT PRIMARY KEY);
INSERT INTO t VALUES (1);
USE shop;

-- Streaming replication: one transaction commits, one rolls back.
SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 2;
BEGIN;
INSERT INTO streamed SELECT seq, 'kept' FROM seq_1_to_7;
UPDATE streamed SET v = 'changed' WHERE id > 4;
COMMIT;
BEGIN;
INSERT INTO streamed SELECT seq, 'rolled back' FROM seq_11_to_17;
ROLLBACK;
SET wsrep_trx_fragment_size = 0;
INSERT INTO streamed VALUES (99, 'last');
