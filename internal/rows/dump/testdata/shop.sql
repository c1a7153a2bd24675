-- The folder shop was made on MariaDB 10.11 with log_bin=bin and binlog_format=ROW, by running this file through the client.
-- At the first mark: mariadb-dump --single-transaction --master-data=2 --routines --databases shop blog > shop/all.sql
SET timestamp = UNIX_TIMESTAMP('2026-03-01 09:00:00');
CREATE DATABASE shop CHARACTER SET utf8mb4;
CREATE DATABASE blog;
CREATE TABLE blog.posts (id INT PRIMARY KEY, title TEXT);
INSERT INTO blog.posts VALUES (1, 'of another database');
USE shop;
CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(20));
CREATE TABLE orders (id INT PRIMARY KEY, customer INT, note TEXT, FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE);
CREATE TABLE audit (what VARCHAR(20));
CREATE TRIGGER noted AFTER INSERT ON orders FOR EACH ROW INSERT INTO audit VALUES ('order');
CREATE VIEW names AS SELECT name FROM customers;
INSERT INTO customers VALUES (1, 'Ann'), (2, 'Zoë');
INSERT INTO orders VALUES (1, 1, 'it''s;\nfirst'), (2, 2, NULL);
FLUSH BINARY LOGS;
-- mark
USE shop;
SET timestamp = UNIX_TIMESTAMP('2026-03-01 10:00:00');
INSERT INTO orders VALUES (3, 1, 'a secret');
ALTER TABLE orders ADD paid INT DEFAULT 0;
INSERT INTO audit SELECT seq FROM seq_1_to_150;
FLUSH BINARY LOGS;
SET timestamp = UNIX_TIMESTAMP('2026-03-01 11:00:00');
DELETE FROM audit WHERE what <> 'a secret';
UPDATE orders SET paid = 1;
FLUSH BINARY LOGS;
SET timestamp = UNIX_TIMESTAMP('2026-03-01 12:00:00');
DELETE FROM customers WHERE id = 2;
TRUNCATE blog.posts;
DROP TABLE orders;
FLUSH BINARY LOGS;
