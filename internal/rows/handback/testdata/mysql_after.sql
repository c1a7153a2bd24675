-- What only the newer MySQL server has.
SET NAMES utf8mb4, time_zone = '+05:30', binlog_rows_query_log_events = ON;
USE shop;
INSERT INTO kinds (u8, i3, f, d, price, b, y, da, t, dt, ts, c, v, l1, bi, body, e, s, j, g, secret) VALUES
  (18446744073709551615, -8388608, 1.5, -2.25, -12345678901234567890.0000000001, 4097, 2155, '9999-12-31', '-01:02:03.0405',
   '2024-02-29 23:59:59.999999', '2024-01-01 05:30:00.25', 'grüße', 'a\\b\0c''', 'é', 0x01, REPEAT(0xFE, 70000), 'paid', 'a,b', '{"a": [1, 2.5]}',
   POINT(1, 2), 7);
INSERT INTO kinds () VALUES (), ();
UPDATE kinds SET i3 = 5, j = JSON_SET(j, '$.b', 'x'), v = 'plain' WHERE id < 3;
DELETE FROM kinds WHERE id = 3;
-- Without a JSON value these rows become plain SQL.
INSERT INTO kinds (id, u8, i3, f, d, price, b, y, da, t, dt, ts, c, v, l1, bi, body, e, s, g, secret)
  SELECT 10, u8, i3, f, d, price, b, y, da, t, dt, ts, c, 'a\\b\0c''', l1, bi, LEFT(body, 9), e, s, g, secret FROM kinds WHERE id = 1;
INSERT INTO kinds (id, u8, i3, f, d, price, b, y, da, t, dt, ts, c, v, l1, bi, body, e, s, g, secret)
  SELECT 11, u8, i3, f, d, price, b, y, da, t, dt, ts, c, v, l1, bi, body, e, s, g, secret FROM kinds WHERE id = 10;
UPDATE kinds SET f = 0.1, c = 'x', b = 1, ts = NULL WHERE id = 10;
DELETE FROM kinds WHERE id = 11;
INSERT INTO no_key VALUES ('twin', 1), ('twin', 1);
DELETE FROM no_key LIMIT 1;
INSERT INTO parts VALUES (1, 1), (2, 2);
UPDATE parts SET id = 3 WHERE id = 1;
DELETE FROM parent WHERE id = 1;
INSERT INTO watched VALUES (9);
INSERT INTO instant VALUES (1, 2, 3);
BEGIN; INSERT INTO altered VALUES (1); SAVEPOINT here; INSERT INTO altered VALUES (2); ROLLBACK TO here; COMMIT;
ALTER TABLE altered ADD at TIMESTAMP NULL, ADD note VARCHAR(10) DEFAULT 'é';
INSERT INTO altered (id) VALUES (3);
CREATE TABLE copied AS SELECT * FROM parts;
CREATE PROCEDURE nothing() SELECT 1;
CREATE TABLE computed (id INT PRIMARY KEY, at DATETIME CHECK (at > '2000-01-01'), twice INT AS (id * 2), third DOUBLE AS (id / 3) STORED);
INSERT INTO computed (id) VALUES (1), (2);
UPDATE computed SET at = '2026-01-01';
ALTER TABLE computed ADD late INT;
DELETE FROM computed WHERE id = 1;
